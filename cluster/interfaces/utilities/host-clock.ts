import type { Clock, Timer } from "../node-env.ts";
import { timeoutScale } from "./timeout-scale.ts";

/** The host's clocks, for clients and nodes. `now` counts nanoseconds from `originNs`, which is a `process.hrtime` value. */
export function createHostClock(originNs: number): Clock {
  const now = (): number => Number(process.hrtime.bigint()) - originNs;
  return {
    now,
    wallMs: Date.now,
    timeoutScale: timeoutScale(),
    setTimer: (delayMs, onTimer) => setTimer(now, delayMs, onTimer),
  };
}

const timeoutMsMax = 2 ** 31 - 1;

/** Node's timers truncate to milliseconds and may fire early, so this waits again for the remaining time. */
function setTimer(now: () => number, delayMs: number, onTimer: () => void): Timer {
  const deadlineNs = now() + delayMs * 1e6;
  let pending = setTimeout(onTimeout, Math.min(Math.ceil(delayMs), timeoutMsMax));

  function onTimeout(): void {
    const leftMs = (deadlineNs - now()) / 1e6;
    if (leftMs <= 0) onTimer();
    else pending = setTimeout(onTimeout, Math.min(Math.ceil(leftMs), timeoutMsMax));
  }
  return { cancel: () => clearTimeout(pending) };
}
