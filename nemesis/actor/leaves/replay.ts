import type { ScriptStep, SimulatorTiming } from "../../plan/nemesis-spec.ts";
import { replaySchedule, type ScriptedFault } from "../../plan/replay-schedule.ts";
import type { FaultRun } from "../fault-run.ts";
import type { Timing } from "../fault-run-options.ts";
import { type Routine, sleep, sleepUntil } from "../interpreter.ts";
import type { Scope } from "../scope.ts";
import type { Task } from "../tasks.ts";

/** How long before a scripted injection its baseline probe starts. */
const baselineAheadMs = 1000;

/** Runs a script with fixed times. With the seed that recorded it, the simulator also repeats the timing of the probes. */
export function replay(
  scope: Scope,
  script: readonly ScriptStep[],
  endMs: number | undefined,
  endLoad: () => void,
): Task {
  const { injector, interpreter, options } = scope;
  const faults = replaySchedule(script, options.durationMs);
  const recorded = new Map<string, SimulatorTiming>();
  for (const { id, simulator } of faults) {
    injector.ids.reserve(id);
    if (simulator && simulator.seed === options.simulated?.seed) recorded.set(id, simulator);
  }
  /** The instances that a step-by-step script injected or healed. */
  const stepped = new Map<string, FaultRun>();

  function* prepare({ id, fault, instance, fromMs, untilMs }: ScriptedFault): Routine {
    const { aheadNs, queued, start, heal, draws, unreserved, direct } = recorded.get(id) ?? {};
    if (aheadNs === undefined) yield* sleep(fromMs - baselineAheadMs);
    else yield* sleepUntil(scope.nsAt(fromMs - aheadNs / 1e6));
    if (queued) yield* sleep(0);
    const target = scope.admission.complete(fault, instance);
    if (typeof target === "string") return scope.skip(fault, target, id);
    const timing: Timing =
      start === "step"
        ? { kind: "step" }
        : { kind: "time", atNs: scope.nsAt(fromMs), replaysProbe: start === "probe" };
    const untilNs = heal === "step" ? Infinity : scope.nsAt(untilMs);
    const how = { timing, draws, unreserved, direct, plannedMs: untilMs - fromMs };
    const run = scope.begin({ id, ...target, ...how }, untilNs);
    if (start === "step" || heal === "step") stepped.set(id, run);
  }

  return {
    *run() {
      for (const fault of faults) interpreter.spawn(prepare(fault));
      if (endMs !== undefined) interpreter.spawn(sleepUntil(scope.nsAt(endMs)), endLoad);
      // Each step waits for the previous one, as in the original run. This orders the events of the same nanosecond.
      for (const { id, action, atMs } of script.toSorted((one, other) => one.atMs - other.atMs)) {
        if (recorded.get(id)?.[action === "heal" ? "heal" : "start"] !== "step") continue;
        yield* sleepUntil(scope.nsAt(atMs));
        yield* stepped.get(id)?.step(action) ?? [];
      }
      return false;
    },
  };
}
