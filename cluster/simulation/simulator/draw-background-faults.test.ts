import t from "tap";
import type { NodeOptions } from "../../interfaces/program.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
import { drawBackgroundFaults } from "./draw-background-faults.ts";

/** Returns the largest drift between any two clocks across many worlds, in thousandths. */
function driftPermilleOf(options: NodeOptions): number {
  const drifts = Array.from({ length: 100 }, (_, seed) => {
    return (2 * drawBackgroundFaults(createRng(seed), options).clock.driftPpmMax) / 1000;
  });
  return Math.max(...drifts);
}

t.test("no two clocks drift further apart than the declared limit", async (t) => {
  t.equal(driftPermilleOf({}), 50, "what the subject declares by itself");
  t.equal(driftPermilleOf({ clockDriftPermille: 10 }), 10);
  t.equal(driftPermilleOf({ clockDriftPermille: 0 }), 0);
  t.equal(driftPermilleOf({ clockDriftPermille: 900 }), 50, "more would be no clocks");
});
