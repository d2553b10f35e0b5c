// Scripts that reproduce the planted bugs in the simulator, each under the ID of its bug. `stage` is the simulated cluster.
// `stage.favour` gives nodes the shortest election timeout, so that one of them becomes the leader.
import type { BugRepro, ReproHarness } from "../../../../interfaces/bug-repro.ts";
import type { Json } from "../../../../interfaces/node-env.ts";
import { ledByN1 } from "./repro-scripts.ts";

/** Waits until the leader has changed the membership. */
function changeMembers(stage: ReproHarness, leader: string, change: Json): void {
  const order = stage.order(leader, "/members", change);
  stage.must(() => order.status === 200, `${leader} accepts ${JSON.stringify(change)}`);
}

/**
 * n1 starts making n5 a voter, and only n5 receives the change. The next leader, n2, removes n1 before it has committed
 * anything. Now n2 and n3 see themselves as a majority of three, while n1, n4 and n5 are a majority of five.
 */
export const M44: BugRepro = ledByN1(
  { shows: "invariant", nodes: 5, options: { initialVoters: 4 } },
  (stage) => {
    stage.ok(stage.append("n1"));
    changeMembers(stage, "n1", { add: "n5" });
    stage.ok(stage.append("n1"));
    stage.must(() => stage.lastApplied("n5") === stage.lastApplied("n1"), "n5 has caught up");

    stage.favour("n2");
    stage.run(300);
    stage.split(["n1", "n5"], ["n2", "n3", "n4"]);
    stage.order("n1", "/members", { promote: "n5" });
    const before = stage.term("n4");
    stage.must(() => stage.term("n4") > before, "n4 is asked for its vote");
    stage.cut(["n2"], ["n4"]);
    stage.leads("n2");
    stage.order("n2", "/members", { remove: "n1" });
    stage.settle(stage.append("n2", 700));

    stage.split(["n1", "n4", "n5"], ["n2", "n3"]);
    stage.favour("n1");
    stage.must(() => stage.role("n1") === "leader" && stage.term("n1") > before + 1, "n1 is back");
    stage.settle(stage.append("n1"));
  },
);

/**
 * n3 is cut off while n1 and n2 remove n5 and n4, which restart and forget everything. n3 knows of neither removal, so it
 * forms a majority of five with them. None of the three has the last write.
 */
export const M46: BugRepro = ledByN1({ nodes: 5 }, (stage) => {
  stage.ok(stage.append("n1"));
  stage.run(300);
  stage.split(["n1", "n2", "n4", "n5"], ["n3"]);
  stage.ok(stage.append("n1"));
  for (const node of ["n5", "n4"]) changeMembers(stage, "n1", { remove: node });
  stage.run(200);
  stage.kill("n4", "n5");
  stage.run(100);
  stage.split(["n1", "n2"], ["n3", "n4", "n5"]);
  stage.favour("n3");
  stage.start("n4", "n5");
  stage.until(() => stage.role("n3") === "leader", 5000);
  stage.settle(stage.append("n3"), stage.read("n3"));

  stage.join();
  stage.favour();
  const leader = stage.leader();
  for (const node of ["n4", "n5"]) changeMembers(stage, leader, { add: node });
});

/** The leader n1 and two learners are cut off from the two other voters, and a write is acknowledged. */
export const M47: BugRepro = ledByN1(
  { shows: "invariant", nodes: 5, options: { initialVoters: 3 } },
  (stage) => {
    stage.ok(stage.append("n1"));
    for (const node of ["n4", "n5"]) {
      changeMembers(stage, "n1", { add: node });
      stage.must(() => stage.lastApplied(node) > 0, `${node} follows`);
    }
    stage.split(["n1", "n4", "n5"], ["n2", "n3"]);
    stage.settle(stage.append("n1", 800));
    stage.must(() => stage.role("n2") === "leader" || stage.role("n3") === "leader", "a successor");
    stage.settle(stage.append("n2"), stage.append("n3"));
  },
);

/** n1 is cut off and removes both other nodes, which elect a leader of their own. */
export const M52: BugRepro = ledByN1({ shows: "invariant" }, (stage) => {
  stage.ok(stage.append("n1"));
  stage.favour("n2");
  stage.split(["n2", "n3"]);
  for (const node of ["n2", "n3"]) stage.order("n1", "/members", { remove: node });
  stage.leads("n2");
  stage.settle(stage.append("n2"), stage.append("n1"));
});
