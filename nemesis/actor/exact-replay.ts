import type { RunScript } from "../../cluster/interfaces/control.ts";
import type { Clock, Timer } from "../../cluster/interfaces/node-env.ts";
import type { SendOrder } from "../admin/admin.ts";
import type { FaultContext } from "../fault.ts";
import { scriptOf } from "../plan/format-schedule.ts";
import type { ScriptStep, SimulatorTiming } from "../plan/nemesis-spec.ts";
import type { WorldState } from "../probes/state-probe.ts";
import { faultRecords, type NemesisLine } from "../verdict/fault-records.ts";
import { atMoment, type FaultRun } from "./fault-run.ts";

/** How the nemesis reaches the nodes. */
export type Requests = {
  readonly status: FaultContext["status"];
  readonly order: SendOrder;
  readonly runOrder: RunScript;
};

/** What the simulator records of the requests of one fault. See `SimulatorTiming`. */
export type Recorded = { readonly draws: () => string; readonly isQueued: boolean };

/** What the simulator adds to the nemesis, so that it can replay a run exactly. */
export type Simulated = {
  readonly seed: number;
  readonly state: WorldState;
  /** The requests of triggered faults, which are fast and use no random numbers. */
  readonly direct: Requests & Recorded;
  /** The requests of one fault. They use the random numbers that `draws` names, and record the ones that they use. */
  readonly open: (draws: string | undefined) => Requests & Recorded;
};

/** A fault that has started in a simulation. */
export type Started = Pick<SimulatorTiming, "seed" | "start" | "unreserved" | "direct"> &
  Recorded & {
    readonly run: Pick<FaultRun, "isHealedByStep" | "begin" | "heal">;
    /** Measured from the start of the nemesis. */
    readonly startedNs: number;
  };

/** What remains of a fault that has finished. A long run has thousands, so it must not keep their probes and clients. */
export function finished({ run: { isHealedByStep }, ...started }: Started): Started {
  return { ...started, run: { isHealedByStep, begin: doNothing, heal: doNothing } };
}

function doNothing(done: () => void): void {
  done();
}

/** The script of a run. Steps with the same time keep the order in which they happened. */
export function recordedScript(
  lines: readonly (NemesisLine & { readonly time: number })[],
  started: ReadonlyMap<string, Started>,
): ScriptStep[] {
  const order = new Map(lines.map(({ f, value }, at) => [`${f} ${value["id"]}`, at]));
  const placeOf = ({ action, id }: ScriptStep): number => order.get(`${action} ${id}`) ?? 0;
  return scriptOf(faultRecords(lines))
    .sort((one, other) => one.atMs - other.atMs || placeOf(one) - placeOf(other))
    .map((step) => {
      const fault = started.get(step.id);
      if (step.action !== "inject" || fault === undefined) return step;
      const { seed, start, startedNs, run, draws, isQueued, unreserved, direct } = fault;
      const aheadNs = Math.round(step.atMs * 1e6) - startedNs;
      const heal = run.isHealedByStep ? ({ heal: "step" } as const) : {};
      const queued = isQueued ? { queued: true } : {};
      const flags = {
        ...queued,
        ...(unreserved && { unreserved }),
        ...(direct && { direct }),
        ...heal,
      };
      return { ...step, simulator: { seed, start, aheadNs, ...flags, draws: draws() } };
    });
}

/**
 * Replays the steps that came from a step-by-step script. Each waits until the previous one is done, as
 * in `StepsRunner`: this decides the order of events that happen in the same nanosecond.
 */
export function replaySteps(options: {
  readonly script: readonly ScriptStep[];
  readonly seed: number;
  readonly clock: Clock;
  readonly startedNs: number;
  readonly started: ReadonlyMap<string, Started>;
}): { stop(): void } {
  const { script, seed, clock, startedNs, started } = options;
  const timings = new Map(
    script.flatMap((step) =>
      step.action === "inject" && step.simulator?.seed === seed ? [[step.id, step.simulator]] : [],
    ),
  );
  const steps = script
    .filter(({ action, id }) => timings.get(id)?.[action === "heal" ? "heal" : "start"] === "step")
    .sort((one, other) => one.atMs - other.atMs);
  let timer: Timer | null = null;
  let isStopped = false;
  const runStep = (at: number): void => {
    const step = steps[at];
    if (step === undefined || isStopped) return;
    timer = atMoment(clock, startedNs + Math.round(step.atMs * 1e6), () => {
      const run = started.get(step.id)?.run;
      if (run === undefined) runStep(at + 1);
      else if (step.action === "inject") run.begin(() => runStep(at + 1));
      else run.heal(() => runStep(at + 1));
    });
  };
  runStep(0);
  return {
    stop: () => {
      isStopped = true;
      timer?.cancel();
    },
  };
}
