import { canonicalJson } from "../base/json.ts";
import { initialElements } from "../contracts/begin-with.ts";
import type { Model } from "../contracts/model.ts";
import type { Operation } from "../history/operation.ts";
import { fastPath } from "../linearizability/fast-paths/set.ts";
import { diagnoseSet } from "../reasons/elements.ts";
import { explainWith } from "../reasons/finding.ts";
import { reasonOfSet } from "../reasons/set.ts";

/** Members as canonical JSON, sorted. */
type State = readonly string[];

/**
 * A grow-only set: `add` adds one element, and `read` returns each element once, in any order. Null, no value, and a read
 * rejected with `ErrNoKey` all mean the empty set.
 */
export const model: Model<State> = {
  name: "set",
  summary: "a set: add one element, read all elements",
  functions: ["add", "read"],
  reads: ["read"],
  blindWrites: ["add"],
  needArgument: ["add"],
  partitionByKey: true,
  malformed: ({ f, outcome, output }) =>
    f !== "read" || outcome !== "ok" || Array.isArray(output ?? [])
      ? undefined
      : `expected a list as the result of a read, got ${JSON.stringify(output)}`,
  init: () => [],
  callsTo: (value) => initialElements(value).map((input) => ({ f: "add", input })),
  step: (members, { f, outcome, input, output, error }) => {
    if (f === "add") return outcome === "refused" ? members : add(members, canonicalJson(input));
    if (outcome === "ok") return isEqual(members, output) ? members : undefined;
    const isAbsent = outcome === "refused" && error === "ErrNoKey";
    return isAbsent && members.length > 0 ? undefined : members;
  },
  key: (members) => members.join(),
  isObserver: ({ f, outcome }) => f === "read" || outcome === "refused",
  describeState: (members) => `{${members.join(", ")}}`,
  describeOperation,
  fastPath,
  explain: explainWith(diagnoseSet, describeOperation),
  reason: reasonOfSet,
};

function add(members: State, member: string): State {
  if (members.includes(member)) return members;
  return [...members, member].sort();
}

function isEqual(members: State, output: unknown): boolean {
  const seen = Array.isArray(output) ? output.map(canonicalJson).sort() : [];
  return seen.length === members.length && seen.every((member, at) => member === members[at]);
}

function describeOperation({ process, f, outcome, input, output, error }: Operation): string {
  const does = f === "add" ? `add ${JSON.stringify(input ?? null)}` : "read";
  const seen = f === "read" && outcome === "ok" ? JSON.stringify(output ?? []) : outcome;
  return `client ${process}: ${does} -> ${error ?? seen}`;
}
