import type { BugRepro, HarnessClient } from "../../../../interfaces/bug-repro.ts";
import { get, put, readWithoutN2, withBackup } from "./repro-scripts.ts";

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
