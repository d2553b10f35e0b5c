// Scripts that reproduce the planted bugs in the simulator, each under the ID of its bug. `stage` is the simulated cluster.
// `stage.favour` gives nodes the shortest election timeout, so that one of them becomes the leader.
import type { BugRepro } from "../../../../interfaces/bug-repro.ts";
import { losing, overtakePut } from "../../repro-scripts.ts";
import { ledByN1 } from "./repro-scripts.ts";

const model = "versioned-kv";
const quick = { electionTimeoutMinMs: 150, electionTimeoutMaxMs: 300, heartbeatMs: 30 };

/** n1 replicates a put to its followers but receives no response, so it steps down. */
export const C1: BugRepro = ledByN1({ model, options: quick }, (stage) => {
  const a = stage.client(stage.nodes, 5000);
  stage.ok(a.begin("put", { value: "first", version: 0 }));
  stage.favour("n2");
  stage.cut(["n2", "n3"], ["n1"]);
  const call = a.begin("put", { value: "a", version: 1 });
  stage.must(() => stage.role("n1") !== "leader", "n1 steps down");
  stage.join();
  stage.settle(call);
  stage.settle(stage.client(stage.nodes, 5000).begin("get"));
});

/** Clients append one after another. */
export const C2: BugRepro = ledByN1({}, (stage) => {
  stage.ok(stage.append("n1"));
  stage.ok(stage.append("n1"));
  stage.ok(stage.read("n1"));
});

/** The response to a put is lost. The retry is redirected to the node that executed the first attempt. */
export const C3: BugRepro = ledByN1({ model }, (stage) => {
  overtakePut(stage, stage.client(stage.nodes), stage.client(["n1"]));
});

/** The response to an append is lost, and the client retries. */
export const M33: BugRepro = ledByN1({}, (stage) => {
  const append = losing(stage, "replies", () => stage.append("n1"), 200);
  stage.ok(append, stage.read("n1"));
});

/** The response to a put is lost, and another client writes before the retry. */
export const M35: BugRepro = ledByN1({ model }, (stage) => {
  overtakePut(stage, stage.client(["n1"]), stage.client(["n1"]));
});
