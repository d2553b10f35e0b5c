import { HistoryError } from "../../base/errors.ts";
import { formatCount, plural } from "../../base/plural.ts";
import type {
  Budget,
  Checker,
  CheckOptions,
  CheckPart,
  CheckResult,
} from "../../contracts/checker.ts";
import { type ShownResult, withParts } from "../../contracts/parts.ts";
import { refuseForeignLines } from "../../contracts/refuse-foreign.ts";
import type { Op } from "../../history/history.ts";
import type { EndOfRounds, Round } from "../../history/nemesis-lines.ts";
import { checkedLines } from "../../history/nemesis-lines.ts";
import type { Operations } from "../../history/operations.ts";
import { operationsOf } from "../../history/operations-of.ts";
import { checkCounter } from "../collections/counter.ts";
import { checkRemovableSet, conflictsOption } from "../collections/removable-set.ts";
import { checkSet } from "../collections/set.ts";
import { describeLag, isLag, type Replicas } from "../evidence/replicas/lag.ts";
import {
  type Comparison,
  lastReads,
  nodesOf,
  ofLastRound,
  type ReplicaRead,
  roundsIn,
  type Side,
  sidesOf,
} from "../evidence/replicas/replica-reads.ts";
import { Stalls } from "../evidence/stalls.ts";
import { checkStaleness } from "./staleness.ts";

/**
 * How one model is checked. A side is the final reads of a key that returned one value. `check` decides whether reads lack a
 * write, `witnesses` picks the reads that must all lack it for a loss, and `lag` replaces the default wording of a loss.
 */
type DataType = Comparison &
  Pick<Replicas, "witnesses"> & {
    readonly check: typeof checkSet;
    readonly functions?: readonly string[];
    readonly lag?: string;
  };

const functions = ["read", "write", "cas", "get", "put", "append", "add"];

const register: DataType = {
  check: checkStaleness,
  absent: null,
  witnesses: ([freshest]) => freshest?.reads.slice(-1) ?? [],
};
const list: DataType = {
  check: checkSet,
  absent: [],
  witnesses: (sides) => sides.flatMap(({ reads }) => reads),
};

const dataTypes: Readonly<Record<string, DataType>> = {
  "versioned-kv": { ...register, absent: { value: null, version: 0 } },
  kv: { ...register, absent: "" },
  register,
  "cas-register": register,
  "append-list": list,
  set: { ...list, isUnordered: true },
  "removable-set": {
    ...list,
    isUnordered: true,
    check: checkRemovableSet,
    functions: ["add", "remove", "read"],
    lag: "adds or removes were still missing",
  },
  counter: {
    check: checkCounter,
    absent: 0,
    // Sums that differ may each have the adds that the others lack.
    witnesses: (sides) => (sides.length > 1 ? [] : list.witnesses(sides)),
  },
};

const earlierWon =
  "; a write prevailed over a later one of another client, and the run cannot tell that from a lost write. If the later write must win, set `order: real-time` in this check";
const lacking = "replicas were not compared";
const parts: readonly CheckPart[] = [
  { name: "replicas-agree", text: "agreement of the replicas", lacking, required: "several-nodes" },
  { name: "all-replicas", text: "a read of every key from every replica", lacking },
];

/**
 * Checks eventual consistency. After the final heal, a run reads every key through every node, in rounds. In the last round of
 * each key, all replicas must return the same state, and that state must contain all that it must.
 *
 * Replicas that lag make the verdict `unknown` until the line `last-round` says that their time is up.
 */
export const checker: Checker = {
  name: "convergence",
  summary: "after the faults, all replicas reach the same state and have lost nothing",
  options: {
    model: { enum: Object.keys(dataTypes), description: "The data model of the keys." },
    order: {
      enum: ["causal", "real-time"],
      description:
        "When write B to a register counts as newer than write A. `causal`: B's client had written or read A. `real-time`: also if B started after A had ended. Default: `causal`.",
    },
    conflicts: conflictsOption,
  },
  required: ["model"],
  functions: [...functions, "remove"],
  soundOnPrefix: true,
  advice:
    "The rounds need acknowledged writes, final reads that succeed (`after.readEveryKey`), and no fault that ends the checked range",
  parts: () => parts,
  check: (ops, options, budget) => withParts(check(ops, options, budget), parts),
  awaits:
    () =>
    ({ verdict }) =>
      verdict === "unknown",
};

function check(ops: readonly Op[], options: CheckOptions, budget: Budget): ShownResult {
  const { model, order = "causal", conflicts } = options;
  const type = dataTypeOf(String(model));
  refuseForeignLines({ ...checker, functions: type.functions ?? functions }, ops);
  const rules = { versionsMax: 0, settledMs: 0, order, conflicts };
  const checkLoss: Replicas["checkLoss"] = (some, isFinal) =>
    type.check(some, { ...rules, ofReplicas: true }, budget, isFinal);
  const operations = operationsOf(ops);
  const rounds = roundsIn(ops);
  const latest = lastReads(operations, rounds);
  const keys = latest.map(ofLastRound);
  const final = new Set(keys.flat().map(({ row }) => row));
  const checkFinal = (order: unknown) =>
    type.check(operations, { ...rules, order }, budget, (row) => final.has(row));
  const contents = checkFinal(order);
  const compare = (reads: readonly ReplicaRead[]): Side[] => sidesOf(operations, reads, type);
  const lagOf = (some: ReplicaRead[][]) =>
    describeLag({ ops, operations, checkLoss, witnesses: type.witnesses }, some.map(compare));
  const last = checkedLines.named(ops, "last-round").at(-1);
  const end = last && { ...last.value, at: last.time };
  const excuse = end === undefined ? "the run ended before the time limit" : excuseOf(ops, end);
  if (!contents.anomalies.every(isLag)) {
    // An impossible read ends the rounds of its key early, and until the time limit a replica may lag.
    const dueNs = end && excuse === undefined ? end.healedAt + end.withinMs * 1e6 : Infinity;
    const due = keys.filter(([read]) => (operations.callTime[read?.row ?? -1] ?? 0) >= dueNs);
    const { loss, anomalies, totals } = lagOf(due);
    return { ...contents, summary: loss.summary, anomalies, stats: { ...loss.stats, totals } };
  }

  const diverged = keys.map(compare).filter(({ length }) => length > 1);
  const replicas = nodesOf(keys.flat());
  const stats = { rounds: rounds.length, keys: keys.length, diverged: diverged.length, replicas };
  const result = { ...contents, anomalies: [], stats };
  const undecided = (summary: string): CheckResult => ({ ...result, verdict: "unknown", summary });
  if (keys.length === 0) return { ...result, verdict: "vacuous", summary: withoutRounds };
  const afterMs = end === undefined ? null : Math.round((end.at - end.healedAt) / 1e6);
  const when = afterMs === null ? "" : ` ${(afterMs / 1000).toFixed(1)} s after the final heal`;
  if (diverged.length > 0 || contents.verdict === "invalid") {
    const differed = `the replicas of ${formatCount(diverged.length)} of ${plural(keys.length, "key")} still differed${when}`;
    const describe = (loss: CheckResult): string =>
      [
        ...(loss.verdict === "invalid"
          ? [`${type.lag ?? "data was still missing"}${when}: ${loss.summary}`]
          : []),
        ...(diverged.length > 0 ? [differed] : []),
      ].join("; ");
    if (excuse !== undefined) {
      const summary = `${diverged.length > 0 ? differed : describe(contents)}, but ${excuse}`;
      return { ...undecided(summary), stats: { ...stats, ...(end && { withinMs: end.withinMs }) } };
    }
    const { loss, anomalies, totals } = lagOf(keys);
    const summary = describe(loss);
    return { ...result, verdict: "invalid", summary, anomalies, stats: { ...stats, totals } };
  }
  const gap = findGap(operations, { keys: latest, rounds }, compare);
  if (gap !== undefined) return undecided(gap);
  if (contents.verdict !== "valid") return result;
  const agreement = describeAgreement(operations, { keys: latest, rounds, when });
  const hasOrder = type.check === checkStaleness && order === "causal";
  const caveat = hasOrder && checkFinal("real-time").verdict === "invalid" ? earlierWon : "";
  const summary = agreement.summary + caveat;
  return { ...result, ...agreement, summary, stats: { ...stats, convergedMs: afterMs } };
}

/** Why the reads do not show that all replicas agree, although those of the last rounds do. */
function findGap(
  operations: Operations,
  { keys, rounds }: Pick<Agreement, "keys" | "rounds">,
  compare: (reads: readonly ReplicaRead[]) => Side[],
): string | undefined {
  const silenced = keys
    .filter((reads) => ofLastRound(reads).length < reads.length && compare(reads).length > 1)
    .flatMap((reads) => reads.slice(0, -ofLastRound(reads).length));
  if (silenced.length > 0)
    return `${nodesOf(silenced).join(", ")} differed from the other replicas, and then stopped responding`;
  const unread = operations.keys.length - keys.length;
  if (unread > 0) return `no node served ${plural(unread, "key")} in any round`;
  const answered = new Set(keys.flat().map(({ sentTo }) => sentTo));
  const silent = askedIn(rounds).filter((node) => !answered.has(node));
  if (silent.length === 0 || answered.size !== 1) return undefined;
  return `replicas could not be compared, because ${silent.join(", ")} served no read`;
}

const withoutRounds = "the checked history does not end with rounds of reads through every node";

function dataTypeOf(model: string): DataType {
  const type = dataTypes[model];
  if (type !== undefined) return type;
  const known = Object.keys(dataTypes).join(", ");
  throw new HistoryError(
    `checker convergence has no model "${model}", expected one of: ${known}`,
    {},
  );
}

function excuseOf(
  ops: readonly Op[],
  end: EndOfRounds & { readonly at: number },
): string | undefined {
  const stalled = new Stalls(ops).excuse(
    { fromNs: end.healedAt, toNs: end.at },
    end.withinMs,
    false,
  );
  return stalled && !end.isBehind ? stalled : end.excuse;
}

function askedIn(rounds: readonly Round[]): string[] {
  return [...new Set(rounds.flatMap(({ readers }) => Object.values(readers)))];
}

type Agreement = {
  readonly keys: readonly (readonly ReplicaRead[])[];
  readonly rounds: readonly Round[];
  readonly when: string;
};

/** Says what was compared, and what was not. */
function describeAgreement(
  { node }: Operations,
  { keys, rounds, when }: Agreement,
): Pick<ShownResult, "summary" | "shown"> {
  const compared = keys.filter((reads) => nodesOf(reads).length > 1);
  const nodes = nodesOf(keys.flat());
  const silent = askedIn(rounds).flatMap((name) => {
    const unread = keys.filter((reads) => !reads.some(({ sentTo }) => sentTo === name)).length;
    return unread === 0 ? [] : `${name} served no read of ${plural(unread, "key")}`;
  });
  if (compared.length === 0) {
    const why = nodes.length === 1 ? `${nodes[0]} served every read` : "one node served each key";
    const summary = `${plural(keys.length, "key")} had a permitted value${when}`;
    const gap = `${[`${lacking}, because ${why}`, ...silent].join("; ")}. Let each node serve reads from its own replica`;
    return { summary, shown: { "replicas-agree": gap, "all-replicas": gap } };
  }
  const alone = keys.length - compared.length;
  const isUnnamed = compared.flat().some(({ row }) => node[row] === -1);
  const summary = `${isUnnamed ? "reads through " : ""}${nodes.join(", ")} agreed on ${plural(compared.length, "key")}${when}`;
  const gaps = [
    ...(alone > 0 ? [`only one node served each of ${plural(alone, "other key")}`] : []),
    ...(isUnnamed
      ? ["the client did not name the serving node, so one replica may have served them all"]
      : []),
    ...silent,
  ].join("; ");
  return {
    summary,
    shown: { "replicas-agree": compared.length, "all-replicas": gaps || keys.length },
  };
}
