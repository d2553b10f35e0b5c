import type { Anomaly, Op } from "porcupine-ts";
import { exchangesIn, isReadOnly, isServed } from "porcupine-ts/internal";
import { groupBy } from "../../../../reports/group-by.ts";
import type { CheckerResult } from "../../../../reports/result.ts";

// Finds the client operations behind a failed check of an application. `attribute.ts` matches them with faults to choose a
// suspect.

export type Period = { readonly from: number; readonly to: number };

/** What the attribution needs of an operation. `values` are the unique values in its request, and in the earlier results of its journey. */
export type Call = Period & {
  readonly op: Op;
  /** How long its background work may last after the response. */
  readonly workNs?: number;
  readonly isServed: boolean;
  readonly node: string | undefined;
  readonly values: readonly string[];
};

/** The calls that one failure may stem from, such as a booking and its cancellation, in time order. */
export type Failure = readonly [Call, ...Call[]];

/** `v42`, but no part of `v421`, `ipv4`, `v20.1` or `/api/v1/`. */
export const uniqueValue: RegExp = /(?<![a-zA-Z\d])(?!(?<=\/)v[1-3]\/)v\d+(?![a-zA-Z\d]|\.\d)/g;

/** Failures with fewer successful calls than this between them are one streak. One of several replicas may still work. */
const streakGap = 12;
const streakMin = 10;

export function callsIn(ops: readonly Op[]): Call[] {
  return exchangesIn(ops).map(({ call, end }) => ({
    op: call,
    from: call.time,
    to: (end ?? call).time,
    isServed: end !== null && isServed(end),
    node: end?.node,
    values: JSON.stringify([call.value, call.journey?.results]).match(uniqueValue) ?? [],
  }));
}

/** The calls that a check lists, or else those whose unique values it quotes. */
export function failuresIn(
  { anomalies, stats }: Pick<CheckerResult, "anomalies" | "stats">,
  calls: readonly Call[],
): Failure[] {
  const named = anomalies.flatMap(({ operation, related }) => [operation, ...related]);
  // A check keeps only its first anomalies.
  const indexes = new Set([stats?.["failedCalls"] ?? named].flat());
  // An idempotent call is sent again, and the fault may have hit an earlier attempt.
  const attempts = groupBy(calls, ({ op, values }) => (values[0] ? `${op.f} ${values}` : op));
  const listed = attempts.filter((all) => all.some(({ op }) => indexes.has(op.index))).flat();
  const quoted = new Set(anomalies.flatMap(({ observed }) => observed?.match(uniqueValue) ?? []));
  const found =
    listed.length > 0 ? listed : calls.filter(({ values }) => values.some((v) => quoted.has(v)));
  // A read only reveals the damage, possibly much later.
  const writes = found.filter(({ op }) => !isReadOnly(op));
  return groupBy(writes.length > 0 ? writes : found, objectOf);
}

/** Whether `failuresIn` sees only the examples of a check that found more. */
export function isSample({ anomalies, stats }: CheckerResult): boolean {
  const found = anomalies.reduce((sum, { count = 0 }) => sum + count, 0);
  return stats?.["failedCalls"] === undefined && found > anomalies.length;
}

/** The call that a report of this anomaly is about: its own write, or else that of the first value that it quotes. */
export function callOf(anomaly: Anomaly, calls: readonly Call[]): Call | undefined {
  const named = failuresIn({ anomalies: [anomaly] }, calls).flat();
  const quoted = anomaly.observed?.match(uniqueValue) ?? [];
  return (
    named.find(({ op }) => op.index === anomaly.operation) ??
    quoted.flatMap((value) => named.find(({ values }) => values.includes(value)) ?? [])[0] ??
    named[0]
  );
}

/** Equal for the calls that have the same unique values. */
export function objectOf(call: Call): string | Op {
  return call.values.join() || call.op;
}

/** The longest series of unserved calls of one operation around `sinceNs`. Other operations may not need the broken service. */
export function outageAt(sinceNs: number, calls: readonly Call[]): Failure[] {
  const series = groupBy(calls, ({ op }) => op.f).map((all) => {
    const rest = all.slice(all.findLastIndex((call) => call.isServed && call.from <= sinceNs) + 1);
    const end = rest.findIndex((call) => call.isServed);
    return end < 0 ? rest : rest.slice(0, end);
  });
  return (series.sort((a, b) => b.length - a.length)[0] ?? []).map((call) => [call]);
}

/** The streak of failures that lasts until the end of the load, if most failures are in it. Otherwise empty. */
export function finalStreak(
  { stats }: Pick<CheckerResult, "stats">,
  failures: readonly Failure[],
  calls: readonly Call[],
): Failure[] {
  const undecided = new Set([stats?.["undecidedCalls"]].flat());
  const succeeded = ({ isServed, op }: Call) => isServed && !undecided.has(op.index);
  const failed = new Set(failures.flat());
  const [commonest] = groupBy([...failed], ({ op }) => op.f).sort((a, b) => b.length - a.length);
  let [sinceNs, gap] = [Number.POSITIVE_INFINITY, 0];
  for (const call of calls.toReversed()) {
    if (failed.has(call)) [sinceNs, gap] = [call.from, 0];
    else if (succeeded(call) && call.op.f === commonest?.[0].op.f) gap += 1;
    if (gap === streakGap) break;
  }
  const streak = failures.filter(([first]) => first.from >= sinceNs);
  return streak.length >= Math.max(streakMin, failures.length / 2) ? streak : [];
}
