import { formatLimit, formatMs, plural, times } from "../../base/plural.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import type { Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import type { Op } from "../../history/history.ts";
import { type Lanes, lanesOf, type Unserved } from "../../history/lanes.ts";
import { askedNs, endOf, outagesOf, type Period } from "../../history/outages.ts";
import { pairOperations } from "../../history/pairing.ts";
import { isServed } from "../../history/served.ts";
import { formatTime, silenceAt, silenceOf } from "../../history/unavailability.ts";
import { majorityIn } from "../evidence/excuses.ts";
import { type Recovery, recoveriesIn } from "../evidence/owed-stretches.ts";
import { Stalls } from "../evidence/stalls.ts";

// A lane is one kind of request: all requests together, or the reads or the writes of a shard or of the whole system. `Unserved`
// has the requests that waited in a lane between two served ones, `last` and `next`. A recovery's `calms` are the lines from
// which no fault was active, and `changes` are the lines that begin or end a fault.

const withinMsDefault = 10_000;

const nsPerMs = 1_000_000;

/** `masked`: the limit was exceeded, but a later fault may be the cause. */
type Outcome = "met" | "missed" | "stalled" | "masked" | "undecided";
type IsReadOnly = (op: Op) => boolean;

/**
 * Checks that an outage ends within a limit once the system owes service again.
 *
 * The nemesis line `quorum` with `{"majority": boolean}` reports whether it does (initially true). `stall` with `{"ms": n}` ends
 * a period in which the machine stalled or had no CPU for a node. A delay that a stall explains gives `unknown`.
 *
 * If `inject` lines list `groups`, each shard owes reads and writes. Otherwise the majority is only an assumption, so the system
 * owes some response under faults, and writes without faults.
 */
export const createChecker = (isReadOnly: IsReadOnly): Checker => ({
  name: "recovery",
  summary: "the system serves requests within a time limit after enough nodes reconnect",
  options: {
    withinMs: {
      type: "number",
      exclusiveMinimum: 0,
      default: withinMsDefault,
      description:
        "The time limit until the system serves requests again, after a majority of the nodes, or what it `needs`, is back. Default: `10s`, or `timeouts.recovery` of the system file.",
    },
  },
  required: [],
  advice: "Send requests for the length of the limit before the next fault starts",
  needsLiveness: true,
  waitsForRecovery: true,
  onlyCounts: true,
  check: (ops, options) => check(ops, options, isReadOnly),
});

function check(ops: readonly Op[], options: CheckOptions, isReadOnly: IsReadOnly): CheckResult {
  pairOperations(ops);
  const withinMs = typeof options["withinMs"] === "number" ? options["withinMs"] : withinMsDefault;
  const limitNs = withinMs * nsPerMs;
  const all = recoveriesIn(ops);
  const lanes = lanesOf(all.length === 0 ? [] : ops, isReadOnly);
  const evidence = { ops, lanes, unserved: lanes.unserved, limitNs };
  const checked = all.map((recovery) => evaluate(recovery, evidence));
  const count = (outcome: Outcome): number =>
    checked.filter((one) => one.outcome === outcome).length;
  const recoveriesMs = checked.flatMap(({ tookMs }) => tookMs ?? []);
  const slowestMs = recoveriesMs.reduce((top, ms) => (ms > withinMs ? top : Math.max(top, ms)), 0);

  const [met, missed] = [count("met"), count("missed")];
  const [stalled, masked] = [count("stalled"), count("masked")];
  const undecided = count("undecided") + masked;
  const verdict =
    missed > 0 ? "invalid" : stalled > 0 ? "unknown" : masked > 0 ? "vacuous" : "valid";
  const recoveries = plural(checked.length, "recovery", "recoveries");
  const limit = formatLimit(withinMs);
  const untested = all.filter(
    ({ start, toNs }, at) => checked[at]?.outcome === "undecided" && toNs - start.time >= limitNs,
  ).length;
  const rest = untested === 0 ? "" : `; ${untested} not measured`;
  const summaries = {
    invalid: `${missed} of ${recoveries} took longer than ${limit}`,
    unknown: `${stalled} of ${recoveries} took longer than ${limit}, but ${new Stalls(ops).unseen ?? "the host had stalled"}`,
    vacuous: `${masked} of ${recoveries} took longer than ${limit}, or ended unseen while no client asked, before another fault`,
    valid:
      met === 0
        ? whyNoneMet(ops, checked.length, untested)
        : `${plural(met, "recovery", "recoveries")}, slowest ${formatMs(slowestMs)} (limit ${limit})${rest}`,
  };
  return {
    verdict,
    summary: summaries[verdict],
    anomalies: checked.flatMap(({ anomaly }) => anomaly ?? []),
    stats: { withinMs, met, missed, stalled, undecided, recoveriesMs },
  };
}

/** Explains why no recovery was seen. Faults that leave the quorums need no recovery. */
function whyNoneMet(ops: readonly Op[], returns: number, untested: number): string {
  if (returns > 0) {
    const why =
      untested === 0 ? "too briefly" : "a later fault or a gap in the load left the limit untested";
    return `not measured: enough nodes reconnected ${times(returns)}, but ${why}`;
  }
  const wasLost = ops.some((op) => majorityIn(op) === false);
  return wasLost
    ? "not measured: too few nodes reconnected"
    : "not needed: enough nodes were always connected";
}

type Evaluation = { readonly outcome: Outcome; readonly anomaly?: Anomaly };

type Evidence = {
  readonly ops: readonly Op[];
  readonly lanes: Lanes;
  readonly unserved: readonly Unserved[];
  readonly limitNs: number;
};

function evaluate(recovery: Recovery, evidence: Evidence): Evaluation & { tookMs?: number } {
  const { start, toNs } = recovery;
  const { ops, unserved, limitNs } = evidence;
  // A kind of request that never worked has nothing to recover from.
  const down = unserved.filter(
    ({ of, last, next }) =>
      (last ? last.endNs <= start.time : of === "requests") &&
      (next?.endNs ?? Infinity) > start.time,
  );
  const returnsNs = down.flatMap((lane) => {
    const outage = outageFrom(start, lane, evidence);
    if (outage.waits.length === 1) return [];
    return lane.next ? endOf(outage, lane.next) : Infinity;
  });
  let first = start.index + 1;
  while (first < ops.length && (!isServed(ops[first] as Op) || ops[first]?.command)) first++;
  const servedNs = Math.max(ops[first]?.time ?? Infinity, ...returnsNs);
  const took = servedNs <= toNs && { tookMs: (servedNs - start.time) / nsPerMs };
  if (took && servedNs - start.time <= limitNs) return { outcome: "met", ...took };
  // The lane of all requests describes a total outage best, and that of a shard a partial one.
  const rank = ({ of, shard }: Unserved): number => (of === "requests" ? 0 : shard ? 1 : 2);
  const late = down
    .sort((one, other) => rank(one) - rank(other))
    .flatMap((lane) => lateness(recovery, lane, evidence) ?? []);
  const proven = late.find(({ outcome }) => outcome !== "masked");
  return proven ? { ...proven, ...took } : (late[0] ?? { outcome: "undecided" });
}

/** The outage that lasts from the line `start`, as `changes` limit it. Earlier requests may have been lost. */
function outageFrom(start: Op, lane: Unserved, evidence: Evidence, changes: Op[] = []): Period {
  const later = lane.waits.filter(({ request }) => request.index > start.index);
  const waits = [{ request: start, endNs: start.time }, ...later];
  const idleNs = evidence.limitNs / (lane.of === "requests" ? 1 : 2);
  const { phases } = evidence.lanes;
  return outagesOf({ ...lane, waits }, { phases, changes }, idleNs)[0] as Period;
}

/** Undefined if the lane missed no limit. If a later fault may be the cause, the limit runs again when the faults have ended. */
function lateness(recovery: Recovery, lane: Unserved, evidence: Evidence): Evaluation | undefined {
  const { start, toNs, calms, hasGroups } = recovery;
  const { ops, lanes, limitNs } = evidence;
  const deadlineNs = start.time + limitNs;
  const isTotal = lane.of === "requests";
  const isOwedUnderFaults = hasGroups || isTotal;
  // If nothing is ever served again, it does not matter which fault is the cause.
  const changes = isTotal && !lane.next && toNs === ops.at(-1)?.time ? [] : lanes.changes;
  // Only a quiet phase lets the limit run past `deadlineNs`, and the system may have recovered in it.
  const dueUntil = (from: Op): number => {
    const endsLimit = ({ f, index, time }: Op): boolean =>
      f === "inject" && index > from.index && (!isOwedUnderFaults || time > deadlineNs);
    return Math.min(toNs, changes.find(endsLimit)?.time ?? Infinity);
  };
  const isLateAt = (ns: number, outage: Period): boolean => {
    const askedAt = (atNs: number) => askedNs(outage, { fromNs: 0, toNs: Math.min(atNs, ns) });
    const hasNewPhase = lanes.phases.some(({ time }) => time > outage.fromNs && time < outage.toNs);
    // An early request may have been lost. That proves an outage only if its client could send nothing else.
    const sentNsMin = isTotal && !hasNewPhase ? 0 : limitNs / 2;
    return outage.waits.some(
      ({ request, endNs }) => askedAt(endNs) > limitNs && askedAt(request.time) >= sentNsMin,
    );
  };
  const isDue = isOwedUnderFaults || (lane.of === "writes" && calms.includes(start));
  if (!isDue || dueUntil(start) < deadlineNs) return undefined;
  if (!isLateAt(toNs, outageFrom(start, lane, evidence))) return undefined;

  for (const from of [start, ...calms]) {
    const outage = outageFrom(from, lane, evidence, changes);
    if (!isLateAt(dueUntil(from), outage)) continue;
    const stalls = new Stalls(ops);
    if (stalls.unseen || !isLateAt(dueUntil(from), stalls.deductFrom(outage)))
      return { outcome: "stalled" };
    const { last, next, text } = isTotal ? silenceAt(ops, from.index) : silenceOf(lane);
    const failed = isTotal ? undefined : outage.waits.findLast(({ hasFailed }) => hasFailed);
    const event = from.f === "judge" ? "a fault ended" : "enough nodes reconnected";
    const anomaly: Anomaly = {
      kind: "stuck",
      since: from.time,
      operation: ((failed ?? outage.waits[1])?.request ?? from).index,
      related: [last, next].flatMap((operation) => operation?.index ?? []),
      expected: `service within ${formatLimit(limitNs / nsPerMs)} after ${event} at ${formatTime(from.time)}`,
      observed: text,
      detail: { kind: "silence" },
    };
    return { outcome: "missed", anomaly };
  }
  return { outcome: "masked" };
}
