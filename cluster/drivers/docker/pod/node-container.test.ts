import t from "tap";
import { exitDeadline } from "./node-container.ts";

t.test("a node may exit during a fault and for 10 s after it", async (t) => {
  t.equal(exitDeadline(new Set(["disk fault"]), 0, 5000), Infinity);
  t.equal(exitDeadline(new Set(), Infinity, 5000), 15_000);
  t.equal(exitDeadline(new Set(), 15_000, 9000), 15_000, "a repeated heal does not extend it");
  t.equal(exitDeadline(new Set(), 0, 5000), 0, "a heal gives nothing to a new process");
});
