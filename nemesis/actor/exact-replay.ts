import type { RunScript } from "../../cluster/interfaces/control.ts";
import type { SendOrder } from "../admin/admin.ts";
import type { FaultContext } from "../fault.ts";
import { scriptOf } from "../plan/format-schedule.ts";
import type { ScriptStep, SimulatorTiming } from "../plan/nemesis-spec.ts";
import type { WorldState } from "../probes/state-probe.ts";
import { faultRecords, idOf, type NemesisLine } from "../verdict/fault-records.ts";

// Lets the simulator repeat a run exactly from its `schedule.yaml`. A fault's probes and admin commands (`order`) use random
// numbers and time, so each injection records when its probes began and which numbers they used (`draws`).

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

/** What the simulator keeps of a fault. A long run has thousands, so it must not keep their probes and clients. */
export type Started = Omit<SimulatorTiming, "aheadNs" | "draws"> &
  Pick<Recorded, "draws"> & {
    /** When its probes began, measured from the start of the nemesis. */
    readonly startedNs: number;
  };

/** The script of a run. Steps with the same time keep the order in which they happened. */
export function recordedScript(
  lines: readonly (NemesisLine & { readonly time: number })[],
  started: ReadonlyMap<string, Started>,
): ScriptStep[] {
  const order = new Map(lines.map((line, at) => [`${line.f} ${idOf(line)}`, at]));
  const placeOf = ({ action, id }: ScriptStep): number => order.get(`${action} ${id}`) ?? 0;
  return scriptOf(faultRecords(lines))
    .sort((one, other) => one.atMs - other.atMs || placeOf(one) - placeOf(other))
    .map((step) => {
      const fault = started.get(step.id);
      if (step.action !== "inject" || fault === undefined) return step;
      const { seed, start, startedNs, draws, ...flags } = fault;
      const aheadNs = Math.round(step.atMs * 1e6) - startedNs;
      return { ...step, simulator: { seed, start, aheadNs, ...flags, draws: draws() } };
    });
}
