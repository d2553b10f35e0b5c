import type { ClockSetting } from "../../../interfaces/control.ts";
import type { Clock } from "../../../interfaces/node-env.ts";
import { createHostClock } from "../../../interfaces/utilities/host-clock.ts";

export type NodeClock = Clock & { setWallClock(setting: ClockSetting): void };

/** The clocks of a real node. The `clock` fault skews only the wall clock, never `now` or a timer. */
export function createNodeClock(originNs: number): NodeClock {
  const host = createHostClock(originNs);
  let wallMs = host.wallMs;

  return {
    ...host,
    wallMs: () => wallMs(),
    setWallClock({ offsetMs, rate }) {
      if (offsetMs === 0 && rate === 1) {
        wallMs = host.wallMs;
        return;
      }
      const setAtNs = host.now();
      const startMs = host.wallMs() + offsetMs;
      wallMs = () => startMs + ((host.now() - setAtNs) / 1e6) * rate;
    },
  };
}
