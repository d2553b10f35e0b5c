import t from "tap";
import { ProgramStatus } from "./program-status.ts";
import { readShard, readShards } from "./read-shards.ts";

t.test("shards are read, or refused with their form", async (t) => {
  t.strictSame(readShards({ a: { leader: true, term: "3" }, b: { leader: false, term: null } }), {
    a: { leader: true, term: 3 },
    b: { leader: false },
  });
  for (const wrong of [undefined, ["a"], { a: true }, { a: null }, { a: { leader: "true" } }])
    t.throws(() => readShards(wrong), /must be a mapping such as/);
  t.throws(() => readShards({ ...Array(1001).fill({ leader: true }) }), /the limit is 1000/);
});

t.test("a name has no control characters, and an empty name is no shard", async (t) => {
  t.same(Object.keys(readShards({ "a\nb": { leader: true } })), ["a%0Ab"]);
  t.strictSame(["a\nb", "", 0].map(readShard), [{ shard: "a%0Ab" }, {}, { shard: "0" }]);
});

t.test("a status with `leader` may have an unrelated `shards`", async (t) => {
  const statusOf = (value: object) => {
    const ask = (_user: unknown, _call: unknown, _ms: number, done: (answer: object) => void) =>
      done({ type: "ok", value });
    return new ProgramStatus({ untilReady: () => null, ask } as never, ["n1"]).of("n1", 60_000);
  };
  t.same(await statusOf({ leader: true, shards: { total: 3 } }), { role: "leader" });
  await t.rejects(statusOf({ shards: { total: 3 } }), /must be a mapping/);
});
