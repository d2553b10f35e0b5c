// Scripts that reproduce the planted bugs in the simulator, each under the ID of its bug. `stage` is the simulated cluster.
// `stage.favour` gives nodes the shortest election timeout, so that one of them becomes the leader.
import type { BugRepro } from "../../../../interfaces/bug-repro.ts";
import { goOnWithout, growTail, killAmidSnapshots, ledByN1 } from "./repro-scripts.ts";

/** The response to an append is lost. All nodes take a snapshot and restart before the client retries. */
export const M34: BugRepro = ledByN1({ options: { snapshotEntriesMax: 5 } }, (stage) => {
  stage.loseMessages("n1", { requestsPermille: 0, repliesPermille: 1000 });
  const call = stage.append("n1", 6000);
  stage.run(20);
  for (let count = 0; count < 10; count++) {
    stage.append("n1", 100);
    stage.run(5);
  }
  stage.kill(...stage.nodes);
  stage.loseMessages("n1", { requestsPermille: 0, repliesPermille: 0 });
  stage.start(...stage.nodes);
  stage.leads("n1");
  stage.ok(call, stage.read("n1"));
});

/** n3 receives a snapshot, makes progress, and then receives a delayed duplicate of the snapshot. */
export const M38: BugRepro = ledByN1(
  { shows: "invariant", options: { snapshotEntriesMax: 10 } },
  (stage) => {
    stage.split(["n1", "n2"]);
    for (let count = 0; count < 12; count++) stage.ok(stage.append("n1"));
    stage.shape(["n1"], ["n3"], { duplicatePermille: 1000, delayMaxMs: 300 });
    stage.join();
    for (let count = 0; count < 20; count++) {
      stage.ok(stage.append("n1"));
      stage.run(30);
    }
    stage.unclog(["n1"], ["n3"]);
    stage.favour("n3");
    stage.run(500);
    goOnWithout(stage, "n1");
  },
);

/** n1 has a long divergent log tail. n2 has committed fewer entries, and has taken a snapshot of them. */
export const M40: BugRepro = ledByN1(
  { shows: "invariant", options: { snapshotEntriesMax: 5, inflightMax: 20 } },
  (stage) => {
    growTail(stage, { uncommitted: 30, committed: 14 });
    stage.join();
    stage.run(1000);
  },
);

/** n2, whose disk is slow, is killed in the middle of a compaction. */
export const M42: BugRepro = ledByN1(
  { shows: "exit", options: { snapshotEntriesMax: 5 } },
  (stage) => {
    killAmidSnapshots(stage);
  },
);

/**
 * n2 is the leader of a new term and commits the entries that n1 appended in the old term. n3 catches up one entry at a time,
 * and takes a snapshot before it reaches the entries of the new term.
 */
export const S5: BugRepro = ledByN1(
  {
    shows: "invariant",
    options: { heartbeatMs: 400, snapshotEntriesMax: 5, batchEntriesMax: 1, inflightMax: 20 },
  },
  (stage) => {
    stage.run(200);
    stage.split(["n1", "n2"]);
    stage.cut(["n2"], ["n1"]);
    for (let count = 0; count < 10; count++) {
      stage.append("n1");
      stage.run(5);
    }
    stage.kill("n1");
    stage.favour("n2");
    stage.join();
    stage.leads("n2");
    stage.clog(["n2"], ["n3"]);
    stage.start("n1");
    stage.run(450);
    stage.unclog(["n2"], ["n3"]);
    stage.run(2000);
  },
);
