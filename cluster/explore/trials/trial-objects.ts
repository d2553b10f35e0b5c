import { type PlannedPair, placedLeaves, type TrialCall } from "porcupine-ts";
import { suggests } from "porcupine-ts/internal";
import type { CustomArgument, CustomOperation } from "../../interfaces/custom-operations.ts";
import type { Invocation } from "../../interfaces/subject.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
import type { Application } from "../plan/steps.ts";
import type { TrialValues } from "./trial-values.ts";

/** A call of a trial. A control leaves some unsent, but still looks for their values. */
export type OwnCall = {
  /** The name of its operation, with a number such as `#2` from the second call on. */
  readonly label: string;
  readonly invocation: Invocation;
  outcome?: TrialCall["outcome"];
  result?: unknown;
};

export type TrialContext = Application & { readonly values: TrialValues; readonly seed: number };

/** The clients of an ordinary run have the lower numbers. All names then have the same length. */
const firstUser = 10_000;

/** The calls of one trial, and through them its fresh objects. */
export class TrialObjects {
  readonly id: number;
  readonly pair: PlannedPair;
  readonly calls: OwnCall[] = [];
  readonly key: string;
  readonly user: number;
  /** When its last call ended. */
  endNs = 0;
  readonly #context: TrialContext;

  constructor(id: number, pair: PlannedPair, context: TrialContext) {
    this.id = id;
    this.pair = pair;
    this.#context = context;
    this.key = context.values.issue("k", { trial: id, name: "key" });
    this.user = context.explorable.hasFreshUsers ? firstUser + id : 0;
  }

  add(f: string): OwnCall {
    const copy = this.calls.filter(({ invocation }) => invocation.f === f).length;
    const call = { label: labelOf(f, copy), invocation: this.build(f, this.calls, copy) };
    this.calls.push(call);
    return call;
  }

  /** A call that takes its values from the first call of each operation in `sources`. */
  build(f: string, sources: readonly OwnCall[], copy = 0): Invocation {
    const { customOperations, values, seed } = this.#context;
    const { args, hasKey, hasUser, isReadOnly, journey } = customOperations.get(
      f,
    ) as CustomOperation;
    const argumentOf = (argument: CustomArgument, name: string): unknown => {
      if (argument.kind === "earlier") {
        const source = sources.find(({ invocation }) => invocation.f === argument.f);
        const known = { ...Object(source?.invocation.value), result: source?.result };
        return argument.path.reduce((part, field) => part?.[field], known);
      }
      // All trials must draw the same, or their states would differ. Two calls of one operation must not.
      const draw = (count: number) => (createRng(`${seed} ${f} ${name}`).uint32() + copy) % count;
      if (argument.kind === "choice") return argument.choices[draw(argument.choices.length)];
      if (argument.kind === "range")
        return argument.least + draw(argument.most - argument.least + 1);
      if (argument.kind === "process") return copy;
      return values.issue("v", { trial: this.id, name: `${labelOf(f, copy)}.${name}` });
    };
    return {
      f,
      custom: isReadOnly ? "read" : "write",
      ...(hasKey && { key: this.key }),
      ...(Object.keys(args).length > 0 && { value: mapValues(args, argumentOf) }),
      ...(hasUser && { user: this.user }),
      ...(journey && { journey: this.journey(journey.name, sources) }),
    };
  }

  journey(name: string, sources: readonly OwnCall[]): NonNullable<Invocation["journey"]> {
    const results = sources.toReversed().map((call) => [call.invocation.f, this.resultOf(call)]);
    return { name, id: this.id, client: 0, key: this.key, results: Object.fromEntries(results) };
  }

  /** What templates see under the name of the call's operation. Undefined if its result is missing. */
  resultOf({ invocation: { f, value = {} }, result }: OwnCall): unknown {
    return this.#context.explorable.withResult.has(f) ? (result ?? undefined) : value;
  }

  /** A failed creation returns nothing. If the results of the `models` consist of their names, its object can still be read. */
  predictResult(models: readonly TrialObjects[]): void {
    const { values } = this.#context;
    const texts = models.map(({ calls }) => JSON.stringify(calls.at(-1)?.result ?? null));
    const [own, ...others] = new Set(texts.map((text) => values.translate(text, this.id)));
    const call = this.calls.at(-1);
    if (own && call && call.outcome !== "ok" && others.length === 0 && new Set(texts).size > 1)
      call.result = JSON.parse(own);
  }

  /** The parts of the results that may be ids. Of a whole object, only the fields with such a name count. */
  ids(): Record<string, string> {
    const ids = this.calls
      .flatMap(({ label, result }) =>
        placedLeaves(result, label).filter(({ path }) => path === label || suggests(path, "id")),
      )
      .filter(({ path }) => !this.#context.values.isSecretField(path.replace(/.*\./, "")))
      .map(({ path, leaf }) => [path, String(leaf)] as const)
      .filter(([, id]) => /\d/.test(id) && this.#context.values.reduce(id, this.id) === id);
    return Object.fromEntries(ids);
  }
}

function labelOf(f: string, copy: number): string {
  return copy === 0 ? f : `${f}#${copy + 1}`;
}
