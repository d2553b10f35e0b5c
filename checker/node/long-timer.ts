/** Node's timers fire immediately if the delay exceeds this (24 days). */
const timeoutMsMax = 2 ** 31 - 1;

/** Calls `onEnd` after `ms`, however large that is. Returns a function that cancels the timer. */
export function startLongTimer(ms: number, onEnd: () => void): () => void {
  const end = performance.now() + ms;
  let timer: NodeJS.Timeout | undefined;
  const wait = (): void => {
    const left = end - performance.now();
    timer = left > timeoutMsMax ? setTimeout(wait, timeoutMsMax) : setTimeout(onEnd, left);
  };
  wait();
  return () => clearTimeout(timer);
}
