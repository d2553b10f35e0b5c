import { formatLimit, formatMs, plural, times } from "../../base/plural.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import type { Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import type { Op } from "../../history/history.ts";
import { pairOperations } from "../../history/pairing.ts";
import { isServed } from "../../history/served.ts";
import { formatTime, silenceAt } from "../../history/unavailability.ts";
import { majorityIn, stallsIn } from "../evidence/excuses.ts";

const nsPerMs = 1_000_000;

/** Ops `from` (included) to `to` (excluded): a connected majority came back and stayed. */
type Stretch = {
  readonly from: number;
  readonly to: number;
  readonly startNs: number;
  /** When the majority was lost again, or the history ended. */
  readonly endNs: number;
};

type Outcome = "met" | "missed" | "stalled" | "undecided";

/**
 * Checks that the system responds again within a bound after a connected majority returns.
 *
 * Uses two nemesis lines. `quorum` with `{"majority": boolean}` reports whether there is a majority (initially true). `stall`
 * with `{"ms": n}` ends a period in which the machine stalled or had no CPU for a node. A bound that was missed while the
 * machine stalled for more than 500 ms gives `unknown`. A period with a majority is ignored if it ended before the bound or if
 * no client sent a request during it.
 */
export const checker: Checker = {
  name: "recovery",
  summary: "the system serves requests within a time limit after a majority reconnects",
  options: {
    withinMs: {
      type: "number",
      exclusiveMinimum: 0,
      default: 10_000,
      description:
        "The time limit from the return of a connected majority until the first acknowledged operation. Default: `10s`, or `timeouts.recovery` of the system file.",
    },
  },
  required: [],
  needsLiveness: true,
  onlyCounts: true,
  check,
};

function check(ops: readonly Op[], options: CheckOptions): CheckResult {
  pairOperations(ops);
  const withinMs = typeof options["withinMs"] === "number" ? options["withinMs"] : 10_000;
  const checked = findStretches(ops).map((stretch) => evaluate(ops, stretch, withinMs));
  const count = (outcome: Outcome): number =>
    checked.filter((stretch) => stretch.outcome === outcome).length;
  const recoveriesMs = checked.flatMap(({ tookMs }) => tookMs ?? []);
  const slowestMs = recoveriesMs.reduce((top, ms) => (ms > withinMs ? top : Math.max(top, ms)), 0);

  const [met, missed] = [count("met"), count("missed")];
  const [stalled, undecided] = [count("stalled"), count("undecided")];
  const verdict = missed > 0 ? "invalid" : stalled > 0 ? "unknown" : "valid";
  const recoveries = plural(checked.length, "recovery", "recoveries");
  const limit = formatLimit(withinMs);
  const summaries = {
    invalid: `${missed} of ${recoveries} took longer than ${limit}`,
    unknown: `${stalled} of ${recoveries} took longer than ${limit}, but the host had stalled`,
    valid:
      met === 0
        ? whyVacuous(ops, checked.length)
        : `${plural(met, "recovery", "recoveries")}, slowest ${formatMs(slowestMs)} (limit ${limit})`,
  };
  return {
    verdict,
    summary: summaries[verdict],
    anomalies: checked.flatMap(({ anomaly }) => anomaly ?? []),
    stats: { withinMs, met, missed, stalled, undecided, recoveriesMs },
  };
}

/** Explains why no recovery was seen. Faults that leave a majority need no recovery. */
function whyVacuous(ops: readonly Op[], returns: number): string {
  if (returns > 0) {
    return `not measured: a majority reconnected ${times(returns)}, but too briefly`;
  }
  const wasLost = ops.some((op) => majorityIn(op) === false);
  return wasLost
    ? "not measured: no majority reconnected"
    : "not needed: a majority was always connected";
}

function findStretches(ops: readonly Op[]): Stretch[] {
  const stretches: Stretch[] = [];
  let hasMajority = true;
  let start: Op | null = null;
  for (const op of ops) {
    const majority = majorityIn(op);
    if (majority === null || majority === hasMajority) continue;
    hasMajority = majority;
    if (majority) start = op;
    else if (start !== null) {
      stretches.push({ from: start.index, to: op.index, startNs: start.time, endNs: op.time });
      start = null;
    }
  }
  const last = ops.at(-1);
  if (start !== null && last !== undefined) {
    stretches.push({ from: start.index, to: ops.length, startNs: start.time, endNs: last.time });
  }
  return stretches;
}

type Evaluation = {
  readonly outcome: Outcome;
  readonly tookMs: number | null;
  readonly anomaly?: Anomaly;
};

function evaluate(ops: readonly Op[], stretch: Stretch, withinMs: number): Evaluation {
  const { startNs, endNs } = stretch;
  const first = findOfClients(ops, stretch, isServed);
  const tookMs = first === undefined ? null : (first.time - startNs) / nsPerMs;
  if (tookMs !== null && tookMs <= withinMs) return { outcome: "met", tookMs };

  const deadlineNs = startNs + withinMs * nsPerMs;
  const request = findOfClients(
    ops,
    stretch,
    ({ type, time }) => type === "invoke" && time <= deadlineNs,
  );
  if (endNs < deadlineNs || request === undefined) return { outcome: "undecided", tookMs };
  if (hasStalled(ops, startNs, deadlineNs)) return { outcome: "stalled", tookMs };
  const { last, next, text } = silenceAt(ops, stretch.from);
  const anomaly: Anomaly = {
    kind: "stuck",
    since: startNs,
    operation: request.index,
    related: [last, next].flatMap((operation) => operation?.index ?? []),
    expected: `an acknowledged operation within ${formatLimit(withinMs)} after a majority reconnected at ${formatTime(startNs)}`,
    observed: text,
    detail: { kind: "silence" },
  };
  return { outcome: "missed", tookMs, anomaly };
}

function findOfClients(
  ops: readonly Op[],
  { from, to }: Stretch,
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
