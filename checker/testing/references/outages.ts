/**
 * The manual's definition of an outage, by brute force. It classifies each interval between two neighbouring lines on its own,
 * and shares no code with the checker. No two lines of its histories have the same time.
 */
import type { Op } from "../../history/history.ts";
import type { Random } from "../random.ts";
import { type Call, callsOf } from "./calls.ts";

/** Without `f`, the lane of all requests. */
type Lane = { readonly f?: string; readonly shard?: string | undefined };

/** `isOwed`: service is owed, and a request has waited since then. `isFresh`: that request was also sent since then. */
type Step = { fromMs: number; toMs: number; isQuiet: boolean; isOwed: boolean; isFresh: boolean };

const isServed = ({ type, error }: Call): boolean => type === "ok" || error === "ErrVersion";
const msOf = ({ time }: Op): number => time / 1e6;

/** Each outage as its steps. The key of a request is also its shard. */
export function referenceOutages(ops: readonly Op[], lane: Lane, idleMs: number): Step[][] {
  const inShard = callsOf(ops)
    .map((call) => {
      const end = ops.find(({ process, index }) => process === call.process && index > call.start);
      return { ...call, endMs: end ? msOf(end) : Infinity };
    })
    .filter(({ key }) => (lane.shard ?? key) === key);
  const own = inShard.filter(({ f }) => (lane.f ?? f) === f);
  const ofKind = inShard.filter(({ f }) => (f === "read") === (lane.f === "read"));
  const servedMs = [...own.filter(isServed), ...ofKind.filter(({ type }) => type === "ok")].map(
    ({ endMs }) => endMs,
  );
  const timesOf = (...names: string[]) => ops.filter(({ f }) => names.includes(f)).map(msOf);
  const before = (times: number[], ms: number) => Math.max(...times.filter((one) => one <= ms));
  const after = (times: number[], ms: number) => Math.min(...times.filter((one) => one >= ms));
  const intervals = ops.slice(1).map((op, at) => [msOf(ops[at] as Op), msOf(op)] as const);
  const isWaiting = (from: number, to: number) =>
    own.some(({ startMs, endMs }) => startMs <= from && endMs >= to);
  const isQuiet = (from: number, to: number): boolean => {
    const [start, end] = [before(timesOf("phase"), from), after(timesOf("phase"), to)];
    const hasRequest = own.some(
      ({ startMs, endMs }) => startMs > start && startMs < end && endMs > before(servedMs, from),
    );
    return Number.isFinite(end - start) && !hasRequest && !isWaiting(from, to);
  };

  function isBridged(from: number, to: number): boolean {
    const ends = own.map(({ endMs }) => endMs);
    const [gapFrom, next] = [before(ends, from), own.find(({ startMs }) => startMs >= to)];
    const nextServedMs = after(servedMs, to);
    if (!next || gapFrom <= before(servedMs, from) || next.startMs > nextServedMs) return false;
    const quietMs = intervals
      .filter(([a, b]) => a >= gapFrom && b <= next.startMs && isQuiet(a, b))
      .reduce((sum, [a, b]) => sum + b - a, 0);
    const gapMs = next.startMs - gapFrom - quietMs;
    const untilMs = Math.min(next.endMs, nextServedMs);
    const waitedMs = untilMs - next.startMs;
    const hasChanged = after(timesOf("inject", "healed"), gapFrom) <= untilMs;
    if (hasChanged && (quietMs > 100 || gapMs > 1000)) return false;
    const hasFailed = next.endMs < nextServedMs;
    return hasFailed ? gapMs <= idleMs + 2 * waitedMs : waitedMs > Math.max(gapMs, 100);
  }

  const outages: Step[][] = [[]];
  for (const [fromMs, toMs] of intervals) {
    const quorum = ops.findLast((op) => op.f === "quorum" && msOf(op) <= fromMs);
    const owedMs =
      quorum === undefined ? 0 : Object(quorum.value).majority ? msOf(quorum) : Infinity;
    const isAsked = isWaiting(fromMs, toMs) || isBridged(fromMs, toMs);
    const sinceMs = outages.at(-1)?.[0]?.fromMs ?? fromMs;
    const waited = own.filter(({ startMs, endMs }) => startMs <= fromMs && endMs > sinceMs);
    const isOwed = waited.some(({ endMs }) => endMs > owedMs);
    const isFresh = waited.some(({ startMs }) => startMs > owedMs);
    if (isAsked)
      outages.at(-1)?.push({ fromMs, toMs, isQuiet: isQuiet(fromMs, toMs), isOwed, isFresh });
    if (!isAsked || servedMs.includes(toMs)) outages.push([]);
  }
  return outages.filter(({ length }) => length > 0);
}

/** The length of the longest series of steps that count. */
export function longestMs(steps: readonly Step[], counts: (step: Step) => boolean): number {
  let [longest, ms] = [0, 0];
  for (const step of steps) {
    ms = counts(step) ? ms + (step.isQuiet ? 0 : step.toMs - step.fromMs) : 0;
    longest = Math.max(longest, ms);
  }
  return longest;
}

/** Requests to two shards, between phases, faults and losses of the quorum. */
export function randomHistory(random: Random): Op[] {
  const ops: Op[] = [];
  const open: Op[] = [];
  const [servedShare, nemesisShare] = [random.pick([0.05, 0.2, 0.5]), random.pick([0.1, 0.4])];
  let [majority, isFaulty] = [true, false];
  const add = (line: Omit<Op, "index" | "time">): Op => {
    const time = (ops.at(-1)?.time ?? 0) + random.pick([30, 30, 90, 400, 1200, 3000]) * 1e6;
    ops.push({ ...line, index: ops.length, time });
    return ops.at(-1) as Op;
  };
  const note = (f: string, value: object) => add({ process: "nemesis", type: "info", f, value });
  while (ops.length < 36 || open.length > 0) {
    if (random.chance(nemesisShare)) {
      const f = random.pick(["phase", "phase", "fault", "quorum"]);
      if (f === "quorum") majority = !majority;
      if (f === "fault") isFaulty = !isFaulty;
      note(f === "fault" ? (isFaulty ? "inject" : "healed") : f, { id: "kill-1", majority });
    } else if (ops.length < 36 && random.chance(open.length === 0 ? 1 : 0.25)) {
      const [f, key] = [random.pick(["read", "write", "write", "cas"]), random.pick(["a", "b"])];
      open.push(add({ process: ops.length, type: "invoke", f, key }));
    } else {
      const [{ process, f, key = "" }] = open.splice(random.below(open.length), 1) as [Op];
      const outcome = random.chance(servedShare)
        ? random.pick([{ type: "ok" }, { type: "fail", error: "ErrVersion" }] as const)
        : ({ type: random.pick(["fail", "info"] as const), error: "timeout" } as const);
      add({ process, f, key, shard: key, ...outcome });
    }
  }
  return ops;
}
