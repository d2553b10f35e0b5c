// Scripts that reproduce the planted bugs in the simulator, each under the ID of its bug. `stage` is the simulated cluster.
// `stage.favour` gives nodes the shortest election timeout, so that one of them becomes the leader.
import type { BugRepro } from "../../../../interfaces/bug-repro.ts";
import { growTail, ledByN1 } from "./repro-scripts.ts";

/** All nodes restart. The new leader has a slow disk, and gets a read before it has committed anything. */
export const M27: BugRepro = ledByN1({}, (stage) => {
  stage.ok(stage.append("n1"));
  stage.kill(...stage.nodes);
  stage.start(...stage.nodes);
  stage.disk("n1", { slowMs: 150 });
  stage.leads("n1");
  stage.cut(["n1"], ["n3"]);
  stage.settle(stage.read("n1"));
});

/** n1 is cut off and still believes that it is the leader. It gets a read after its successor has written. */
export const M28: BugRepro = ledByN1({}, (stage) => {
  growTail(stage, { uncommitted: 0, committed: 1 });
  stage.settle(stage.read("n1", 300));
});

/** n2 becomes leader before it knows that the last write is committed, and immediately gets a read. */
export const M29: BugRepro = ledByN1({}, (stage) => {
  stage.favour("n2");
  stage.run(200);
  stage.ok(stage.append("n1"));
  stage.split(["n2", "n3"]);
  stage.disk("n2", { slowMs: 150 });
  stage.leads("n2");
  stage.settle(stage.read("n2"));
});

/** n1 is cut off and its clock is set back. It serves a read under its lease after n2 has written. */
export const M31: BugRepro = ledByN1({ options: { leaseReads: true } }, (stage) => {
  growTail(stage, { uncommitted: 0, committed: 1 });
  stage.clock("n1", { offsetMs: -60_000, rate: 1 });
  stage.settle(stage.read("n1", 200));
});
