import type { NodeOptions } from "../../interfaces/program.ts";
import type { Rng } from "../../interfaces/utilities/rng.ts";
import type { BackgroundFaults } from "./world/background-faults.ts";

/**
 * Chooses the background faults for one run of a sweep. Each part is chosen independently, from a good network and good disks
 * to bad ones. Even the bad settings let the cluster serve clients. Anything worse is an injected fault.
 */
export function drawBackgroundFaults(
  rng: Rng,
  { clockDriftPermille = 50 }: NodeOptions,
): BackgroundFaults {
  const delayMinUs = rng.pick([50, 200, 500, 1000, 2000]);
  return {
    network: {
      delayMinUs,
      delayMaxUs: delayMinUs * rng.pick([1, 2, 4, 8]),
      ...drawSlow(rng),
      lossPermille: rng.pick([0, 0, 0, 1, 5, 20]),
      duplicatePermille: rng.pick([0, 0, 0, 1, 5, 20]),
    },
    clients: { delayMinUs: rng.pick([100, 500, 2000]), delayMaxUs: rng.pick([2000, 5000, 10_000]) },
    disk: {
      delayMinUs: rng.pick([50, 200, 1000]),
      delayMaxUs: rng.pick([1000, 2000, 5000, 10_000]),
      ...drawSlow(rng),
    },
    // Real crystals drift by tens of ppm. The last value is the most that leases tolerate by default, 5% between two clocks.
    // If the options declare a lower limit, no two clocks drift further apart than that.
    clock: {
      driftPpmMax: Math.min(rng.pick([0, 20, 100, 25_000]), Number(clockDriftPermille) * 500),
    },
  };
}

function drawSlow(rng: Rng): { readonly slowPermille: number; readonly slowMaxUs: number } {
  const slowPermille = rng.pick([0, 0, 1, 10, 50]);
  return { slowPermille, slowMaxUs: slowPermille === 0 ? 0 : rng.pick([5000, 20_000, 80_000]) };
}
