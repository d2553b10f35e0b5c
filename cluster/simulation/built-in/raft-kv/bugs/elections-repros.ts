// Scripts that reproduce the planted bugs in the simulator, each under the ID of its bug. `stage` is the simulated cluster.
// `stage.favour` gives nodes the shortest election timeout, so that one of them becomes the leader.
import type { BugRepro, ReproHarness } from "../../../../interfaces/bug-repro.ts";
import type { NodeName } from "../../../../interfaces/node-env.ts";
import { goOnWithout, ledByN1 } from "./repro-scripts.ts";

/** n1 and n2 campaign in the same term and cannot reach each other. The request of n2 is late, so n3 votes for n1. */
function runTogether(stage: ReproHarness): void {
  stage.favour("n1", "n2");
  stage.cut(["n1"], ["n2"]);
  stage.cut(["n2"], ["n1"]);
  stage.must(() => stage.role("n2") === "candidate", "n2 runs");
  stage.clog(["n2"], ["n3"]);
  stage.must(() => stage.role("n1") !== "follower", "n1 runs");
  stage.must(() => stage.term("n1") === stage.term("n2"), "n1 and n2 are in the same term");
  stage.leads("n1");
}

/**
 * n1 and n2 campaign in the same term and cannot reach each other. n3 votes for n1 and is killed. After its restart, n2
 * requests its vote.
 */
export const M1: BugRepro = {
  shows: "invariant",
  nodes: 3,
  script(stage) {
    runTogether(stage);
    stage.kill("n3");
    stage.start("n3");
    stage.run(20);
    stage.unclog(["n2"], ["n3"]);
    stage.run(100);
  },
};

/** After several elections, the leader is cut off. The other nodes restart and elect a leader in an old term. */
export const M2: BugRepro = {
  shows: "anomaly",
  nodes: 3,
  script(stage) {
    for (let round = 0; round < 4; round++) {
      const old = stage.leader();
      stage.kill(old);
      stage.leader();
      stage.start(old);
      stage.run(300);
    }
    const old = stage.leader();
    const others = stage.others(old);
    stage.ok(stage.append(old));
    stage.split(others);
    stage.kill(...others);
    stage.start(...others);
    const successor = (): NodeName | undefined =>
      others.find((node) => stage.role(node) === "leader");
    stage.must(() => successor() !== undefined, "the other nodes elect a leader");
    stage.ok(stage.append(successor() ?? old));
  },
};

/** n1 is the leader, and its vote is missing from its disk. */
export const M3: BugRepro = ledByN1({ shows: "invariant" }, (stage) => {
  stage.ok(stage.append("n1"));
});

/** n3 misses a write, and starts an election when n1 is gone. */
export const M5: BugRepro = ledByN1({}, (stage) => {
  stage.split(["n1", "n2"]);
  stage.ok(stage.append("n1"));
  stage.favour("n3");
  stage.run(300);
  goOnWithout(stage, "n1");
});

/** Messages that n1 sent as leader arrive after n2 has become leader and acknowledged a write. */
export const M11: BugRepro = ledByN1({}, (stage) => {
  stage.ok(stage.append("n1"));
  stage.favour("n2");
  stage.run(200);
  stage.clog(["n1"], ["n2", "n3"]);
  stage.cut(["n2", "n3"], ["n1"]);
  stage.append("n1");
  stage.leads("n2");
  stage.ok(stage.append("n2"));
  stage.unclog(["n1"], ["n2", "n3"]);
  stage.run(50);
});

/** n5 receives no messages, but its own messages reach every node. */
export const M48: BugRepro = ledByN1({ shows: "liveness", nodes: 5 }, (stage) => {
  stage.favour();
  stage.run(200);
  const term = stage.term("n1");
  stage.cut(stage.others("n5"), ["n5"]);
  stage.run(5000);
  stage.demand(stage.term("n1") === term, "a leader that reaches four of five nodes was deposed");
});

/** One node of five is down, and stays down. */
export const M50: BugRepro = {
  shows: "liveness",
  nodes: 5,
  script(stage) {
    stage.ok(stage.append(stage.leader()));
    stage.leaveOut("n5");
    stage.run(2000);
  },
};

/**
 * n1 transfers leadership to n2, which gets the message only after n1 has aborted the transfer. After n2 has written, n1
 * serves a read under its lease.
 */
export const M51: BugRepro = ledByN1(
  { options: { leaseReads: true, heartbeatMs: 50 } },
  (stage) => {
    stage.ok(stage.append("n1"));
    stage.run(200);
    stage.clog(["n1"], ["n2"]);
    stage.order("n1", "/transfer", { to: "n2" });
    stage.run(650);
    stage.cut(["n2", "n3"], ["n1"]);
    stage.unclog(["n1"], ["n2"]);
    stage.until(() => stage.role("n2") === "leader", 100);
    stage.settle(stage.append("n2", 100));
    stage.settle(stage.read("n1", 100));
  },
);

/** n1 and n2 campaign in the same term. n2 loses, and receives a message from n1 before its next timeout. */
export const S4: BugRepro = {
  shows: "invariant",
  nodes: 3,
  script(stage) {
    runTogether(stage);
    stage.join();
    stage.run(200);
  },
};

/** n2 redirects to n1, and n1 to its successor n2, although n3 leads by now. */
export const M53: BugRepro = ledByN1({ shows: "liveness" }, (stage) => {
  const handOver = (from: string, to: string): void => {
    stage.ok(stage.append(from));
    stage.settle(...stage.others(from).map((node) => stage.read(node)));
    stage.order(from, "/transfer", { to });
    stage.leads(to);
  };
  handOver("n1", "n2");
  handOver("n2", "n3");
  const read = stage.client(stage.nodes).begin("read");
  stage.settle(read);
  stage.demand(read.completion?.type === "ok", "a client of n1 never reached the leader");
});
