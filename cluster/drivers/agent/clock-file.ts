/** A skewed wall clock: `offsetMs` ahead at `sinceMs` (true wall clock), and running at `rate` since then. */
export type ClockSkew = {
  readonly offsetMs: number;
  readonly rate: number;
  readonly sinceMs: number;
};

/**
 * The contents of libfaketime's control file for a process that started at `startedAtMs`.
 *
 * libfaketime returns `start + offset + (now - start) * rate`, so a rate counts from the start of the process and not from the
 * file change. The offset compensates for that. The rate is always written, or the previous one would remain.
 */
export function formatClockFile(skew: ClockSkew, startedAtMs: number): string {
  const offsetMs = skew.offsetMs + (startedAtMs - skew.sinceMs) * (skew.rate - 1);
  const sign = offsetMs < 0 ? "-" : "+";
  return `${sign}${(Math.abs(offsetMs) / 1000).toFixed(6)} x${skew.rate}\n`;
}
