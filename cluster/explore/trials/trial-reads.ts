import type { SnapshotRead } from "../../interfaces/exploration.ts";
import type { Invocation } from "../../interfaces/subject.ts";
import type { Application } from "../plan/steps.ts";
import type { OwnCall, TrialObjects } from "./trial-objects.ts";

export type TrialRead = {
  readonly invocation: Invocation;
  readonly isPaged: boolean;
  isRequired?: boolean;
  isOwn?: boolean;
  /** All trials send the same request, as the same user. */
  readonly isCommon: boolean;
  /** The calls whose lookup it is. */
  readonly lookupOf: OwnCall[];
};

/** The reads for which a trial has all values, by names that all trials of its pair share. */
export function readsOf(trial: TrialObjects, application: Application): Map<string, TrialRead> {
  const { explorable, customOperations } = application;
  const { calls, key, user } = trial;
  const usesKey = calls.some(({ invocation }) =>
    explorable.needs.get(invocation.f)?.includes("key"),
  );
  // Each further call of an operation may have created or renamed an object, so it gets the same reads.
  const further = calls.filter(({ label, invocation }) => label !== invocation.f);
  const ownName = explorable.hasFreshUsers ? /\$\{[^}]*\b(value|user)\b/ : /\$\{[^}]*\bvalue\b/;
  const reads = new Map<string, TrialRead>();
  for (const sources of [calls, ...further.map((call) => [call, ...calls])]) {
    const callOf = (f: string) => sources.find(({ invocation }) => invocation.f === f);
    const isKnown = (f: string, call = callOf(f)) =>
      f === "key" ? usesKey : call && trial.resultOf(call) !== undefined;
    for (const read of explorable.reads) {
      const { f, request, needs, isPaged = false } = read;
      const own = request === "lookup" ? callOf(f) : undefined;
      if (!needs.every((one) => isKnown(one)) || (request === "lookup" && !own)) continue;
      const call =
        own?.invocation ?? (customOperations.has(f) ? trial.build(f, sources) : { f, key, user });
      const lookup = { ...call, result: own?.result, journey: trial.journey("", sources) };
      const invocation = request === "call" ? call : { f, lookup, observes: request };
      const name = nameOf(read, (one) => callOf(one)?.label ?? one);
      const isCommon = f === "" && needs.length === 0 && !explorable.hasFreshUsers;
      const entry: TrialRead = reads.get(name) ?? { invocation, isPaged, isCommon, lookupOf: [] };
      entry.isRequired ||= read.isRequired ?? request === "lookup";
      entry.isOwn = needs.length > 0 || ownName.test(read.source);
      reads.set(name, entry);
      if (own && !entry.lookupOf.includes(own)) entry.lookupOf.push(own);
    }
  }
  return reads;
}

/** Such as `GET /posts/{publish#2}`. Reads with the same name send the same request. */
function nameOf(
  { source, f, request, needs }: SnapshotRead,
  labelOf: (f: string) => string,
): string {
  const owner = request === "lookup" ? labelOf(f) : `${f}(${needs.map(labelOf)})`;
  const rename = (word: string) =>
    word === "result" ? owner : word === "value" ? `${owner}.value` : labelOf(word);
  return source.replaceAll(
    /\$\{(?:encodeURIComponent\(([^()]*)\)|(.*?))\}/g,
    (_, encoded: string, code: string = encoded) =>
      `{${code.replaceAll(/(?<![\w.])\w+/g, rename)}}`,
  );
}
