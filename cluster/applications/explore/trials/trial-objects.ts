// Each trial of `explore` gets its own users, keys and unique values, so that all trials can share one running application.
import { type PlannedPair, placedLeaves, suggests, type TrialCall } from "porcupine-ts/internal";
import type { CustomArgument, CustomOperation } from "../../../interfaces/custom-operations.ts";
import type { ExploreSpec } from "../../../interfaces/exploration.ts";
import { isSecretField } from "../../../interfaces/secrets/secret-names.ts";
import type { Invocation } from "../../../interfaces/system.ts";
import { mapValues } from "../../../interfaces/utilities/callbacks.ts";
import { createRng } from "../../../interfaces/utilities/rng.ts";
import type { Application } from "../plan/steps.ts";
import type { TrialValues } from "./trial-values.ts";

/** A call of a trial. A control leaves some unsent, but still looks for their values. */
export type OwnCall = {
  /** The name of its operation, with a number such as `#2` from the second call on. */
  readonly label: string;
  readonly invocation: Invocation;
  readonly party: Party;
  outcome?: TrialCall["outcome"];
  result?: unknown;
};

/** Who sends some calls of a trial, with the objects that it has made for itself. The first party sends the setup. */
export type Party = {
  readonly user: number;
  readonly namedUsers: Readonly<Record<string, number>>;
  /** Its position among the parties with different users. */
  readonly number: number;
  readonly key: string;
  readonly calls: OwnCall[];
  /** It only uses up a place, such as a seat, before a race for the last one. No snapshot reads its objects. */
  readonly isFiller?: boolean;
};

export type TrialContext = Application & {
  readonly values: TrialValues;
  readonly seed: number;
  readonly spec?: ExploreSpec;
};

/** The clients of an ordinary run have the lower numbers. All names then have the same length. */
const firstUser = 10_000;
const trialsMax = 100_000;
/** The calls of fillers have numbers from here on, so that those of the actors stay low. */
const firstFiller = 9;
const chosenPartsMax = 4;

/** The calls of one trial, and through them its fresh objects. */
export class TrialObjects {
  readonly id: number;
  readonly pair: PlannedPair;
  readonly calls: OwnCall[] = [];
  readonly main: Party;
  /** When its last call ended. */
  endNs = 0;
  readonly #context: TrialContext;
  readonly #fillers: OwnCall[] = [];

  constructor(id: number, pair: PlannedPair, context: TrialContext) {
    this.id = id;
    this.pair = pair;
    this.#context = context;
    this.main = { ...this.usersOf(0), key: this.#keyOf(0), calls: [] };
  }

  /** With fixed accounts, the numbers may exceed theirs. */
  usersOf(number: number): Pick<Party, "user" | "namedUsers" | "number"> {
    const { hasFreshUsers, namedUsers } = this.#context.explorable;
    const userAt = (at: number) => {
      const own = number * (namedUsers.length + 1) + at;
      return hasFreshUsers ? firstUser + this.id + own * trialsMax : own;
    };
    const named = namedUsers.map((name, at) => [name, userAt(at + 1)]);
    return { number, user: userAt(0), namedUsers: Object.fromEntries(named) };
  }

  /** A second guest has the same host, unless the two have nothing in common. */
  partyOf(f: string, number: number, isFiller = false): Party {
    const isApart = this.pair.scenario === "apart";
    const isGuest = this.#context.customOperations.get(f)?.as !== undefined && !isApart;
    return {
      ...this.usersOf(number),
      ...(isGuest && { user: this.main.user }),
      key: isApart ? this.#keyOf(1) : this.main.key,
      calls: [],
      isFiller,
    };
  }

  /** `same` is the request that it repeats. */
  add(f: string, party: Party = this.main, same?: Invocation): OwnCall {
    const all = party.isFiller ? this.#fillers : this.calls;
    const count = all.filter(({ invocation }) => invocation.f === f).length;
    const copy = party.isFiller ? firstFiller + count : count;
    const invocation = same ?? this.build(f, this.sourcesOf(party), party, copy);
    const call = { label: labelOf(f, copy), invocation, party };
    all.push(call);
    party.calls.push(call);
    return call;
  }

  sourcesOf(party: Party): OwnCall[] {
    return [...party.calls, ...this.calls];
  }

  /** A call that takes its values from the first call of each operation in `sources`. */
  build(f: string, sources: readonly OwnCall[], party: Party, copy = 0): Invocation {
    const { customOperations, values, spec } = this.#context;
    const seed = spec?.saved?.[this.pair.name] ?? this.#context.seed;
    const { args, hasKey, hasUser, isReadOnly, journey } = customOperations.get(
      f,
    ) as CustomOperation;
    // All trials must draw the same, or their states would differ. Two calls of one operation must not, unless they count places.
    const offset = this.pair.scenario === "last" ? 0 : copy;
    const argumentOf = (argument: CustomArgument, name: string): unknown => {
      if (argument.kind === "earlier") {
        const source = sources.find(({ invocation }) => invocation.f === argument.f);
        const known = { ...Object(source?.invocation.value), result: source?.result };
        return argument.path.reduce((part, field) => part?.[field], known);
      }
      const draw = (count: number) => (createRng(`${seed} ${f} ${name}`).uint32() + offset) % count;
      if (argument.kind === "choice") return argument.choices[draw(argument.choices.length)];
      if (argument.kind === "range")
        return argument.least + draw(argument.most - argument.least + 1);
      if (argument.kind === "process") return copy;
      return values.issue("v", { trial: this.id, name: `${labelOf(f, copy)}.${name}` });
    };
    return {
      f,
      custom: isReadOnly ? "read" : "write",
      ...(hasKey && { key: party.key }),
      ...(Object.keys(args).length > 0 && { value: mapValues(args, argumentOf) }),
      ...(hasUser && { user: party.user }),
      namedUsers: party.namedUsers,
      ...(journey && { journey: this.journey(journey.name, sources, party) }),
    };
  }

  journey(
    name: string,
    sources: readonly OwnCall[],
    { key }: Party,
  ): NonNullable<Invocation["journey"]> {
    const results = sources.toReversed().map((call) => [call.invocation.f, this.resultOf(call)]);
    return { name, id: this.id, client: 0, key, results: Object.fromEntries(results) };
  }

  #keyOf(copy: number): string {
    return this.#context.values.issue("k", { trial: this.id, name: labelOf("key", copy) });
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
      .filter(({ path }) => !isSecretField(path.replace(/.*\./, "")))
      .map(({ path, leaf }) => [path, String(leaf)] as const)
      .filter(([, id]) => /\d/.test(id) && this.#context.values.reduce(id, this.id) === id);
    return Object.fromEntries(ids);
  }

  /**
   * The parts of a result that two calls should not share. A count next to other fields may well be equal, and so may any field
   * of a whole object. A text may name the replica, so it counts only if the actors use the replicas of the controls.
   */
  partsOf(result: unknown, hasUsualReplicas: boolean): Record<string, string> {
    const all = placedLeaves(this.#context.values.reduce(result ?? null, this.id), "result");
    const countsTexts = hasUsualReplicas && all.length <= chosenPartsMax;
    const parts = all
      .filter(
        ({ path, leaf }) =>
          all.length === 1 || suggests(path, "id") || (countsTexts && typeof leaf === "string"),
      )
      .map(({ path, leaf }) => [path, JSON.stringify(leaf)]);
    return Object.fromEntries(parts);
  }
}

export function labelOf(f: string, copy: number): string {
  return copy === 0 ? f : `${f}#${copy + 1}`;
}
