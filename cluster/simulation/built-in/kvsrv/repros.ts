// The scripts that expose each planted bug, exported by bug ID.
import type { BugRepro, Call, HarnessClient, ReproHarness } from "../../../interfaces/bug-repro.ts";
import { losing, overtakePut } from "../repro-scripts.ts";

/** Builds a repro in which two clients of the server observe an anomaly. */
function twoClients(
  model: string,
  script: (stage: ReproHarness, a: HarnessClient, b: HarnessClient) => void,
): BugRepro {
  return {
    shows: "anomaly",
    nodes: 1,
    model,
    script: (stage) => script(stage, stage.client(["n1"]), stage.client(["n1"])),
  };
}

/** Two puts at one version, one after the other. */
export const K1: BugRepro = twoClients("versioned-kv", (stage, a, b) => {
  stage.ok(a.begin("put", { value: "a", version: 0 }));
  stage.settle(b.begin("put", { value: "b", version: 0 }));
});

/** A key is created and then read. */
export const K2: BugRepro = twoClients("versioned-kv", (stage, a, b) => {
  stage.ok(a.begin("put", { value: "a", version: 0 }));
  stage.settle(b.begin("get"));
});

/** Two puts at one version arrive within a millisecond. */
export const K3: BugRepro = twoClients("versioned-kv", (stage, a, b) => {
  stage.ok(a.begin("put", { value: "first", version: 0 }));
  const put = a.begin("put", { value: "a", version: 1 });
  stage.settle(put, b.begin("put", { value: "b", version: 1 }));
});

/** A put arrives a millisecond after a get. */
export const K5: BugRepro = twoClients("versioned-kv", (stage, a, b) => {
  stage.ok(a.begin("put", { value: "first", version: 0 }));
  const get = b.begin("get");
  stage.run(1);
  stage.settle(get, a.begin("put", { value: "second", version: 1 }));
});

/** The response to a put is lost, and another client writes before the retry. */
export const K4: BugRepro = twoClients("versioned-kv", (stage, a, b) => {
  overtakePut(stage, a, b);
  stage.settle(b.begin("get"));
});

/** A put request is lost, and its retry is acknowledged. */
export const S1: BugRepro = twoClients("versioned-kv", (stage, a) => {
  stage.settle(losing(stage, "requests", () => a.begin("put", { value: "a", version: 0 })));
});

/** The client sees that the lock is free. Then its put, or the response to it, is lost. */
function acquireLosing(
  stage: ReproHarness,
  client: HarnessClient,
  lost: "requests" | "replies",
): Call {
  const acquire = client.begin("acquire");
  stage.run(0.1);
  return losing(stage, lost, () => acquire);
}

/** The put of an acquire is lost, and another client takes the lock before the retry. */
export const L1: BugRepro = twoClients("mutex", (stage, a, b) => {
  const acquire = acquireLosing(stage, a, "requests");
  stage.ok(b.begin("acquire"));
  stage.settle(acquire);
});

/** The response to the put of an acquire is lost. */
export const L2: BugRepro = twoClients("mutex", (stage, a) => {
  stage.settle(acquireLosing(stage, a, "replies"));
});

/** The response to a release is lost, and another client takes the lock before the retry. */
export const L3: BugRepro = twoClients("mutex", (stage, a, b) => {
  stage.ok(a.begin("acquire"));
  const release = losing(stage, "replies", () => a.begin("release"));
  stage.ok(b.begin("acquire"));
  stage.settle(release);
  stage.settle(a.begin("acquire"));
});
