import t from "tap";
import { snapshotOf } from "./snapshot-of.ts";

const place = {
  lastIncludedIndex: 6,
  lastIncludedTerm: 2,
  members: { voters: ["n1"], learners: [] },
};

t.test("a text is made when it is first read, and once", async (t) => {
  let calls = 0;
  const snapshot = snapshotOf(place, () => `call ${++calls}`);

  t.match(snapshot, place);
  t.equal(calls, 0);
  t.same([snapshot.data, snapshot.data], ["call 1", "call 1"]);
});

t.test("on a disk both kinds are the same record", async (t) => {
  const record = JSON.stringify({ ...place, data: "state" });

  t.equal(JSON.stringify(snapshotOf(place, "state")), record);
  t.equal(JSON.stringify(Object.freeze(snapshotOf(place, () => "state"))), record);
});
