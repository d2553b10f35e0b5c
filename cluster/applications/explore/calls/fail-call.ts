// Runs one trial of a sweep: it arms the proxy with a fault for one call (an aim), sends the operation, and keeps the calls
// around the one that was hit. Marks are the numbers in the trial's unique values. A trial without a `trace` missed its call.
import type { FaultMethod, TracedCall } from "porcupine-ts/internal";
import { inParallel, type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import { edgeName } from "../../../interfaces/calls.ts";
import type { Aim, SeenCall } from "../../../interfaces/named-calls.ts";
import type { Clock } from "../../../interfaces/node-env.ts";
import type { Conduct } from "../trials/send-trials.ts";
import type { Sent } from "../trials/trial-calls.ts";
import { markedIn } from "./call-watch.ts";
import type { LearnedCall } from "./profile.ts";
import type { Profiler } from "./profiler.ts";
import { waitsMs } from "./waits.ts";

const notes: Record<FaultMethod, string> = {
  "reset-before": "never arrived, because the connection was reset",
  "reset-after": "took effect, and the connection was then reset",
  "close-after": "took effect, and the connection was then closed",
  unavailable: "got status 503, and had no effect",
  "error-after": "took effect, and then got status 500",
  conflict: "failed with a conflict, and was rolled back",
  "kill-after": "took effect, and the caller was then killed",
};
const shownBefore = 6;
const shownAfter = 3;
/** A worker that has just polled finds the job a whole period later than in the controls. */
const lateMarginMs = 2000;

/** One operation with one fault. A careful trial first waits for the background work of its setup. */
export function failCall(
  { call, how }: { readonly call: LearnedCall; readonly how: FaultMethod },
  isCareful: boolean,
  profiler: Profiler,
  clock: Clock,
): Conduct {
  const { watch } = profiler;
  return function* (send, marks) {
    const aim = aimAt(call, how === "kill-after" ? "hold-after" : how, marks);
    const mayBeLate = isCareful || call.lateMs > 0;
    const [seen, sent] = [[] as SeenCall[], [] as Sent[]];
    const hit = () => seen.find((one) => one.hit === aim.fault);
    let untilNs = Infinity;

    function* operate(): Routine {
      sent.push(yield* send(0));
      untilNs = clock.now() + (mayBeLate ? 2 * call.lateMs + lateMarginMs : 0) * 1e6;
    }

    function* untilHit(): Routine {
      while (!hit() && clock.now() < untilNs && !watch.mustStop()) {
        yield* sleep(waitsMs.log);
        seen.push(...(yield* watch.take()));
      }
      const held = how === "kill-after" && hit();
      yield* held ? watch.restart(held, aim) : watch.setAim(aim, false);
    }

    yield* watch.take();
    // A kill would also end the background work of the previous control.
    if (isCareful || how === "kill-after" || profiler.mayBeLeftOver(call))
      yield* watch.untilQuiet(marks);
    yield* watch.setAim(aim, true);
    yield* inParallel([operate(), untilHit()]);
    // A hold that was seen only now has killed nothing.
    if (how !== "kill-after") seen.push(...(yield* watch.take()));
    const found = hit();
    const own = seen.filter((one) => !watch.isIdle(one, marks));
    // The fault may have hit a slow poll, or the retry of another trial.
    const isOwn =
      found &&
      (!call.isMarked || markedIn(found, marks) === "request") &&
      (call.isEmpty || !found.isEmpty);
    return { sent, ...(isOwn && { trace: traceOf(own, found, how) }) };
  };
}

/** Aims at a learned call in the trial that has these marks. */
function aimAt(call: LearnedCall, fault: Aim["fault"], marks: readonly string[]): Aim {
  const { caller, callee, name, occurrence, differsBy } = call;
  const filter = differsBy && (differsBy === "rows" ? { skipsEmpty: true } : { marks });
  return { caller, callee, name, occurrence, fault, ...filter };
}

/** The reads would bury the writes. */
function traceOf(seen: readonly SeenCall[], hit: SeenCall, how: FaultMethod): TracedCall[] {
  const shown = seen.filter(({ kind, hit }) => kind !== "read" || hit);
  const at = shown.indexOf(hit);
  return shown.slice(Math.max(0, at - shownBefore), at + 1 + shownAfter).map((one) => ({
    who: edgeName(one),
    text: one.text,
    ...(one.location && { location: one.location }),
    ...(one.hit && { note: one.hit === "aborted" ? "was on the same connection" : notes[how] }),
  }));
}
