import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import { traitsOf } from "../../../nemesis/known-faults.ts";
import type { Mapping } from "../yaml/yaml-source.ts";
import { ms, type Setting, timedFaults } from "./draw-schedule.ts";

const rounds = [1, 2];

/**
 * Chooses a load that lets the cluster rest, because the next write or election often repairs a bad state before anything
 * observes it. In each round, the writes stop during a single fault. A silence follows, and then only `reads`, which the cluster
 * must serve.
 */
export function drawRests(
  setting: Setting,
  reads: readonly Mapping[],
  rng: Rng,
): Mapping & { readonly check: readonly Mapping[] } {
  const { failoverMs, recoveryMs, durationMs } = setting;
  const possible = timedFaults(setting).filter(
    ({ fault }) => traitsOf(fault).needsNoLoad && setting.faults.includes(fault),
  );
  const writeMs = Math.max(durationMs / 4, failoverMs * 5);
  const outageMs = Math.max(4000, failoverMs * 6);
  const readMs = outageMs + 2000;
  const silenceMs = 500 + failoverMs * rng.pick([0, 1, 8]);
  const faults = rounds.map((round) => {
    // A fault of a second or more proves nothing unless operations succeed during it.
    const [beforeMs, afterMs] = [rng.pick([50, 400, writeMs * 0.8]), rng.int(50, 450)];
    const atMs = (round - 1) * (writeMs + silenceMs + readMs) + writeMs - beforeMs;
    return { ...rng.pick(possible), at: ms(atMs), for: ms(beforeMs + afterMs) };
  });
  const phases = rounds.flatMap((round) => [
    { name: `writes-${round}`, duration: ms(writeMs) },
    { name: `silence-${round}`, duration: ms(silenceMs), rate: "0/s" },
    { name: `reads-${round}`, duration: ms(readMs), rate: "10/s", operations: reads },
  ]);
  return {
    phases,
    nemesis: { overlap: true, swarm: true, faults },
    check: [
      ...rounds.map((round) => ({
        checker: "service",
        phase: `reads-${round}`,
        maxOutage: ms(outageMs),
      })),
      { checker: "recovery", within: ms(recoveryMs) },
      { checker: "liveness", within: ms(recoveryMs), idle: true },
    ],
  };
}
