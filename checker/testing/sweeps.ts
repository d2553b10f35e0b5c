let isFull = false;

/** The number of rounds for a seeded sweep: `quick` in CI, and `full` in a `sweeps.slow.test.ts`. */
export function sweepSize(full: number, quick: number = Math.ceil(full / 5)): number {
  return isFull ? full : quick;
}

export function runFullSweeps(): void {
  isFull = true;
}
