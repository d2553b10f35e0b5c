import type { ClockSetting } from "../../../interfaces/control.ts";
import { ClusterError } from "../../../interfaces/errors.ts";
import type { ClockSkew } from "../agent/clock-file.ts";
import type { Pod } from "./pod.ts";

/** The skew of one node's wall clock, preserved across restarts. */
export type ContainerClock = {
  set(setting: ClockSetting): Promise<void>;
  /** Call the start hooks before and after each start, because a rate counts from the start of the process. */
  beforeStart(): Promise<void>;
  afterStart(): Promise<void>;
};

export function createContainerClock(pod: Pod): ContainerClock {
  const { container, agent, wantsClock, turnsClocks } = pod;
  let skew: ClockSkew | null = null;

  async function startedAtMs(): Promise<number | null> {
    const { State: state } = await container.inspect();
    return state.Running ? Date.parse(state.StartedAt) : null;
  }

  return {
    async set(setting) {
      if (!wantsClock && (setting.offsetMs !== 0 || setting.rate !== 1)) {
        const message = 'the cluster was started without the "clock" capability';
        throw new ClusterError("E_DOCKER", message);
      }
      if (turnsClocks) {
        // The agent finds the new programs after each start.
        await agent.ask("turn", setting);
        return;
      }
      const args = { ...setting, sinceMs: null, startedAtMs: await startedAtMs() };
      const { sinceMs } = await agent.ask("clock", args);
      skew = { ...setting, sinceMs };
    },
    async beforeStart() {
      if (skew === null || skew.rate === 1 || (await startedAtMs()) !== null) return;
      // The process starts soon, so its clock is nearly right from the first reading.
      await agent.ask("clock", { ...skew, startedAtMs: null });
    },
    async afterStart() {
      if (skew === null || skew.rate === 1) return;
      await agent.ask("clock", { ...skew, startedAtMs: await startedAtMs() });
    },
  };
}
