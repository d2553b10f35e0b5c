import t from "tap";
import type { Budget } from "../../contracts/checker.ts";
import { operationsOf } from "../../history/operations-of.ts";
import { models } from "../../models.ts";
import { corrupt } from "../../testing/corrupt.ts";
import { generateHistory } from "../../testing/histories.ts";
import { createRandom } from "../../testing/random.ts";
import { decide } from "../decide.ts";
import { Probe } from "./probe.ts";
import { relax } from "./relax.ts";

const unbounded: Budget = {
  stepsMax: Infinity,
  configurationsMax: Infinity,
  shouldStop: () => false,
};

// A probe shares its engines and earlier answers with the next one, and must not be misled by either.
for (const [name, model] of Object.entries(models)) {
  t.test(`${name}: a series of probes agrees with deciding each history alone`, async (t) => {
    const random = createRandom(11);
    const verdicts = new Set<string>();
    const wrong: string[] = [];
    for (let round = 0; round < 8; round++) {
      const shape = { model: name, operations: 20, clients: 3, keys: 1, rotateAfter: Infinity };
      const values = round % 2 === 0 ? null : ["a", "b"];
      const valid = generateHistory({ ...shape, lost: 0.1, maybe: 0.1, values }, random);
      const operations = operationsOf(corrupt(corrupt(valid, random), random));
      const rows = Int32Array.from({ length: operations.count }, (_, row) => row);
      const areOthersTimely = round % 4 === 3;
      const probe = new Probe(model, operations, rows, unbounded, Infinity, areOthersTimely);
      for (let asked = 0; asked < 25; asked++) {
        const kept = [...rows].filter(() => random.chance(0.75));
        const relaxed = relax(model, operations, rows, kept, areOthersTimely);
        const { verdict } = decide(model, relaxed, unbounded);
        const { isInvalid, order } = probe.ask(kept);
        verdicts.add(verdict);
        const probed = isInvalid ? "invalid" : order === null ? "unknown" : "valid";
        if (probed !== verdict) wrong.push(`round ${round}, ${kept}: ${probed}`);
      }
    }
    t.same(wrong, []);
    t.same([...verdicts].sort(), ["invalid", "valid"]);
  });
}
