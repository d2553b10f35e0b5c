import { formatCount, formatLimit, formatMs, plural } from "../../base/plural.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import type { Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { mergeVerdicts, type Verdict } from "../../contracts/verdict.ts";
import { exchangesIn } from "../../history/exchanges.ts";
import type { Op } from "../../history/history.ts";
import { checkedLines } from "../../history/nemesis-lines.ts";
import { askedNs, outagesOf } from "../../history/outages.ts";
import { pairOperations } from "../../history/pairing.ts";
import { isServed } from "../../history/served.ts";
import { formatTime } from "../../history/unavailability.ts";
import { quorumLossesIn } from "../evidence/excuses.ts";
import { opsOfPhase } from "../evidence/phases.ts";
import { quantilesOf } from "../evidence/quantiles.ts";
import { roundsIn } from "../evidence/replicas/replica-reads.ts";
import { Stalls } from "../evidence/stalls.ts";
import { unservedTimes } from "../evidence/unserved-times.ts";

const nsPerMs = 1_000_000;
/** A request that the end of the history cuts off is an error after this time at the latest. */
const patienceMs = 1000;

/**
 * Checks how well clients were served: latency, error rate, and the longest outage.
 *
 * An operation is served if it was acknowledged, or rejected because of the store's contents (`ErrVersion`, `held`, `empty`,
 * ...). Anything else is an error. For an operation without a response, `p99Below` knows only how long the client waited, and
 * counts it if that was too long. Operations are ignored if they were in flight at a time that a stall excuses,
 * or while no majority was connected (nemesis lines `stall` and `quorum`, as for `recovery`).
 *
 * `invalid`: a bound is violated. `unknown`: an outage was too long but a stall explains it, or no bound is given.
 * `vacuous`: there is too little data, and that data alone does not violate the bound. A p99 or an error rate of 1 % needs 100
 * operations, and `maxOutage` needs a load longer than the bound. It is also `vacuous` if only two outages together would exceed
 * the bound, and no request shows that service returned between them.
 */
export const checker: Checker = {
  name: "service",
  summary: "latency, error rate and the longest outage stay within their limits",
  options: {
    p99BelowMs: {
      type: "number",
      exclusiveMinimum: 0,
      description:
        "The limit for the 99th percentile of latency, such as `200ms`. Set at least one of the three limits. Default: not checked.",
    },
    errorsBelow: {
      type: "string",
      pattern: "^(?!0*(\\.0*)?%)[0-9]{1,2}(\\.[0-9]+)?%$",
      title: "a percentage such as 1% or 0.5%",
      description:
        "The limit for the percentage of operations that are not served, such as `1%`. Default: not checked.",
    },
    goneAtMostMs: {
      type: "number",
      exclusiveMinimum: 0,
      description:
        "The limit for the longest outage, in which clients send requests and none is served. Default: not checked.",
    },
    phase: {
      title: "the name of a phase",
      type: "string",
      description:
        "Applies the limits only to the operations that were invoked in this phase. Default: the whole run.",
    },
  },
  required: [],
  needsLiveness: true,
  needsWholeLoad: true,
  acceptsAnyFormat: true,
  measuresTime: ({ p99BelowMs, goneAtMostMs }) => (p99BelowMs ?? goneAtMostMs) !== undefined,
  check,
};

/** The result of checking one bound. */
type Evaluation = {
  readonly verdict: Verdict;
  readonly text: string;
  readonly anomaly?: Anomaly;
  readonly stats: Readonly<Record<string, number | null>>;
};

function check(ops: readonly Op[], options: CheckOptions): CheckResult {
  pairOperations(ops);
  const { phase } = options;
  // These reads go to every node, also to a standby that no client would use.
  const readers = new Set(roundsIn(ops).flatMap((round) => Object.keys(round.readers).map(Number)));
  const load =
    readers.size === 0 ? ops : ops.filter(({ process }) => !readers.has(Number(process)));
  const invoked = typeof phase === "string" ? opsOfPhase(load, phase) : load;
  const { calls, skipped } = callsIn(invoked ?? [], ops.at(-1)?.time ?? 0);
  const countIn = (lines: readonly Op[]): number =>
    lines.filter(({ type, process }) => type === "invoke" && process !== "nemesis").length;
  const reasons = Object.entries({
    ...skipped,
    "comparing-replicas": countIn(ops) - countIn(load),
    "in-another-phase": countIn(load) - countIn(invoked ?? []),
  });
  const accounting = {
    examined: calls.length,
    skipped: Object.fromEntries(reasons.filter(([, count]) => count > 0)),
  };
  const result: CheckResult =
    invoked === null
      ? { verdict: "vacuous", summary: `phase ${phase} never started`, anomalies: [] }
      : unlessStarved(checkLimits(invoked, calls, options), new Stalls(ops));
  return { ...result, accounting, ...(invoked !== load && { stats: { ...result.stats, phase } }) };
}

function unlessStarved(result: CheckResult, { unseen }: Stalls): CheckResult {
  if (result.verdict !== "invalid" || unseen === undefined) return result;
  const summary = `${result.summary}, but ${unseen}`;
  return { ...result, verdict: "unknown", summary, anomalies: [] };
}

function checkLimits(
  ops: readonly Op[],
  calls: readonly Call[],
  options: CheckOptions,
): CheckResult {
  const { p99BelowMs, errorsBelow, goneAtMostMs } = options;
  const checked = [
    ...(typeof p99BelowMs === "number" ? [checkLatency(calls, p99BelowMs)] : []),
    ...(typeof errorsBelow === "string" ? [checkErrors(calls, errorsBelow)] : []),
    ...(typeof goneAtMostMs === "number" ? [checkOutages(ops, goneAtMostMs)] : []),
  ];
  if (checked.length === 0) {
    const summary = "no limit is set: set p99Below, errorsBelow or maxOutage";
    return { verdict: "unknown", summary, anomalies: [] };
  }
  const verdict = mergeVerdicts(checked.map((one) => one.verdict));
  const decisive = checked.filter((one) => one.verdict === verdict);
  return {
    verdict,
    summary: decisive.map(({ text }) => text).join("; "),
    anomalies: checked.flatMap(({ anomaly }) => anomaly ?? []),
    stats: Object.assign({ operations: calls.length }, ...checked.map(({ stats }) => stats)),
  };
}

type Call = { readonly ms: number; readonly isServed: boolean };

/** The operations for which the system is responsible, and the number of the others. The history ends at `endNs`. */
function callsIn(ops: readonly Op[], endNs: number) {
  const coming = [...new Stalls(ops).excused, ...quorumLossesIn(ops)].sort(
    (a, b) => a.fromNs - b.fromNs,
  );
  const invokedNs = new Map<Op["process"], number>();
  const calls: Call[] = [];
  const skipped = { "during-a-stall-or-without-a-majority": 0, "still-in-flight": 0 };
  let next = 0;
  /** The latest end among the periods that have begun. */
  let excusedNs = -Infinity;
  function add(fromNs: number, toNs: number, isServed: boolean): void {
    for (; (coming[next]?.fromNs ?? Infinity) <= toNs; next++) {
      excusedNs = Math.max(excusedNs, coming[next]?.toNs ?? 0);
    }
    if (fromNs <= excusedNs) skipped["during-a-stall-or-without-a-majority"]++;
    else calls.push({ ms: (toNs - fromNs) / nsPerMs, isServed });
  }
  for (const op of ops) {
    if (op.process === "nemesis") continue;
    if (op.type === "invoke") {
      invokedNs.set(op.process, op.time);
      continue;
    }
    if (!op.command) add(invokedNs.get(op.process) ?? op.time, op.time, isServed(op));
    invokedNs.delete(op.process);
  }
  const slowestMs = calls.reduce((most, call) => Math.max(most, call.isServed ? call.ms : 0), 0);
  for (const fromNs of invokedNs.values()) {
    if (endNs - fromNs < Math.min(slowestMs, patienceMs) * nsPerMs) skipped["still-in-flight"]++;
    else add(fromNs, endNs, false);
  }
  return { calls, skipped };
}

function checkLatency(calls: readonly Call[], belowMs: number): Evaluation {
  if (calls.length > 0 && calls.every(({ ms }) => ms === 0)) {
    const text = "the history has no times, so it cannot test a latency limit";
    return { verdict: "vacuous", text, stats: { p99Ms: null } };
  }
  const known = calls.filter((call) => call.isServed || call.ms >= belowMs);
  const slow = known.filter(({ ms }) => ms >= belowMs).length;
  const p99 = quantilesOf(known.map(({ ms }) => ms))?.p99 ?? null;
  const enough = 100;
  const isBroken = slow > Math.floor(Math.max(known.length, enough) / 100);
  const verdict = isBroken ? "invalid" : known.length < enough ? "vacuous" : "valid";
  const counted = `${formatCount(slow)} of ${plural(known.length, "operation")} reached the limit`;
  const latency = `p99 latency ${formatMs(p99 ?? 0)} (limit ${formatLimit(belowMs)})`;
  const texts = {
    invalid: `${latency}: ${counted}`,
    vacuous: `only ${plural(known.length, "operation")} completed; a p99 needs ${enough}`,
    valid: latency,
  };
  return { verdict, text: texts[verdict], stats: { p99Ms: p99 } };
}

function checkErrors(calls: readonly Call[], below: string): Evaluation {
  const percentBelow = Number.parseFloat(below);
  const errors = calls.filter((call) => !call.isServed).length;
  const enough = Math.ceil(100 / percentBelow);
  const isBroken = errors * 100 >= percentBelow * Math.max(calls.length, enough);
  const verdict = isBroken ? "invalid" : calls.length < enough ? "vacuous" : "valid";
  const percent = calls.length === 0 ? 0 : (100 * errors) / calls.length;
  const counted = `${formatCount(errors)} of ${plural(calls.length, "operation")} not served (${percent.toFixed(2)}%, limit ${below})`;
  const tooFew = `only ${plural(calls.length, "operation")} completed; an error limit of ${below} needs ${formatCount(enough)}`;
  return {
    verdict,
    text: verdict === "vacuous" ? tooFew : counted,
    stats: { errors, errorPercent: percent },
  };
}

function checkOutages(ops: readonly Op[], atMostMs: number): Evaluation {
  const stalls = new Stalls(ops);
  const times = longestFirst(ops);
  const tooLong = times.filter((time) => time.askedNs > atMostMs * nsPerMs);
  const blamed = tooLong.find((time) => askedNs(stalls.deductFrom(time)) > atMostMs * nsPerMs);
  const worst = blamed ?? times[0];
  const goneMs = (worst?.askedNs ?? 0) / nsPerMs;
  const stats = { goneMs };
  const under = worst && goneMs < (worst.toNs - worst.fromNs) / nsPerMs ? " under load" : "";
  const limit = formatLimit(atMostMs);
  const text =
    worst === undefined
      ? "no outage"
      : `no client was served from ${formatTime(worst.fromNs)} to ${formatTime(worst.toNs)} (${formatMs(goneMs)}${under})`;
  if (blamed !== undefined) {
    const anomaly: Anomaly = {
      kind: "stuck",
      since: blamed.fromNs,
      time: blamed.toNs,
      related: [],
      expected: `no outage longer than ${limit}`,
      observed: text,
      detail: { kind: "late" },
    };
    return { verdict: "invalid", text: `${text}; the limit is ${limit}`, anomaly, stats };
  }
  if (tooLong.length > 0) {
    return { verdict: "unknown", text: `${text}, but the host had stalled`, stats };
  }
  const [joined] = longestFirst(ops.filter(({ f }) => f !== "inject" && f !== "healed"));
  if (joined !== undefined && joined.askedNs > atMostMs * nsPerMs) {
    const unclear = `no client was served from ${formatTime(joined.fromNs)} to ${formatTime(joined.toNs)}, but service may have returned while no client asked, before another fault`;
    return { verdict: "vacuous", text: unclear, stats };
  }
  const spanMs = longestPossibleMs(ops);
  if (spanMs <= atMostMs) {
    const short = `the load lasted only ${formatMs(spanMs)}, too short to test an outage limit of ${limit}`;
    return { verdict: "vacuous", text: short, stats };
  }
  return { verdict: "valid", text: `longest outage ${formatMs(goneMs)} (limit ${limit})`, stats };
}

function longestFirst(ops: readonly Op[]) {
  const unserved = unservedTimes();
  for (const op of ops) unserved.push(op);
  return unserved.end().toSorted((a, b) => b.askedNs - a.askedNs);
}

/** The outage that the load would have shown if no request had been served. */
function longestPossibleMs(ops: readonly Op[]): number {
  const waits = exchangesIn(ops).map(
    ({ call, end }) => ({ request: call, endNs: (end ?? call).time, hasFailed: true }) as const,
  );
  const phases = checkedLines.named(ops, "phase");
  const [whole] = outagesOf({ waits, last: undefined }, { phases, changes: [] });
  return whole === undefined ? 0 : askedNs(whole) / nsPerMs;
}
