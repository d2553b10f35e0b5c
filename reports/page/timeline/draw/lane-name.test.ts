import t from "tap";
import { laneNames } from "./lane-name.ts";

// One lane in which client 3 calls at 0 and 10, and client 9 at 20. Each call takes 5.
const table = {
  laneCount: 1,
  call: Float64Array.of(0, 10, 20),
  took: Float64Array.of(5, 5, 5),
  outcome: Uint8Array.of(0, 0, 0),
  process: Int32Array.of(3, 3, 9),
  laneRows: () => Int32Array.of(0, 1, 2),
};

t.test("a lane is named after the client that uses it in the visible range", async (t) => {
  t.equal(laneNames(table, 0, { from: 0, to: 19 })[0], "client 3");
  t.equal(
    laneNames(table, 0, { from: 0, to: 20 }).join(),
    "client 3 …,client 3,3",
    "another one follows",
  );
  t.equal(laneNames(table, 0, { from: 16, to: 30 })[0], "client 9");
  t.equal(laneNames(table, 0, { from: 16, to: 19 })[0], "client 9", "idle: whoever comes next");
  t.equal(laneNames(table, 0, { from: 90, to: 99 })[0], "client 9", "over: whoever was last");
});

t.test("a lane has no name until the operations are loaded", async (t) => {
  t.equal(laneNames({ ...table, laneCount: 0 }, 0, { from: 0, to: 9 })[0], "");
});
