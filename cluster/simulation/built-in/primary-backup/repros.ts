// The scripts that expose each planted bug, exported by bug ID.
import type { BugRepro, Call, HarnessClient, ReproHarness } from "../../../interfaces/bug-repro.ts";

/** Builds a repro with conditional puts. It starts when n2 is primary, n3 is its backup, and one put has completed. */
function withBackup(script: (stage: ReproHarness) => void): BugRepro {
  return {
    shows: "anomaly",
    nodes: 3,
    model: "versioned-kv",
    script(stage) {
      stage.leads("n2");
      // Enough time for n3 to join.
      stage.run(1000);
      stage.ok(put(stage, "n2", "first", 0));
      script(stage);
    },
  };
}

function put(
  stage: ReproHarness,
  node: string,
  value: string,
  version: number,
  timeoutMs = 1000,
): Call {
  return stage.client([node], timeoutMs).begin("put", { value, version });
}

function get(stage: ReproHarness, node: string): Call {
  return stage.client([node]).begin("get");
}

/** Reads from n3 once n2 is gone. */
function readWithoutN2(stage: ReproHarness): void {
  stage.kill("n2");
  stage.join();
  stage.leads("n3");
  stage.ok(get(stage, "n3"));
}

/** Isolates n2, so that n3 takes over. */
function takeOver(stage: ReproHarness): void {
  stage.split(["n1", "n3"], ["n2"]);
  stage.leads("n3");
}

/** n2 accepts a put while it is isolated. */
export const P1: BugRepro = withBackup((stage) => {
  stage.split(["n1", "n3"], ["n2"]);
  stage.settle(put(stage, "n2", "second", 1, 300));
  readWithoutN2(stage);
});

/** Many clients write concurrently, and half of the messages from n2 to n3 are lost. */
export const P2: BugRepro = withBackup((stage) => {
  const keys = ["a", "b", "c", "d", "e", "f"];
  const client = (node: string): HarnessClient => stage.client([node]);
  stage.shape(["n2"], ["n3"], { lossPermille: 500 });
  stage.settle(...keys.map((key) => client("n2").begin("put", { value: key, version: 0 }, key)));
  readWithoutN2(stage);
  stage.ok(...keys.map((key) => client("n3").begin("get", undefined, key)));
});

/** Shortly after n2 accepts a put, it learns that it was deposed. */
export const P3: BugRepro = withBackup((stage) => {
  stage.split(["n1", "n3"], ["n2"]);
  stage.run(450);
  const call = put(stage, "n2", "second", 1, 3000);
  stage.leads("n3");
  stage.join();
  stage.settle(call);
  stage.ok(get(stage, "n3"));
});

/** The response to an append is lost. Then n3 joins, n2 is killed, and the client retries the append. */
export const P4: BugRepro = {
  shows: "anomaly",
  nodes: 3,
  script(stage) {
    stage.leads("n2");
    stage.kill("n3");
    stage.run(1000);
    const client = stage.client(["n2", "n3"], 8000);
    stage.loseMessages("n2", { requestsPermille: 0, repliesPermille: 1000 });
    const call = client.begin("append", "element");
    stage.run(100);
    const view = stage.term("n2");
    stage.start("n3");
    stage.must(() => stage.term("n3") > view, "n3 is the backup again");
    stage.kill("n2");
    stage.leads("n3");
    stage.settle(call);
    stage.ok(stage.read("n3"));
    // The arbiter has no data that could fall behind, and the other nodes continue without it.
    stage.leaveOut("n1");
  },
};

/** n3 rejoins, and a put completes while the state is in transit. */
export const P12: BugRepro = withBackup((stage) => {
  stage.kill("n3");
  stage.run(1000);
  const release = stage.hold(({ type }) => type === "state");
  stage.start("n3");
  stage.run(400);
  stage.ok(put(stage, "n2", "second", 1));
  release();
  stage.run(1000);
  readWithoutN2(stage);
});

/** A key is read before and after a failover. */
export const P13: BugRepro = {
  ...withBackup((stage) => {
    const before = JSON.stringify(stage.look("n2", "/kv/k"));
    readWithoutN2(stage);
    stage.demand(JSON.stringify(stage.look("n3", "/kv/k")) === before, "the stamp has changed");
  }),
  shows: "liveness",
};

/** A client reads from n2 after n3 has taken over and written. */
export const P5: BugRepro = withBackup((stage) => {
  takeOver(stage);
  stage.ok(put(stage, "n3", "second", 1));
  stage.settle(get(stage, "n2"));
});

/** n2 and n3 cannot reach each other, but both reach the arbiter. */
function writeToBoth(stage: ReproHarness): void {
  stage.cut(["n2"], ["n3"]);
  stage.cut(["n3"], ["n2"]);
  stage.run(1000);
  stage.settle(put(stage, "n2", "of n2", 1, 300), put(stage, "n3", "of n3", 1, 300));
}

export const P6: BugRepro = withBackup(writeToBoth);

/** The proposal of n2 reaches the arbiter after the proposal of n3. */
export const P7: BugRepro = withBackup((stage) => {
  stage.shape(["n2"], ["n1"], { delayMaxMs: 250 });
  writeToBoth(stage);
});

/** n2 is killed while its state is in transit to n3. */
export const P8: BugRepro = withBackup((stage) => {
  stage.kill("n3");
  stage.run(1000);
  stage.ok(put(stage, "n2", "second", 1));
  stage.clog(["n2"], ["n3"]);
  stage.start("n3");
  stage.run(400);
  stage.kill("n2");
  stage.unclog(["n2"], ["n3"]);
  if (stage.until(() => stage.leaderNow() === "n3", 2000)) stage.ok(get(stage, "n3"));
});

/** The arbiter restarts. Then n2 fails, and n3 asks to take over. */
export const P9: BugRepro = {
  ...withBackup((stage) => {
    stage.kill("n1");
    stage.start("n1");
    stage.kill("n2");
    const hasTakenOver = stage.until(() => stage.role("n3") === "leader", 5000);
    stage.demand(hasTakenOver, "the backup did not take over");
  }),
  shows: "liveness",
};

/** n3 loses power before a put is on its disk. Then n2 loses power. */
export const P10: BugRepro = withBackup((stage) => {
  stage.disk("n3", { slowMs: 300 });
  stage.settle(put(stage, "n2", "second", 1, 200));
  stage.losePower("none", "n3");
  stage.disk("n3", null);
  stage.start("n3");
  readWithoutN2(stage);
});

/** n2 loses power before a put is on its disk, although n3 has the put. After a restart, n2 accepts another put. */
export const P11: BugRepro = withBackup((stage) => {
  stage.disk("n2", { slowMs: 300 });
  stage.settle(put(stage, "n2", "lost", 1, 100));
  stage.losePower("none", "n2");
  stage.disk("n2", null);
  stage.start("n2");
  stage.run(400);
  stage.settle(put(stage, stage.leader(), "second", 1));
  stage.run(1500);
  readWithoutN2(stage);
});

/** n3 takes over and writes. After a restart, n3 reaches only n2, which missed the failover. */
export const P14: BugRepro = withBackup((stage) => {
  const release = stage.hold(({ from, to }) => from === "n2" || to === "n2");
  stage.run(1000);
  stage.ok(put(stage, "n3", "second", 1));
  stage.kill("n1", "n3");
  release();
  stage.start("n3");
  stage.run(300);
  stage.settle(get(stage, "n2"));
});
