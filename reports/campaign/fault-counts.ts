import type { FaultResult } from "../result.ts";

export type FaultCount = {
  readonly injected: number;
  /** Those that had an observed effect. */
  readonly effective: number;
  readonly skipped: number;
};

/** By kind of fault. */
export type FaultCounts = Readonly<Record<string, FaultCount>>;

const none: FaultCount = { injected: 0, effective: 0, skipped: 0 };

/** Counts the faults of a run. The kinds that the driver `lacks` are listed with zeros. */
export function countFaults(
  faults: readonly Pick<FaultResult, "fault" | "injectedAt" | "effective" | "skipped">[],
  lacks: readonly string[] = [],
): FaultCounts {
  const each = faults.map(({ fault, injectedAt, effective, skipped }) => ({
    [fault]: {
      injected: Number(injectedAt !== null && skipped === null),
      effective: Number(effective === true),
      skipped: Number(skipped !== null),
    },
  }));
  return sumFaults([...lacks.map((fault) => ({ [fault]: none })), ...each]);
}

export function sumFaults(all: readonly FaultCounts[]): FaultCounts {
  const sums = new Map<string, FaultCount>();
  for (const counts of all) {
    for (const [fault, { injected, effective, skipped }] of Object.entries(counts)) {
      const sum = sums.get(fault) ?? none;
      sums.set(fault, {
        injected: sum.injected + injected,
        effective: sum.effective + effective,
        skipped: sum.skipped + skipped,
      });
    }
  }
  return Object.fromEntries(sums);
}
