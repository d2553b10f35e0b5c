/** The maximum cost of a search configuration in typical histories, including its share of the frames. */
export const configurationBytes = 128;

/**
 * How long a check that does not poll `shouldStop` in time may overrun its limit. Together with the time to terminate it, this
 * is a tenth of the limit. For limits below 125 ms, timers are too coarse to guarantee that.
 */
export function graceMs(timeoutMs: number): number {
  return Math.max(10, timeoutMs * 0.08);
}

/** Whether a worker's heap was full, or an allocation failed because of its size. */
export function isOutOfMemory(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  if ("code" in error && error.code === "ERR_WORKER_OUT_OF_MEMORY") return true;
  return (
    error instanceof RangeError &&
    /allocation failed|maximum size exceeded|^Invalid (typed )?(array|string) length/i.test(
      error.message,
    )
  );
}

/** What ran out, the limit, and what to do. `doing`: to read or to check. */
export function memoryRanOut(memoryBytes: number, doing: "read" | "check"): string {
  const megabytes = Math.round(memoryBytes / 2 ** 20);
  return (
    `memory ran out: the limit of ${megabytes} MB is too small to ${doing} the history ` +
    "(raise it with whitewater check --memory, or memoryBytes)"
  );
}
