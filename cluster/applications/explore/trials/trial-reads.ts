// Chooses the requests of a trial's snapshot, and fills in the trial's values. A party is a user with the objects that it has
// made.
import type { SnapshotRead } from "../../../interfaces/exploration.ts";
import type { Invocation } from "../../../interfaces/system.ts";
import type { Application } from "../plan/steps.ts";
import { labelOf, type OwnCall, type Party, type TrialObjects } from "./trial-objects.ts";

type Viewpoint = {
  readonly trial: TrialObjects;
  readonly party: Party;
  /** The first call of each operation gives its values. */
  readonly sources: readonly OwnCall[];
};

export type TrialRead = {
  readonly name: string;
  readonly invocation: Invocation;
  readonly isPaged: boolean;
  isRequired: boolean | undefined;
  /** Whether it names an object or a user of the trial. Otherwise it may show the data of all trials. */
  isOwn: boolean;
  /** All trials send the same request, as the same user. */
  readonly isCommon: boolean;
  /** The calls whose lookup it is. */
  readonly lookupOf: OwnCall[];
};

/** The reads for which a trial has all values, by names that all trials of its pair share. */
export function readsOf(trial: TrialObjects, application: Application): Map<string, TrialRead> {
  // Each further call of an operation may have created or renamed an object, so it gets the same reads.
  const further = trial.calls.filter(({ label, invocation }) => label !== invocation.f);
  const reads = new Map<string, TrialRead>();
  for (const call of [undefined, ...further]) {
    const party = call?.party ?? trial.main;
    const sources = [call ?? [], trial.sourcesOf(party)].flat();
    const usesKey = sources.some(({ invocation }) =>
      application.explorable.needs.get(invocation.f)?.includes("key"),
    );
    for (const read of application.explorable.reads) {
      if (read.needs.includes("key") && !usesKey) continue;
      const found = readOf(read, { trial, party, sources }, application);
      if (found === undefined) continue;
      const entry = reads.get(found.name) ?? found;
      entry.isRequired ||= found.isRequired ?? entry.isRequired;
      entry.isOwn = found.isOwn;
      entry.lookupOf.push(...found.lookupOf.filter((one) => !entry.lookupOf.includes(one)));
      reads.set(found.name, entry);
    }
  }
  return reads;
}

/** Undefined if the sources lack one of its values. */
export function readOf(
  read: SnapshotRead,
  { trial, party, sources }: Viewpoint,
  { explorable, customOperations }: Application,
): TrialRead | undefined {
  const { f, request, needs, isPaged = false } = read;
  const { key, user, namedUsers } = party;
  const callOf = (one: string) => sources.find(({ invocation }) => invocation.f === one);
  const isKnown = (one: string, call = callOf(one)) =>
    one === "key" || (call && trial.resultOf(call) !== undefined);
  const own = request === "lookup" ? callOf(f) : undefined;
  if (!needs.every((one) => isKnown(one)) || (request === "lookup" && !own)) return undefined;
  const call =
    own?.invocation ??
    (customOperations.has(f) ? trial.build(f, sources, party) : { f, key, user, namedUsers });
  const lookup = { ...call, result: own?.result, journey: trial.journey("", sources, party) };
  const keyLabel = key === trial.main.key ? "key" : "key#2";
  const name = nameOfRead(read, (one) => (one === "key" ? keyLabel : (callOf(one)?.label ?? one)));
  const { number } = own?.party ?? party;
  const ownNames = [
    "value",
    ...(explorable.hasFreshUsers ? ["user", ...explorable.namedUsers] : []),
  ];
  const ownName = new RegExp(`\\$\\{[^}]*\\b(${ownNames.join("|")})\\b`);
  return {
    name: number === 0 ? name : `${name} for ${labelOf("user", number)}`,
    invocation: request === "call" ? call : { f, lookup, observes: request },
    isPaged,
    isRequired: request === "lookup" || read.isRequired,
    isOwn: needs.length > 0 || ownName.test(read.source),
    isCommon: f === "" && needs.length === 0 && !explorable.hasFreshUsers,
    lookupOf: own ? [own] : [],
  };
}

/** Such as `GET /posts/{publish#2}`. Reads with the same name send the same request. */
export function nameOfRead(
  { source, f, request, needs }: SnapshotRead,
  labelFor: (f: string) => string,
): string {
  const owner = request === "lookup" ? labelFor(f) : `${f}(${needs.map(labelFor)})`;
  const rename = (word: string) =>
    word === "result" ? owner : word === "value" ? `${owner}.value` : labelFor(word);
  return source.replaceAll(
    /\$\{(?:encodeURIComponent\(([^()]*)\)|(.*?))\}/g,
    (_, encoded: string, code: string = encoded) =>
      `{${code.replaceAll(/(?<![\w.])\w+/g, rename)}}`,
  );
}
