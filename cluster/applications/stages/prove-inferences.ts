// `init` guesses some `eventually` checks, and marks them `inferred`. Such a check counts only once it has held without faults.
import { type Routine, resultOf, sleep } from "../../../nemesis/actor/interpreter.ts";
import type { Demand } from "../../../workloads/src/clients/run-lines.ts";
import { Deadline } from "../../interfaces/utilities/deadline.ts";
import type { StagesOptions } from "../../run/lifecycle/stages/stages-options.ts";
import type { DrainOptions } from "./drain.ts";

/** A wrong guess takes this long in every run, so it does not get the whole of `timeouts.drain`. */
const proofMs = 10_000;
const controlMs = 5000;
const pollMs = 300;

/** Sends each operation that has an inferred `eventually`, and looks it up before the journey's next step can overwrite it. */
export function* proveInferences(options: StagesOptions, served: readonly Demand[]): Routine {
  const { actors, system, isOver } = options;
  for (const [f, { eventually }] of system.customOperations) {
    const node = served.find((one) => one.f === f)?.node;
    if (node === undefined || eventually === false || !eventually?.isInferred) continue;
    const isOwed = (one: Demand) => one.f === f && one.node === node && !one.isServed && !isOver();
    const deadline = new Deadline(options.clock, actors.recoveryMs);
    const isDue = () => deadline.isDue();
    yield* resultOf<unknown>((onEnd) => actors.interpreter.serveEach({ isDue, isOwed, onEnd }));
    if (!(yield* untilProven(options, f)) && !isOver())
      options.onProgress?.(`the inferred \`eventually\` of ${f} does not hold`);
  }
}

/** Repeats the lookups of the calls of `f` until its `eventually` counts. Returns false if it is a guess that never held. */
export function* untilProven(options: DrainOptions, f: string): Routine<boolean> {
  const { lookups } = options.actors;
  const deadline = new Deadline(options.clock, proofMs);
  for (; lookups && !deadline.isDue() && !options.isOver(); yield* sleep(pollMs)) {
    yield* resultOf<unknown>((done) => lookups.poll({ all: false, including: f }, done));
    if (!lookups.isUnproven(f)) return true;
  }
  return false;
}

/** The control for a missing effect that only a guess demands: more load, without faults. A capped list then drops further objects. */
export function* provokeExpiry({ actors, clock, isOver, onProgress }: StagesOptions): Routine {
  const { lookups, interpreter } = actors;
  if (!lookups?.missesInferred() || isOver()) return;
  onProgress?.("testing whether the system also drops old objects without faults");
  const timer = clock.setTimer(controlMs, interpreter.stop);
  yield* resultOf<void>(interpreter.extend);
  timer.cancel();
  if (!isOver()) yield* resultOf<unknown>((done) => lookups.poll({ all: true }, done));
}
