// Scripts that reproduce the planted bugs in the simulator, each under the ID of its bug. `stage` is the simulated cluster.
// `stage.favour` gives nodes the shortest election timeout, so that one of them becomes the leader.
import type { BugRepro } from "../../../../interfaces/bug-repro.ts";
import { goOnWithout, growTail, killAmidSnapshots, ledByN1 } from "./repro-scripts.ts";

/** A write is acknowledged, and all nodes lose power before it reaches their disks. */
export const M21: BugRepro = ledByN1({}, (stage) => {
  stage.ok(stage.append("n1"));
  for (const node of stage.nodes) stage.disk(node, { slowMs: 50 });
  const call = stage.append("n1");
  stage.until(() => call.completion !== null, 500);
  stage.losePower("none", ...stage.nodes);
  stage.start(...stage.nodes);
  stage.ok(stage.append(stage.leader()));
});

/** n2 cannot write to its disk, but responds as if it had. Then n2 restarts, and n1 is gone. */
export const M22: BugRepro = ledByN1({}, (stage) => {
  stage.ok(stage.append("n1"));
  stage.cut(["n1"], ["n3"]);
  stage.disk("n2", { isFull: true });
  stage.settle(stage.append("n1", 300));
  stage.kill("n2");
  stage.disk("n2", null);
  stage.start("n2");
  goOnWithout(stage, "n1");
});

/** n2 loses power in the middle of a write. Then n2 restarts, and n1 is gone. */
export const M23: BugRepro = ledByN1({}, (stage) => {
  stage.split(["n1", "n2"]);
  for (let count = 0; count < 3; count++) stage.ok(stage.append("n1"));
  stage.disk("n2", { slowMs: 100 });
  stage.append("n1");
  stage.run(20);
  stage.losePower("torn", "n2");
  stage.disk("n2", null);
  stage.start("n2");
  goOnWithout(stage, "n1");
});

/** n2, whose disk is slow, is killed while it takes a snapshot. It becomes leader when n1 is gone. */
export const M24: BugRepro = ledByN1({ options: { snapshotEntriesMax: 5 } }, (stage) => {
  killAmidSnapshots(stage);
  stage.disk("n2", null);
  stage.favour("n2");
  stage.run(1000);
  goOnWithout(stage, "n1");
});

/** n1 and n2 have a write. Then the log of n2 is corrupted, n2 restarts, and n1 is gone. */
export const M25: BugRepro = ledByN1({ options: { inflightMax: 20 } }, (stage) => {
  stage.split(["n1", "n2"]);
  for (let count = 0; count < 3; count++) stage.ok(stage.append("n1"));
  // More entries keep the corruption away from the end of the log, where it would look like a torn write.
  stage.cut(["n2"], ["n1"]);
  for (let count = 0; count < 12; count++) {
    stage.append("n1");
    stage.run(5);
  }
  stage.kill("n1", "n2");
  stage.disk("n2", { rotPermille: 500 });
  stage.start("n2");
  stage.run(100);
  stage.disk("n2", null);
  stage.join();
  stage.run(3000);
  const leader = stage.leaderNow();
  if (leader !== null) stage.ok(stage.append(leader));
  stage.leaveOut("n2");
});

/** n1 is cut off with a write that no other node has, and restarts. */
export const M26: BugRepro = ledByN1({}, (stage) => {
  growTail(stage, { uncommitted: 1, committed: 1 });
  stage.kill("n1");
  stage.start("n1");
  stage.favour("n1");
  stage.run(50);
  stage.join();
  stage.run(300);
  stage.kill("n2");
  stage.leads("n1");
  stage.ok(stage.append("n1"), stage.read("n1"));
});
