// A control that lets the background work of its earlier requests end before it sends the last. It shows whether that work undoes
// the last request in the usual controls, which do not wait (`checker/trials/compare/undone-controls.ts`).
import type { PlannedPair } from "porcupine-ts/internal";
import { type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import { labelOf, type SeenCall } from "../../../interfaces/named-calls.ts";
import { Deadline } from "../../../interfaces/utilities/deadline.ts";
import { changesData, isCommit, usesWritesOf } from "../plan/conflicts.ts";
import type { Conduct } from "../trials/send-trials.ts";
import type { TrialRunner } from "../trials/trial-runner.ts";
import { markedIn } from "./call-watch.ts";
import type { Profiler } from "./profiler.ts";
import { waitsMs } from "./waits.ts";

export function awaitingWork(
  pair: PlannedPair,
  order: string,
  runner: TrialRunner,
  profiler: Profiler | undefined,
): Conduct {
  const { clock, drain, drainMs, onProgress } = runner.options;
  const [last = 0, first] = [...order].map(Number).reverse();
  const other = pair.operations[last] ?? "";
  // No call announces a timer, so a quiet proxy does not end the wait. `drained` may not know the timer either.
  const waitMs = drain ? Math.min(drainMs, waitsMs.work) : drainMs;
  // To name the late write, the setup's own must come first. But the first request may act differently after it, so the control
  // that decides whether anything is lost does not wait for that.
  const namesWrite =
    profiler !== undefined &&
    runner.seen.compare(pair).tests.some((one) => one.isUndone && one.schedule?.order === order);

  /** Returns the calls during the wait. */
  function* workOf(f: string | undefined, resume?: () => Routine): Routine<SeenCall[]> {
    onProgress(
      `${pair.name}: waiting ${waitMs / 1000}s to see whether background work of ${f} undoes ${other}`,
    );
    yield* profiler?.watch.take() ?? [];
    yield* resume?.() ?? [];
    const later: SeenCall[] = [];
    for (const wait = new Deadline(clock, waitMs); !wait.isDue() && !runner.mustStop();) {
      yield* sleep(waitsMs.soon);
      if (profiler) later.push(...(yield* profiler.watch.take()));
    }
    yield* runner.drain();
    return later;
  }

  return function* (send, marks, resume) {
    if (first === undefined) {
      yield* workOf("the setup", resume);
      return { sent: [yield* send(last)] };
    }
    if (namesWrite) yield* workOf("the setup");
    const sent = yield* send(first);
    // The gate that pauses the setup's work may also pause that of the first request.
    const later = yield* workOf(pair.operations[first], resume);
    const call = namesWrite && overwriteIn(later, profiler.usualCalls(other) ?? [], marks);
    const lateWrite = call && `${labelOf(call)} (${call.caller} → ${call.callee})`;
    return { sent: [sent, yield* send(last)], ...(lateWrite && { lateWrite }) };
  };
}

/** The last write to a table or key that the other request writes. One without a value of the trial may belong to an earlier trial. */
function overwriteIn(
  later: readonly SeenCall[],
  others: readonly SeenCall[],
  marks: readonly string[],
): SeenCall | undefined {
  const writes = later.filter(
    (call) => changesData(call) && !isCommit(call) && usesWritesOf(call, others),
  );
  return writes.findLast((call) => markedIn(call, marks) === "request") ?? writes.at(-1);
}
