// Scripts that reproduce the planted bugs in the simulator, each under the ID of its bug. `stage` is the simulated cluster.
// `stage.favour` gives nodes the shortest election timeout, so that one of them becomes the leader.
import type { BugRepro } from "../../../../interfaces/bug-repro.ts";
import { goOnWithout, growTail, ledByN1 } from "./repro-scripts.ts";

/**
 * Figure 8: leader n1 has an entry on n1 and n2. n5 becomes leader and appends its own entry. n1 becomes leader again and
 * replicates its old entry to n3. n5 becomes leader again and overwrites that entry.
 */
export const M6: BugRepro = ledByN1(
  { shows: "invariant", nodes: 5, options: { batchEntriesMax: 1 } },
  (stage) => {
    stage.ok(stage.append("n1"));
    stage.run(200);
    stage.favour("n5");
    stage.run(200);
    const last = stage.lastApplied("n1");
    stage.cut(["n1"], ["n3", "n4", "n5"]);
    stage.append("n1");
    stage.run(20);
    stage.split(["n3", "n4", "n5"]);
    stage.leads("n5");
    stage.split();
    stage.favour("n1");
    stage.kill("n5");
    stage.split(["n1", "n2", "n3", "n4"]);
    stage.cut(["n1"], ["n4"]);
    stage.leads("n1");
    stage.until(() => stage.lastApplied("n1") > last, 1000);
    stage.split(["n2", "n3", "n4", "n5"]);
    stage.favour("n5");
    stage.start("n5");
    stage.run(3000);
    stage.ok(stage.append(stage.leader()));
  },
);

/** n2 receives duplicates of requests after later requests, and n3 receives none of them. Then n1 is gone. */
export const M7: BugRepro = ledByN1({}, (stage) => {
  stage.cut(["n1"], ["n3"]);
  stage.shape(["n1"], ["n2"], { duplicatePermille: 1000, delayMaxMs: 40 });
  for (let round = 0; round < 3; round++) stage.settle(stage.append("n1", 300));
  stage.run(100);
  goOnWithout(stage, "n1");
});

/** n1 has a divergent log tail when n2 reaches it again, over a link that drops half of the messages. */
export const M8: BugRepro = ledByN1({ shows: "invariant" }, (stage) => {
  growTail(stage, { uncommitted: 4, committed: 4 });
  stage.shape(["n2"], ["n1"], { lossPermille: 500 });
  stage.join();
  stage.run(1000);
});

/** n1 has a divergent log tail, which is shorter than what n2 has written when n2 reaches it again. */
export const M9: BugRepro = ledByN1({}, (stage) => {
  growTail(stage, { uncommitted: 2, committed: 5 });
  stage.favour("n1");
  stage.join();
  stage.run(300);
  stage.split(["n1", "n3"]);
  stage.run(3000);
  stage.read(stage.leader());
  stage.run(100);
});

/** n2 acknowledges one write from n1, but never receives the next. Then n1 is gone. */
export const M13: BugRepro = ledByN1({}, (stage) => {
  stage.ok(stage.append("n1"));
  stage.cut(["n1"], ["n3"]);
  stage.disk("n2", { slowMs: 20 });
  stage.append("n1");
  stage.run(5);
  stage.cut(["n1"], ["n2"]);
  stage.settle(stage.append("n1", 300));
  goOnWithout(stage, "n1");
});

/** n3 overwrites entries that n1 replicated to n2. n1 becomes leader again, and assumes that n2 still has them. */
export const M14: BugRepro = ledByN1({ nodes: 5 }, (stage) => {
  stage.favour("n3");
  stage.run(200);
  stage.cut(["n1"], ["n3", "n4", "n5"]);
  for (let count = 0; count < 4; count++) stage.append("n1");
  stage.run(50);
  stage.split(["n2", "n3", "n4", "n5"]);
  stage.leads("n3");
  stage.ok(stage.append("n3"));
  stage.favour("n1");
  stage.join();
  stage.run(500);
  stage.kill("n3");
  stage.leads("n1");
  stage.cut(["n1"], ["n2", "n5"]);
  stage.settle(stage.append("n1", 200));
  stage.start("n3");
  goOnWithout(stage, "n1", "n4");
});

/** Two of five nodes continue on their own. */
export const M16: BugRepro = ledByN1({ nodes: 5 }, (stage) => {
  stage.favour("n3");
  stage.run(200);
  stage.split(["n1", "n2"], ["n3", "n4", "n5"]);
  stage.settle(stage.append("n1", 300));
  stage.leads("n3");
  stage.ok(stage.append("n3"));
});

/** n2 has a write on disk. The leader n1 only appears to have it, and loses it in a power loss. */
export const M17: BugRepro = ledByN1({}, (stage) => {
  stage.ok(stage.append("n1"));
  stage.cut(["n1"], ["n3"]);
  stage.disk("n1", { slowMs: 300 });
  const call = stage.append("n1");
  stage.until(() => call.completion !== null, 200);
  stage.losePower("none", "n1");
  stage.split(["n1", "n3"]);
  stage.disk("n1", null);
  stage.start("n1");
  stage.ok(stage.append(stage.leader()));
});

/** n3 catches up while clients write. */
export const M18: BugRepro = ledByN1({ shows: "invariant" }, (stage) => {
  stage.split(["n1", "n2"]);
  for (let count = 0; count < 5; count++) stage.ok(stage.append("n1"));
  stage.join();
  for (let count = 0; count < 100; count++) {
    stage.append("n1");
    stage.run(1);
  }
});

/** n1 acknowledges a write while it is an isolated leader. */
export const M20: BugRepro = ledByN1({}, (stage) => {
  growTail(stage, { uncommitted: 1, committed: 1 });
});
