// Each write has its own journey, which first creates all that the write needs. No other step can then undo it.

import { embed, identifier } from "../quote.ts";
import { freeName, objectOf, type PlannedJourney, type Request, type Step } from "../steps.ts";

/** An expression for a value that a write sends or returns, and the name of its field. */
export type Source = {
  readonly name: string;
  readonly expression: string;
  readonly isReturned: boolean;
  readonly isNumber?: boolean;
};

/** A write to try. Expressions name the value of a source as `VARIABLE.LABEL`. */
export type Attempt = {
  readonly variable: string;
  /** The earlier steps of its journey, in order. */
  readonly needs: readonly Write[];
  readonly args: Readonly<Record<string, string>>;
  readonly request: Request;
  /** By label. */
  readonly sources: Readonly<Record<string, Source>>;
};

export type Check = {
  readonly lookup: Request;
  readonly expect: string;
  /** What shows the write: its unique value, the id that it returned, or a state that other objects can have too. */
  readonly by: "value" | "id" | "state";
  /** Only an id shows the write, and the application could give that id to another object. */
  readonly isAmbiguous?: boolean;
  /** Whether the lookup has another status than 404 without the write. */
  readonly needsAbsent?: boolean | undefined;
  readonly find?: object | undefined;
};

/** By the shape of a path: the expressions for its parameters. */
export type Places = ReadonlyMap<string, readonly string[]>;

/** A step that reads an existing object has this form too. Its `expect` gives a string that no journey may change. */
export type Write = Attempt &
  Check & {
    readonly verb: string;
    readonly noun: string;
    /** The paths of the object that it creates. */
    readonly places: Places;
  };

const reference = /\b((?:learned|existing)_\d+)\.(\w+)/g;

export function variableOf(position: number): string {
  return `learned_${position}`;
}

/** Whether a variable or an id stands for something that the journey itself creates. */
export function isOwn(expression = ""): boolean {
  return expression.startsWith("learned_");
}

/** The sources of a write that some templates use, with their labels. */
export function sourcesIn(templates: unknown, { variable, sources }: Attempt): [string, Source][] {
  const used: string[] = JSON.stringify(templates).match(reference) ?? [];
  return Object.entries(sources).filter(([label]) => used.includes(`${variable}.${label}`));
}

/** A journey with its entries of `explore.reads`. */
export type LearnedJourney = PlannedJourney & { readonly reads: readonly (string | Request)[] };
type Family = Pick<LearnedJourney, "reads"> & { readonly all: readonly Write[] };

/** The journey that checks a write. The writes of a `family` may undo each other, so they get no checks. */
export function journeyOf(write: Write, taken: Set<string>, family?: Family): LearnedJourney {
  const { all, reads } = family ?? { all: [...write.needs, write], reads: [write.lookup] };
  const title = identifier(write.verb, write.noun);
  const nameOf = (one: Write) => {
    if (family) return identifier(one.verb, ...new Set(["one", write.noun, one.noun]));
    return one === write ? title : identifier(one.noun, "for", title);
  };
  const names = new Map(all.map((one) => [one.variable, freeName(nameOf(one), taken)]));
  // An earlier write to the same object explains its state after an unknown outcome.
  const same = all.filter((one) => isOwn(one.variable) && one.lookup.http === write.lookup.http);
  const checked = family ? [] : same;
  const inLaterStep = (variable: string, label: string) => `${names.get(variable)}.${label}`;

  const steps = all.map((one): Step => {
    const { args, request, lookup, expect, needsAbsent, find } = one;
    const others = checked.filter((other) => other !== one).map((other) => other.expect);
    const passed = sourcesIn([all.map((step) => step.request), reads, others], one);
    const eventually = checked.includes(one) && {
      ...lookup,
      expect: embed(expect),
      ...(needsAbsent && one === checked[0] && { absent: embed(`!(${expect})`) }),
      inferred: true,
      find,
    };
    const step = {
      name: names.get(one.variable) ?? title,
      args: Object.keys(args).length > 0 ? args : undefined,
      ...request,
      value: passed[0] && embed(objectOf(passed.map(([label, one]) => [label, one.expression]))),
      ...(isOwn(one.variable) ? { eventually } : { readOnly: true as const }),
    };
    return rename(step, (variable, label) => {
      const source = variable === one.variable ? one.sources[label] : undefined;
      if (source === undefined) return inLaterStep(variable, label);
      // What the client chose is known even for a call that got no response.
      return source.isReturned ? `result.${label}` : source.expression;
    });
  });
  const name = family ? identifier("explore", write.noun) : identifier("test", title);
  return { name, steps, reads: rename(reads, inLaterStep) };
}

function rename<Value>(value: Value, nameOf: (variable: string, label: string) => string): Value {
  return JSON.parse(JSON.stringify(value), (_, part) =>
    typeof part === "string"
      ? part.replace(reference, (_, variable, label) => nameOf(variable, label))
      : part,
  );
}
