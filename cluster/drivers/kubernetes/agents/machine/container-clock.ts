import type { ClockSetting } from "../../../../interfaces/control.ts";
import { scaled } from "../../../../interfaces/utilities/timeout-scale.ts";
import { createProgramClocks, trueTime, turnEveryMs } from "../../../agent/program-clocks.ts";
import { isFrozen, processesOf } from "./cgroups.ts";
import { sharesMachine, until } from "./processes.ts";

const patchWithinMs = scaled(2_000);

export type ContainerClock = {
  set(setting: ClockSetting): Promise<void>;
  /** Brings every process up to date. */
  settle(): Promise<unknown>;
  readOffset(): number | null;
  /** Restores the true time. */
  close(): Promise<void>;
};

/** The wall clock of the processes in a container's cgroup. It scans for new ones only while the clock is skewed. */
export function createContainerClock(cgroup: string): ContainerClock {
  const clocks = createProgramClocks(
    () => processesOf(cgroup),
    (pid) => !sharesMachine(pid) && processesOf(cgroup).includes(pid),
  );
  let timer: NodeJS.Timeout | undefined;
  // The first patch must stop a process, and a frozen one does not stop.
  const settle = () => until(() => clocks.turn() || isFrozen(cgroup), patchWithinMs);

  async function set({ offsetMs, rate }: ClockSetting): Promise<void> {
    clearInterval(timer);
    clocks.turn({ offsetMs, rate, sinceMs: Date.now() });
    if (offsetMs !== 0 || rate !== 1)
      timer = setInterval(() => isFrozen(cgroup) || clocks.turn(), turnEveryMs);
    // A process that was forked during the first scan has inherited the old offset.
    await settle();
  }

  return {
    set,
    settle,
    readOffset(): number | null {
      clocks.turn();
      return clocks.readOffset();
    },
    async close(): Promise<void> {
      await set(trueTime);
      clocks.close();
    },
  };
}
