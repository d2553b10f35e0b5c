import t from "tap";
import type { Budget } from "../../contracts/checker.ts";
import { outcomes } from "../../history/operations.ts";
import { operationsOf } from "../../history/operations-of.ts";
import { model as casRegister } from "../../models/cas-register.ts";
import { models } from "../../models.ts";
import { corrupt } from "../../testing/corrupt.ts";
import { generateHistory } from "../../testing/histories.ts";
import { createRandom } from "../../testing/random.ts";
import { done, lost, script } from "../../testing/script.ts";
import { decide } from "../decide.ts";
import { verifyWitness } from "../verify-witness.ts";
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

t.test("a register with few values: each order replays, and each refutation holds", async (t) => {
  const random = createRandom(12);
  const shape = { model: "cas-register", operations: 40, clients: 4, keys: 1, lost: 0.15 };
  const values = ["a", "b", "c", "d", "e"];
  const found = new Set<string>();
  for (let round = 0; round < 500; round++) {
    const valid = generateHistory({ ...shape, rotateAfter: Infinity, maybe: 0, values }, random);
    const operations = operationsOf(corrupt(corrupt(valid, random), random));
    const rows = Int32Array.from({ length: operations.count }, (_, row) => row);
    const probe = new Probe(casRegister, operations, rows, unbounded, Infinity);
    const completed = [...rows].filter((row) => operations.outcome[row] !== outcomes.open);
    for (const share of [0.3, 0.5, 0.7, 0.8, 0.9, 1]) {
      const kept = completed.filter(() => random.chance(share));
      const relaxed = relax(casRegister, operations, rows, kept);
      const { order } = probe.ask(kept);
      if (order === null) {
        found.add(`no order: ${decide(casRegister, relaxed, unbounded).verdict}`);
        continue;
      }
      const rowOf = (place: number): number => relaxed.index.indexOf(operations.index[place] ?? -1);
      found.add(`flaw: ${verifyWitness(casRegister, relaxed, [Int32Array.from(order(), rowOf)])}`);
    }
  }
  t.same([...found].sort(), ["flaw: null", "no order: invalid"]);
});

t.test("a dead end is not explored again for each choice of unrelated lost writes", async (t) => {
  const values = [1, 2, 3, 4, 5, 6];
  const changes = values.flatMap((from) => values.map((to) => [from, to]));
  const operations = operationsOf(
    script(
      ...changes.flatMap((pair, client) => lost(client + 1, "cas", pair)),
      ...done(0, "write", 1),
      ...[2, 3, 4, 7].flatMap((value) => done(0, "read", undefined, value)),
    ),
  );
  const rows = Int32Array.from({ length: operations.count }, (_, row) => row);
  const probe = new Probe(casRegister, operations, rows, unbounded, Infinity);
  t.ok(probe.ask([...rows].slice(changes.length)).isInvalid);
  t.ok(probe.cost < 2_000, `cost ${probe.cost}`);
});
