import t from "tap";
import type { Op } from "../../history/history.ts";
import { generateHistory } from "../../testing/histories.ts";
import { createRandom } from "../../testing/random.ts";
import { done, script, unlimited } from "../../testing/script.ts";
import { checker } from "./causal.ts";

type Step = readonly [process: number, f: string, key: string, value: unknown];

/** Operations that do not overlap. The value is the result of a read, or the argument of a write. */
function history(...steps: readonly Step[]): Op[] {
  const lines = steps.flatMap(([process, f, , value]) =>
    f === "read" || f === "get" ? done(process, f, undefined, value) : done(process, f, value),
  );
  return script(...lines).map((op) => ({ ...op, key: steps[op.index >> 1]?.[2] ?? "" }));
}

const check = (...steps: readonly Step[]) => checker.check(history(...steps), {}, unlimited);

t.test("the evidence is the chain from the missed write to the read", async (t) => {
  const { anomalies } = check(
    [0, "write", "post", 1],
    [0, "write", "unrelated", 2],
    [0, "write", "reply", 3],
    [1, "read", "reply", 3],
    [1, "read", "post", null],
  );
  t.match(anomalies, [{ kind: "stale-read", key: "post", operation: 8 }]);
  t.same(anomalies[0]?.related, [0, 4, 6]);
});

t.test("clients may disagree on the order of appends, but not of overwrites", async (t) => {
  const lists = check(
    [0, "append", "x", 1],
    [1, "append", "x", 2],
    [0, "read", "x", [1, 2]],
    [1, "read", "x", [2, 1]],
  );
  const registers = check(
    [0, "write", "x", 1],
    [1, "write", "x", 2],
    [0, "read", "x", 2],
    [1, "read", "x", 1],
  );
  t.equal(lists.verdict, "valid");
  t.match(registers.anomalies, [{ kind: "unordered", operation: 6, related: [0, 2, 4] }]);
});

t.test("what the checker cannot decide is not valid", async (t) => {
  t.equal(check([0, "add", "x", 1], [0, "read", "x", 1]).verdict, "unknown");
  t.equal(check([0, "append", "x", "a"], [0, "get", "x", "a"]).verdict, "unknown");
  t.equal(check([0, "write", "x", 1], [0, "write", "x", 2]).verdict, "vacuous");
  t.equal(check([0, "write", "x", 1], [1, "read", "x", 1]).verdict, "vacuous");
  const filled = history([0, "add", "x", 2], [0, "read", "x", [1, 2]]);
  t.equal(checker.check(filled, { initial: [1] }, unlimited).verdict, "unknown");
  const ops = history([0, "write", "x", 1], [0, "read", "x", 1]);
  t.equal(checker.check(ops, {}, { ...unlimited, shouldStop: () => true }).verdict, "unknown");
});

t.test("a linearizable history with many unknown outcomes is valid", async (t) => {
  for (const model of ["versioned-kv", "register", "cas-register", "append-list", "set"]) {
    const shape = { model, operations: 1500, clients: 5, keys: 3, rotateAfter: 100 };
    const ops = generateHistory({ ...shape, lost: 0.1, maybe: 0.1, values: null }, createRandom(1));
    t.equal(checker.check(ops, {}, unlimited).verdict, "valid", model);
  }
});
