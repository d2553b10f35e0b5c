let share = 0.2;

/** The number of rounds for a seeded sweep: a fifth of `full` in `npm test`, and all of them in `sweeps.slow.test.ts`. */
export function sweepSize(full: number): number {
  return Math.ceil(full * share);
}

export function runFullSweeps(): void {
  share = 1;
}
