import { nemesisLine } from "../../../../workloads/src/clients/recorder.ts";
import type { RunValues } from "../../../../workloads/src/clients/run-lines.ts";
import type { LoadPhase } from "../../../../workloads/src/groups-and-phases.ts";
import type { StagesOptions } from "./stages-options.ts";

/**
 * Runs a workload's `phases` in order, and then stops the load. A phase never waits for the faults of the previous phase to
 * heal, so that it starts at the same time when the run's `schedule.yaml` is replayed. Returns a function to call when the load
 * has ended.
 */
export function runWorkloadPhases(
  options: StagesOptions,
  phases: readonly LoadPhase[],
): () => void {
  const { actors, clock, onProgress } = options;
  const { interpreter, nemesis, recorder, events } = actors;
  /** Stops waiting for the end of the current phase. Null after the last phase. */
  let cancel: (() => void) | null = null;

  function enter(at: number, ended: Omit<RunValues["phase"], "name"> = {}): void {
    cancel?.();
    cancel = null;
    const phase = phases[at];
    recorder.record(nemesisLine("phase", { name: phase?.name ?? null, ...ended }));
    if (phase === undefined) {
      interpreter.stop();
      return;
    }
    const { name, durationMs, until } = phase;
    onProgress?.(`phase ${name} (${at + 1} of ${phases.length})`);
    const rest = phases.slice(at);
    if (phases[at - 1]?.until !== undefined && rest.every((one) => one.until === undefined)) {
      nemesis.endEarly(rest.reduce((ms, one) => ms + one.durationMs, 0));
    }
    const endNs = clock.now() + durationMs * 1e6;
    const timer = clock.setTimer(durationMs, () => enter(at + 1, until && { timedOut: name }));
    const unwatch = until && events.watch(until, () => enter(at + 1));
    const cancelThis = (): void => {
      timer.cancel();
      unwatch?.();
    };
    cancel = cancelThis;
    interpreter.enterPhase(phase);
    nemesis.leavePhase(() => {
      if (cancel === cancelThis) nemesis.enterPhase(name, Math.max(0, (endNs - clock.now()) / 1e6));
    });
  }

  enter(0);
  return () => {
    if (cancel !== null) enter(phases.length);
  };
}
