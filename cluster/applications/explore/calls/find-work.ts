// Finds the background work in a long observation of a write, and the call with which a worker starts it. A gate at that call makes
// the worker an actor (`pause-workers.ts`).
import type { Routine } from "../../../../nemesis/actor/interpreter.ts";
import type { SeenCall } from "../../../interfaces/named-calls.ts";
import { changesData, mayUseWritesOf } from "../plan/conflicts.ts";
import { type CallWatch, keyOf, type LateCall } from "./call-watch.ts";
import type { Work } from "./pause-workers.ts";
import type { Background } from "./profile.ts";
import { waitsMs } from "./waits.ts";

const gapMinMs = 40;

/** The calls of the background that may use what these calls write. */
export function leadsOf(own: readonly SeenCall[], watch: CallWatch): SeenCall[] {
  return [...watch.background.values()].filter(
    (call) => call.kind !== "boundary" && mayUseWritesOf(call, own),
  );
}

/** Waits only briefly, unless work is expected, or the calls before the response hint at some. */
export function waitForWork(
  early: readonly SeenCall[],
  marks: readonly string[],
  watch: CallWatch,
  isExpected: boolean,
): Routine<LateCall[]> {
  const calls = early.filter((call) => mayBeWork(call, watch));
  const hasStarted = calls.some((call) => watch.looksForWork(call));
  const leads = hasStarted ? [] : leadsOf(calls, watch);
  return watch.follow({
    isWork: (call) => mayBeWork(call, watch) && !watch.isIdle(call, marks),
    firstMs: hasStarted || leads[0] || isExpected ? waitsMs.quiet : waitsMs.soon,
    gapMs: waitsMs.quiet,
    polls: leads.filter((one) => watch.looksForWork(one) && !watch.isLongPoll(one)),
  });
}

/** A worker may have started before the response. */
export function backgroundIn(observed: readonly LateCall[], watch: CallWatch): Background {
  const calls = observed.filter((call) => mayBeWork(call, watch));
  const isOwn = (call: LateCall) => call.lateMs === 0 && !watch.looksForWork(call);
  const own = calls.filter(isOwn);
  const start = calls.findIndex((call) => !isOwn(call));
  const later = start < 0 ? [] : calls.slice(start);
  const writesLate = later.some(changesData);
  const work = writesLate ? workIn(later, own, watch) : undefined;
  return { own, leads: leadsOf(own, watch).length, writesLate, work };
}

function mayBeWork(call: SeenCall, watch: CallWatch): boolean {
  return call.kind !== "boundary" && !watch.isPoll(call);
}

function workIn(
  calls: readonly LateCall[],
  own: readonly SeenCall[],
  watch: CallWatch,
): Work | undefined {
  const first =
    calls.find((call) => watch.looksForWork(call)) ??
    calls.find((call) => !own.some((one) => keyOf(one) === keyOf(call)));
  if (!first || !watch.access.mayFail(first)) return undefined;
  const { caller, callee, name } = first;
  const start = watch.isLongPoll(first) ? "queue" : watch.looksForWork(first) ? "poll" : "request";
  // A blocking pop is already waiting at the queue, so only its response can be held.
  const how =
    start === "queue"
      ? ({ fault: "hold-after", skipsEmpty: true } as const)
      : ({ fault: "hold-before" } as const);
  const gaps = calls.slice(1).map(({ lateMs }, at) => lateMs - (calls[at]?.lateMs ?? 0));
  return {
    start,
    gate: { caller, callee, name, occurrence: 1, isGate: true, ...how },
    mayHoldReads: start === "request" && first.kind === "read",
    spanMs: calls.at(-1)?.lateMs ?? 0,
    gapMs: gapMinMs + 2 * Math.max(0, ...gaps),
  };
}
