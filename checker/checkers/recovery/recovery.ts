import { formatLimit, formatMs, plural, times } from "../../base/plural.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import type { Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import type { Op } from "../../history/history.ts";
import { type Outage, Outages } from "../../history/outages.ts";
import { pairOperations } from "../../history/pairing.ts";
import { isServed } from "../../history/served.ts";
import { formatTime, silenceAt, silenceOf } from "../../history/unavailability.ts";
import { majorityIn, stallsIn } from "../evidence/excuses.ts";
import { LoadClock } from "../evidence/load-clock.ts";
import { afterLaterFaults, findStretches, type OwedStretch } from "../evidence/owed-stretches.ts";

const nsPerMs = 1_000_000;

/** `masked`: the limit was exceeded, but a later fault may be the cause. */
type Outcome = "met" | "missed" | "stalled" | "masked" | "undecided";
type IsReadOnly = (op: Op) => boolean;

/**
 * Checks that the system serves requests again within a bound after its quorums return.
 *
 * The nemesis line `quorum` with `{"majority": boolean}` reports whether there are quorums (initially true). `stall`
 * with `{"ms": n}` ends a period in which the machine stalled or had no CPU for a node. A bound that was missed while the
 * machine stalled for more than 500 ms gives `unknown`. A period with quorums is ignored if it ended before the bound or if
 * no client sent a request during it. Phases without requests do not count towards the bound. If one may have hidden a timely
 * recovery before another fault, a missed bound gives `vacuous`.
 *
 * If `inject` lines list `groups`, each shard owes reads and writes, and the bound also applies whenever the last fault ends.
 * Otherwise the majority is only an assumption, so the system owes some response under faults, and writes without faults.
 */
export const createChecker = (isReadOnly: IsReadOnly): Checker => ({
  name: "recovery",
  summary: "the system serves requests within a time limit after enough nodes reconnect",
  options: {
    withinMs: {
      type: "number",
      exclusiveMinimum: 0,
      default: 10_000,
      description:
        "The time limit until the system serves requests again, after a majority of the nodes, or what it `needs`, is back. Default: `10s`, or `timeouts.recovery` of the system file.",
    },
  },
  required: [],
  advice: "Send requests for the length of the limit before the next fault starts",
  needsLiveness: true,
  onlyCounts: true,
  check: (ops, options) => check(ops, options, isReadOnly),
});

function check(ops: readonly Op[], options: CheckOptions, isReadOnly: IsReadOnly): CheckResult {
  pairOperations(ops);
  const withinMs = typeof options["withinMs"] === "number" ? options["withinMs"] : 10_000;
  const clock = new LoadClock(ops);
  const load = clock.retime(ops);
  const stretches = findStretches(load);
  const outages = stretches.length === 0 ? [] : new Outages(isReadOnly, withinMs / 2).read(load);
  const evidence = { clock, outages, stretches };
  const checked = stretches.map((stretch) => evaluate(ops, stretch, withinMs, evidence));
  const count = (outcome: Outcome): number =>
    checked.filter((stretch) => stretch.outcome === outcome).length;
  const recoveriesMs = checked.flatMap(({ tookMs }) => tookMs ?? []);
  const slowestMs = recoveriesMs.reduce((top, ms) => (ms > withinMs ? top : Math.max(top, ms)), 0);

  const [met, missed] = [count("met"), count("missed")];
  const [stalled, masked] = [count("stalled"), count("masked")];
  const undecided = count("undecided") + masked;
  const verdict =
    missed > 0 ? "invalid" : stalled > 0 ? "unknown" : masked > 0 ? "vacuous" : "valid";
  const recoveries = plural(checked.length, "recovery", "recoveries");
  const limit = formatLimit(withinMs);
  const timeAt = (index: number): number => (ops[index] ?? ops.at(-1))?.time ?? 0;
  const untested = stretches
    .filter((_, at) => checked[at]?.outcome === "undecided")
    .filter(({ from, to }) => timeAt(to) - timeAt(from) >= withinMs * nsPerMs).length;
  const rest = untested === 0 ? "" : `; ${untested} not measured`;
  const summaries = {
    invalid: `${missed} of ${recoveries} took longer than ${limit}`,
    unknown: `${stalled} of ${recoveries} took longer than ${limit}, but the host had stalled`,
    vacuous: `${masked} of ${recoveries} took longer than ${limit}, or ended unseen in a phase without requests before another fault`,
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

type Evaluation = {
  readonly outcome: Outcome;
  readonly tookMs: number | null;
  readonly anomaly?: Anomaly;
};

type Evidence = {
  readonly clock: LoadClock;
  readonly outages: readonly Outage[];
  readonly stretches: readonly OwedStretch[];
};

/** If a quiet phase may have hidden a timely recovery, a late one is an anomaly only if it also misses a second limit. */
function evaluate(
  ops: readonly Op[],
  stretch: OwedStretch,
  withinMs: number,
  evidence: Evidence,
): Evaluation {
  const first = measure(ops, stretch, withinMs, evidence);
  const staysDown = first.tookMs === null && stretch.to === ops.length;
  if (!isLate(first) || staysDown) return first;
  const rest = afterLaterFaults(ops, stretch, withinMs * nsPerMs, evidence.clock);
  if (rest === stretch) return first;
  const masked: Evaluation = { outcome: "masked", tookMs: null };
  if (rest === undefined) return masked;

  const skippedNs = (ops[rest.from]?.time ?? 0) - (ops[stretch.from]?.time ?? 0);
  const hadReturned = first.tookMs !== null && first.tookMs * nsPerMs <= skippedNs;
  const isCovered = evidence.stretches.some(({ from }) => from === rest.from);
  if (hadReturned || isCovered) return masked;
  const second = measure(ops, rest, withinMs, evidence);
  return isLate(second) ? second : masked;
}

function isLate({ outcome }: Evaluation): boolean {
  return outcome === "missed" || outcome === "stalled";
}

function measure(
  ops: readonly Op[],
  stretch: OwedStretch,
  withinMs: number,
  { clock, outages }: Evidence,
): Evaluation {
  const { startNs, endNs } = stretch;
  const since = ops[stretch.from]?.time ?? 0;
  const deadlineNs = startNs + withinMs * nsPerMs;
  const halfwayNs = (startNs + deadlineNs) / 2;
  // A kind of request that never worked has nothing to recover from, and neither has a shard that was idle until later.
  const lasting = outages.filter(
    ({ last, failed, fromNs, toNs }) =>
      last !== undefined &&
      last.endNs <= startNs &&
      toNs > startNs &&
      fromNs <= (failed ? halfwayNs : startNs),
  );
  const firstNs = clock.at(findOfClients(ops, stretch, isServed)?.time ?? Infinity);
  const servedNs = Math.max(firstNs, ...lasting.map(({ next, toNs }) => (next ? toNs : Infinity)));
  const tookMs = servedNs > endNs ? null : (clock.runTimeOf(servedNs) - since) / nsPerMs;
  if (tookMs !== null && tookMs <= withinMs) return { outcome: "met", tookMs };
  // Service may have returned at any time while the clock was stopped.
  if (tookMs !== null && servedNs <= deadlineNs) return { outcome: "undecided", tookMs: null };

  const failing = lasting.filter(
    ({ failed }) => failed && failed.request.time >= halfwayNs && failed.endNs >= deadlineNs,
  );
  const writes = failing.find(({ of }) => of === "writes");
  const nextFaultNs = ops[stretch.healthyTo]?.time ?? Infinity;
  const owesWrites = clock.at(nextFaultNs) >= deadlineNs;
  const overdue = stretch.hasGroups ? failing[0] : owesWrites ? writes : undefined;
  const isSilent = firstNs > deadlineNs;
  const request = isSilent
    ? findOfClients(
        ops,
        stretch,
        ({ type, time }) => type === "invoke" && clock.at(time) <= deadlineNs,
      )
    : overdue?.failed?.request;
  if (endNs < deadlineNs) return { outcome: "undecided", tookMs };
  // Without the quiet phase, writes would have been due before the next fault.
  if (writes && !isSilent && !overdue && nextFaultNs >= since + withinMs * nsPerMs)
    return { outcome: "masked", tookMs: null };
  if (request === undefined) return { outcome: "undecided", tookMs };
  if (hasStalled(ops, since, clock.runTimeOf(deadlineNs))) return { outcome: "stalled", tookMs };
  const { last, next, text } =
    overdue && !isSilent
      ? silenceOf(overdue, (ns) => clock.runTimeOf(ns))
      : silenceAt(ops, stretch.from);
  const event = ops[stretch.from]?.f === "judge" ? "a fault ended" : "enough nodes reconnected";
  const anomaly: Anomaly = {
    kind: "stuck",
    since,
    operation: request.index,
    related: [last, next].flatMap((operation) => operation?.index ?? []),
    expected: `service within ${formatLimit(withinMs)} after ${event} at ${formatTime(since)}`,
    observed: text,
    detail: { kind: "silence" },
  };
  return { outcome: "missed", tookMs, anomaly };
}

function findOfClients(
  ops: readonly Op[],
  { from, to }: OwedStretch,
  isWanted: (op: Op) => boolean,
): Op | undefined {
  for (let at = from; at < to; at++) {
    const op = ops[at] as Op;
    if (op.process !== "nemesis" && isWanted(op)) return op;
  }
  return undefined;
}

function hasStalled(ops: readonly Op[], fromNs: number, toNs: number): boolean {
  return stallsIn(ops).some((stall) => stall.toNs >= fromNs && stall.fromNs <= toNs);
}
