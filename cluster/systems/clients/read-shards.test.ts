import t from "tap";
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
