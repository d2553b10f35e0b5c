import t from "tap";
import { checkLinearizable } from "../checkers/order/linearizable.ts";
import { operationsOf } from "../history/operations-of.ts";
import { model } from "../models/cas-register.ts";
import { corrupt } from "../testing/corrupt.ts";
import { generateHistory } from "../testing/histories.ts";
import { createRandom } from "../testing/random.ts";
import { done, lost, script, unlimited } from "../testing/script.ts";
import { decide } from "./decide.ts";
import { relax } from "./minimal-core/relax.ts";

// Any of the earlier writes of "a" could take effect late, so only a timely core is small.
const repeated = operationsOf(
  script(
    ...Array.from({ length: 8 }, () => done(0, "write", "a")).flat(),
    ...lost(1, "write", "c"),
    ...done(0, "write", "b"),
    ...done(0, "read", undefined, "a"),
  ),
);

t.test("a core is invalid under its stated assumption, wherever the check stops", async (t) => {
  const rows = Int32Array.from({ length: repeated.count }, (_, row) => row);
  const found = new Set();
  for (let limit = 0, polls = 0; polls >= limit; limit++) {
    polls = 0;
    const budget = { ...unlimited, shouldStop: () => ++polls > limit };
    const { core, areOthersTimely } = checkLinearizable(model, repeated, budget).anomalies[0] ?? {};
    if (core === undefined) continue;
    const kept = core.map(({ index }) => repeated.index.indexOf(index));
    const { verdict } = decide(
      model,
      relax(model, repeated, rows, kept, areOthersTimely),
      unlimited,
    );
    found.add(areOthersTimely ? `${verdict} if timely` : verdict);
  }
  t.same([...found].sort(), ["invalid", "invalid if timely"]);
});

t.test("the general reason for a timely core does not deny earlier writes", async (t) => {
  const [anomaly] = checkLinearizable(
    { ...model, reason: () => undefined },
    repeated,
    unlimited,
  ).anomalies;
  t.match(anomaly?.reason, /no operation that could take effect then leads/);
});

t.test("a long history with many cas operations on few values gets a small core", async (t) => {
  const random = createRandom(101);
  const shape = { model: model.name, operations: 400, clients: 5, keys: 1, rotateAfter: Infinity };
  let ops = generateHistory({ ...shape, lost: 0.02, maybe: 0, values: [..."abcde"] }, random);
  for (let changes = 0; changes < 4; changes++) ops = corrupt(ops, random);
  const [anomaly] = checkLinearizable(model, operationsOf(ops), unlimited).anomalies;
  t.same([anomaly?.core?.length, anomaly?.isMinimal], [3, true]);
});
