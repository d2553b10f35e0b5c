import t from "tap";
import { snapshotOf } from "./snapshot-of.ts";

const place = {
  lastIncludedIndex: 6,
  lastIncludedTerm: 2,
  members: { voters: ["n1"], learners: [] },
};

t.test("a lazy snapshot is serialized once, when it is first read", async (t) => {
  let calls = 0;
  const snapshot = snapshotOf(place, () => `call ${++calls}`);

  t.match(snapshot, place);
  t.equal(calls, 0);
  t.same([snapshot.data, snapshot.data], ["call 1", "call 1"]);
});

t.test("lazy and eager snapshots are the same record on disk", async (t) => {
  const record = JSON.stringify({ ...place, data: "state" });

  t.equal(JSON.stringify(snapshotOf(place, "state")), record);
  t.equal(JSON.stringify(Object.freeze(snapshotOf(place, () => "state"))), record);
});
