import t from "tap";
import type { Op } from "../history/history.ts";
import { operationsOf } from "../history/operations-of.ts";
import { decide } from "../linearizability/decide.ts";
import { models } from "../models.ts";
import { corrupt } from "../testing/corrupt.ts";
import { generateHistory } from "../testing/histories.ts";
import { createRandom } from "../testing/random.ts";
import { done, unlimited } from "../testing/script.ts";
import { beginWith } from "./begin-with.ts";
import type { Model } from "./model.ts";

const values: Readonly<Record<string, unknown>> = {
  "append-list": ["a", "b"],
  "cas-register": "a",
  counter: 3,
  kv: "a",
  queue: ["a", "b"],
  register: "a",
  set: ["a", "b"],
  "versioned-kv": "a",
};

for (const [name, model] of Object.entries(models)) {
  if (values[name] === undefined) {
    t.test(`${name} rejects an initial value`, async (t) => {
      t.throws(() => beginWith(model, 1), { message: /does not accept an initial value/ });
      t.equal(beginWith(model, null), model, "null is what it is without");
    });
    continue;
  }
  t.test(`${name}: an initial value acts like a client's first write`, async (t) => {
    const random = createRandom(3);
    const begun = beginWith(model, values[name]);
    const verdicts = new Map<string, number>();
    for (let round = 0; round < 150; round++) {
      const shape = { model: name, operations: 7, clients: 3, keys: 1, rotateAfter: Infinity };
      const valid = generateHistory(
        { ...shape, lost: 0.1, maybe: 0.1, values: ["a", "b"] },
        random,
      );
      const ops = round % 2 === 0 ? valid : corrupt(valid, random);
      const { verdict } = decide(begun, operationsOf(ops), unlimited);
      verdicts.set(verdict, (verdicts.get(verdict) ?? 0) + 1);
      const first = firstCalls(model, name, ops);
      const all = [...first, ...ops].map((op, index) => ({ ...op, index }));
      const whole = decide(model, operationsOf(all), unlimited);
      if (verdict !== whole.verdict) t.fail(`${verdict}, not ${whole.verdict}`);
    }
    t.ok((verdicts.get("valid") ?? 0) > 0 && (verdicts.get("invalid") ?? 0) > 0);
  });
}

/** The ops of an extra client that sets the history's key to the initial value. */
function firstCalls(model: Model, name: string, ops: readonly Op[]): Op[] {
  const calls = model.callsTo?.(values[name]) ?? [];
  const key = ops[0]?.key;
  return calls
    .flatMap(({ f, input }) => done(1_000_000, f, input))
    .map(([process, type, f, value], place) => ({
      index: place,
      time: 0,
      process,
      type,
      f,
      value,
      ...(key === undefined ? {} : { key }),
    }));
}

t.test("an impossible initial value is rejected with an explanation", async (t) => {
  t.throws(() => beginWith(models["counter"] as Model, "x"), { message: /expected an integer/ });
  t.throws(() => beginWith(models["set"] as Model, 4), { message: /expected a list/ });
});
