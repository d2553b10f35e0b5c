import t from "tap";
import { checker } from "../checkers/order/linearizable.ts";
import type { Operation } from "../history/operation.ts";
import { outcomes } from "../history/operations.ts";
import { operationsOf } from "../history/operations-of.ts";
import { decide, toList } from "../linearizability/decide.ts";
import { reasonByOrders } from "../linearizability/minimal-core/core-reason.ts";
import { relax } from "../linearizability/minimal-core/relax.ts";
import { model as register } from "../models/register.ts";
import { models } from "../models.ts";
import { corrupt } from "../testing/corrupt.ts";
import { generateHistory } from "../testing/histories.ts";
import { createRandom } from "../testing/random.ts";
import { type Case, inTurn, type Step } from "../testing/reasons/case.ts";
import { ofCollections } from "../testing/reasons/collections.ts";
import { ofLists } from "../testing/reasons/lists.ts";
import { ofLocks } from "../testing/reasons/locks.ts";
import { ofStores } from "../testing/reasons/stores.ts";
import { done, failed, lost, script, unlimited } from "../testing/script.ts";

const cases = [ofStores, ofLists, ofLocks, ofCollections].flatMap(Object.entries<Case>);

t.test("mutex: a double grant names the first process as the holder", async (t) => {
  const ops = script(
    [0, "invoke", "acquire"],
    [1, "invoke", "acquire"],
    [0, "ok", "acquire"],
    [1, "ok", "acquire"],
  );
  const { anomalies } = checker.check(ops, { model: "mutex" }, unlimited);
  t.match(anomalies, [{ operation: 1, related: [0], expected: /client 0: acquire/ }]);
});

t.test("an anomaly names its pattern, its class and the role of each operation", async (t) => {
  const diagnosisOf = (model: string, ...steps: Step[]) =>
    checker.check(inTurn(...steps), { model }, unlimited).anomalies[0]?.diagnosis;
  const put = (value: string, version: number): Step => [0, "put", { value, version }];
  const get: Step = [1, "get", undefined, { value: "a", version: 1 }];

  t.strictSame(diagnosisOf("versioned-kv", put("a", 0), put("b", 1), get), {
    pattern: "older-version",
    class: "stale-read",
    rival: 2,
    source: 0,
  });
  t.match(diagnosisOf("set", [0, "add", 7], [1, "read", undefined, []]), {
    pattern: "missing-element",
    rival: 0,
    element: "7",
  });
  t.match(diagnosisOf("mutex", [0, "acquire", null], [1, "acquire", null]), {
    pattern: "two-holders",
    rival: 0,
  });
});

t.test(
  "register: the reasons for a timely core respect the other operations' returns",
  async (t) => {
    const write = (value: string) => done(0, "write", value);
    const round = [...write("a"), ...write("b"), ...done(0, "read", undefined, "a")];
    const operations = operationsOf(script(...lost(1, "write", "a"), ...round, ...round));
    const rows = Int32Array.from({ length: operations.count }, (_, row) => row);
    const kept = [2, 3, 5, 6];
    const all = toList(relax(register, operations, rows, kept, true), rows);
    const core = all.filter((_, row) => kept.includes(row));
    t.match(
      register.reason?.(core, all),
      /"a" must have been set 2 times, but only one .* at those times/,
    );
    const traits = { isMinimal: true, areOthersTimely: true };
    t.match(reasonByOrders(register, core, null, traits), /between its invocation and its return/);
  },
);

t.test("register: a cas that finds no key needs no earlier write", async (t) => {
  const ops = script(...failed(0, "cas", [null, 1], "ErrNoKey"), ...done(0, "write", 2));
  const all = toList(operationsOf(ops), Int32Array.of(0, 1));
  t.equal(register.reason?.(all, all), undefined);
});

for (const [name, { model, kind, core, ops, reason }] of cases) {
  t.test(`${model}: ${name}`, async (t) => {
    const { verdict, anomalies } = checker.check(ops, { model }, unlimited);
    const [anomaly] = anomalies;
    t.equal(verdict, "invalid");
    t.equal(anomaly?.reason, reason);
    t.same(
      anomaly?.core?.map(({ index }) => index),
      core,
    );
    t.equal(anomaly?.isMinimal, true);
    t.equal(anomaly?.kind, kind);
    t.equal(anomaly?.operation, core.at(-1));
    for (const { expected, observed } of anomaly?.core ?? [])
      t.match(`${expected}|${observed}`, /.\|./);
  });
}

for (const [name, model] of Object.entries(models)) {
  t.test(`${name}: a history that has an order gets no reason`, async (t) => {
    const random = createRandom(9);
    const wrong: string[] = [];
    let asked = 0;
    for (let round = 0; round < 24; round++) {
      const shape = { model: name, operations: 10, clients: 3, keys: 1, rotateAfter: Infinity };
      const values = round % 2 === 0 ? null : ["a", "b"];
      const history = generateHistory({ ...shape, lost: 0.1, maybe: 0.1, values }, random);
      const operations = operationsOf(round % 4 < 2 ? history : corrupt(history, random));
      const rows = Int32Array.from({ length: operations.count }, (_, row) => row);
      for (let turn = 0; turn < 20; turn++) {
        const kept = [...rows].filter(
          (row) => operations.outcome[row] !== outcomes.open && random.chance(0.4),
        );
        if (kept.length < 2 || kept.length > 6) continue;
        const relaxed = relax(
          model,
          operations,
          rows,
          kept,
          name.endsWith("register") && turn % 2 === 0,
        );
        if (decide(model, relaxed, unlimited).verdict !== "valid") continue;
        const all = toList(
          relaxed,
          Int32Array.from({ length: relaxed.count }, (_, row) => row),
        );
        const indexes = new Set(kept.map((row) => operations.index[row]));
        const core = all
          .filter(({ index }) => indexes.has(index))
          .sort((a, b) => a.return - b.return);
        asked++;
        const culprit = core.at(-1) as Operation;
        const reason = model.explain?.(all, culprit)?.reason ?? model.reason?.(core, all);
        if (reason !== undefined) wrong.push(reason);
      }
    }
    t.same(wrong, []);
    t.ok(asked > 50, `${asked} sets with an order`);
  });
}

t.test("a wrong rejection is not blamed on a value that is written later", async (t) => {
  const ops = script(
    ...lost(1, "write", 1),
    ...done(0, "write", 2),
    ...failed(0, "cas", [2, 3], "ErrVersion"),
    [0, "invoke", "cas", [2, 4]],
    ...lost(2, "cas", [50, 51]),
    [0, "ok", "cas"],
  );
  const [anomaly] = checker.check(ops, { model: "cas-register" }, unlimited).anomalies;

  t.match(anomaly?.reason, /2 must be set/);
  t.notMatch(anomaly?.reason, /51/);
});

t.test("register: counting explains a lost update after a long chain of cas", async (t) => {
  const chain = Array.from({ length: 1_500 }, (_, from) => done(0, "cas", [from, from + 1]));
  const ops = script(
    ...done(0, "write", 0),
    ...chain.flat(),
    [1, "invoke", "cas", [1_500, 1_501]],
    ...done(0, "cas", [1_500, 1_501]),
    [1, "ok", "cas"],
  );
  const [anomaly] = checker.check(ops, { model: "cas-register" }, unlimited).anomalies;
  t.match(anomaly?.reason, /1500 must be set twice/);
});

for (const [name, changes] of Object.entries({
  "millions of chains": Array.from({ length: 50 }, (_, at) => [
    1 + (at % 5),
    1 + Math.floor(at / 10),
  ]),
  "a very long chain": Array.from({ length: 20_000 }, (_, at) => [
    1 + (at % 500),
    1 + ((at + 1) % 500),
  ]),
})) {
  t.test(`register: counting gives up if lost cas operations form ${name}`, async (t) => {
    const steps = changes.flatMap((pair, client) => lost(client + 1, "cas", pair));
    const operations = operationsOf(
      script(
        ...steps,
        ...lost(99_999, "write", 2),
        ...done(0, "write", 0),
        ...done(0, "read", undefined, 1),
      ),
    );
    const all = toList(
      operations,
      Int32Array.from(operations.index.keys()).slice(0, operations.count),
    );
    // The history has an order, so any reason would be false.
    t.equal(register.reason?.(all.slice(-2), all), undefined);
  });
}
