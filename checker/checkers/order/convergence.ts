import { HistoryError } from "../../base/errors.ts";
import { formatCount, plural } from "../../base/plural.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import type { Budget, Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { refuseForeignLines } from "../../contracts/refuse-foreign.ts";
import type { Op } from "../../history/history.ts";
import type { Operations } from "../../history/operations.ts";
import { operationsOf, toColumns } from "../../history/operations-of.ts";
import { pairOperations } from "../../history/pairing.ts";
import { checkCounter } from "../collections/counter.ts";
import { checkSet } from "../collections/set.ts";
import { stallsIn } from "../evidence/excuses.ts";
import { anomaliesMax } from "../evidence/findings.ts";
import { describeDivergence } from "../evidence/replicas/divergence.ts";
import {
  type Comparison,
  type EndOfRounds,
  lastReads,
  nodesOf,
  ofLastRound,
  type ReplicaRead,
  type Round,
  roundsIn,
  type Side,
  sidesOf,
} from "../evidence/replicas/replica-reads.ts";
import { checkStaleness } from "./staleness.ts";

/** Checks that every read is explainable, and that the reads in `isFinal` contain all that they must. */
type CheckContents = (operations: Operations, isFinal: (row: number) => boolean) => CheckResult;

const dataTypes: Readonly<Record<string, Comparison & { readonly check: typeof checkSet }>> = {
  "versioned-kv": { check: checkStaleness, absent: { value: null, version: 0 } },
  kv: { check: checkStaleness, absent: "" },
  register: { check: checkStaleness, absent: null },
  "cas-register": { check: checkStaleness, absent: null },
  "append-list": { check: checkSet, absent: [] },
  set: { check: checkSet, absent: [], isUnordered: true },
  counter: { check: checkCounter, absent: 0 },
};

/** The anomalies that a replica which is still catching up can cause. */
const lagging: ReadonlySet<Anomaly["kind"]> = new Set(["stale-read", "lost-write", "wrong-count"]);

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
        "When a write to a register supersedes another. `causal`: its client had written or read the other. `real-time`: also if it started after the other had ended. Default: `causal`.",
    },
  },
  required: ["model"],
  functions: ["read", "write", "cas", "get", "put", "append", "add"],
  soundOnPrefix: true,
  advice:
    "The rounds need acknowledged writes, final reads that succeed (`after.readEveryKey`), and no fault that ends the checked range",
  check,
  awaits:
    () =>
    ({ verdict }) =>
      verdict === "unknown",
};

/** What the rounds of a history show. */
type Outcome = {
  readonly ops: readonly Op[];
  /** The reads of each key's last round. */
  readonly keys: readonly ReplicaRead[][];
  /** The sides of each key whose replicas differ. */
  readonly diverged: readonly Side[][];
  readonly contents: CheckResult;
  readonly checkContents: CheckContents;
};

function check(ops: readonly Op[], options: CheckOptions, budget: Budget): CheckResult {
  refuseForeignLines(checker, ops);
  const { model, order = "causal" } = options;
  const type = dataTypeOf(String(model));
  const checkContents: CheckContents = (some, isFinal) =>
    type.check(some, { versionsMax: 0, settledMs: 0, order }, budget, isFinal);
  const operations = operationsOf(ops);
  const rounds = roundsIn(ops);
  const latest = lastReads(operations, rounds);
  const keys = latest.map(ofLastRound);
  const final = new Set(keys.flat().map(({ row }) => row));
  const contents = checkContents(operations, (row) => final.has(row));
  // These are listed first, so lagging reads cannot crowd them out.
  const impossible = contents.anomalies.filter(({ kind }) => !lagging.has(kind));
  if (impossible.length > 0) return { ...contents, anomalies: impossible };

  const compare = (reads: ReplicaRead[]): Side[] => sidesOf(operations, reads, type);
  const diverged = keys.map(compare).filter(({ length }) => length > 1);
  const replicas = nodesOf(keys.flat());
  const stats = { rounds: rounds.length, keys: keys.length, diverged: diverged.length, replicas };
  const result = { ...contents, anomalies: [], stats };
  const undecided = (summary: string): CheckResult => ({ ...result, verdict: "unknown", summary });
  if (keys.length === 0) return { ...result, verdict: "vacuous", summary: withoutRounds };
  const last = ops.findLast(({ process, f }) => process === "nemesis" && f === "last-round");
  const end = last && { ...(last.value as EndOfRounds), at: last.time };
  const afterMs = end === undefined ? null : Math.round((end.at - end.healedAt) / 1e6);
  const when = afterMs === null ? "" : ` ${(afterMs / 1000).toFixed(1)} s after the final heal`;
  if (diverged.length > 0 || contents.verdict === "invalid") {
    const summary =
      diverged.length === 0
        ? `data was still missing${when}: ${contents.summary}`
        : `the replicas of ${formatCount(diverged.length)} of ${plural(keys.length, "key")} still differed${when}`;
    const excuse = end === undefined ? "the run ended before the time limit" : excuseOf(ops, end);
    if (excuse !== undefined) {
      const limit = end && { withinMs: end.withinMs };
      return { ...undecided(`${summary}, but ${excuse}`), stats: { ...stats, ...limit } };
    }
    const { anomalies, totals } = describeLag({ ops, keys, diverged, contents, checkContents });
    return { ...result, verdict: "invalid", summary, anomalies, stats: { ...stats, totals } };
  }
  const unfinished = latest.filter(
    (reads, at) => reads.length !== keys[at]?.length && compare(reads).length > 1,
  );
  if (unfinished.length > 0) {
    const nodes = nodesOf(unfinished.flat().filter(({ row }) => !final.has(row)));
    return undecided(
      `${nodes.join(", ")} differed from the other replicas, and then stopped responding`,
    );
  }
  const unread = operations.keys.length - keys.length;
  if (unread > 0) return undecided(`no node served ${plural(unread, "key")} in any round`);
  const answered = new Set(latest.flat().map(({ sentTo }) => sentTo));
  const silent = askedIn(rounds).filter((node) => !answered.has(node));
  if (silent.length > 0 && answered.size === 1) {
    return undecided(`replicas could not be compared, because ${silent.join(", ")} served no read`);
  }
  if (contents.verdict !== "valid") return result;
  const summary = describeAgreement(operations, { keys: latest, rounds, when });
  return { ...result, summary, stats: { ...stats, convergedMs: afterMs } };
}

const withoutRounds = "the checked history does not end with rounds of reads through every node";

function dataTypeOf(model: string): (typeof dataTypes)[string] {
  const type = dataTypes[model];
  if (type !== undefined) return type;
  const known = Object.keys(dataTypes).join(", ");
  throw new HistoryError(
    `checker convergence has no model "${model}", expected one of: ${known}`,
    {},
  );
}

/** What only some replicas lack is a divergence. What all of them lack is lost. */
function describeLag({ ops, keys, diverged, contents, checkContents }: Outcome) {
  const differences = diverged
    .slice(0, anomaliesMax)
    .map((sides) =>
      describeDivergence(operationsOf(ops), completeFirst(ops, sides, checkContents)),
    );
  const divergedKeys = new Set(diverged.map((sides) => keyOf(ops, sides)));
  const lost = contents.anomalies
    .filter(({ key }) => !divergedKeys.has(key))
    .map((one): Anomaly => (one.kind === "stale-read" ? { ...one, kind: "lost-write" } : one));
  const count = diverged.length + new Set(lost.map(({ key }) => key)).size;
  const isExact = count === keys.length || contents.anomalies.length < anomaliesMax;
  return {
    anomalies: [...differences, ...lost].slice(0, anomaliesMax),
    totals: diverged.length === 0 ? contents.stats?.["totals"] : { keys: { count, isExact } },
  };
}

function keyOf(ops: readonly Op[], [side]: readonly Side[]): string | undefined {
  return pairOperations(ops)[side?.reads[0]?.row ?? -1]?.key;
}

/** Puts first a side that lacks nothing, because the majority of the replicas may be the ones that lag. */
function completeFirst(ops: readonly Op[], sides: Side[], checkContents: CheckContents): Side[] {
  const all = pairOperations(ops);
  const name = keyOf(ops, sides);
  const ofKey = all.filter(({ key }) => key === name);
  const columns = toColumns(ofKey);
  const complete = sides.find(({ reads }) => {
    const read = all[reads.at(-1)?.row ?? -1];
    return checkContents(columns, (row) => ofKey[row] === read).verdict !== "invalid";
  });
  return complete === undefined ? sides : [complete, ...sides.filter((one) => one !== complete)];
}

/** One short stall early in a long wait explains nothing, and would hide every anomaly on a shared machine. */
function excuseOf(
  ops: readonly Op[],
  end: EndOfRounds & { readonly at: number },
): string | undefined {
  const tenthNs = (end.withinMs * 1e6) / 10;
  const stalls = stallsIn(ops).filter(({ toNs }) => toNs >= end.healedAt);
  const stalledNs = stalls.reduce((sum, { fromNs, toNs }) => sum + toNs - fromNs, 0);
  const hasStalled = stalledNs >= tenthNs || stalls.some(({ toNs }) => toNs >= end.at - tenthNs);
  return hasStalled ? "this machine stalled during that time" : end.excuse;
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
function describeAgreement({ node }: Operations, { keys, rounds, when }: Agreement): string {
  const compared = keys.filter((reads) => nodesOf(reads).length > 1);
  const nodes = nodesOf(keys.flat());
  const silent = askedIn(rounds).flatMap((name) => {
    const unread = keys.filter((reads) => !reads.some(({ sentTo }) => sentTo === name)).length;
    return unread === 0 ? [] : `${name} served no read of ${plural(unread, "key")}`;
  });
  if (compared.length === 0) {
    const why = nodes.length === 1 ? `${nodes[0]} served every read` : "one node served each key";
    const complete = `nothing was missing from ${plural(keys.length, "key")}${when}`;
    return [complete, `replicas were not compared, because ${why}`, ...silent].join("; ");
  }
  const alone = keys.length - compared.length;
  const isUnnamed = compared.flat().some(({ row }) => node[row] === -1);
  return [
    `${isUnnamed ? "reads through " : ""}${nodes.join(", ")} agreed on ${plural(compared.length, "key")}${when}`,
    ...(alone > 0 ? [`only one node served each of ${plural(alone, "other key")}`] : []),
    ...(isUnnamed
      ? ["the client did not name the serving node, so one replica may have served them all"]
      : []),
    ...silent,
  ].join("; ");
}
