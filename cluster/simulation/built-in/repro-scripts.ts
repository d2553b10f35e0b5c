// Helpers for the scripts that reproduce planted bugs of kvsrv and raft-kv. `stage` is the simulated cluster.
import type { Call, HarnessClient, ReproHarness } from "../../interfaces/bug-repro.ts";

/** Drops one direction of the traffic between n1 and its clients while `begin` sends, and for a given time afterwards. */
export function losing(
  stage: ReproHarness,
  lost: "requests" | "replies",
  begin: () => Call,
  forMs = 50,
): Call {
  const [requestsPermille, repliesPermille] = lost === "requests" ? [1000, 0] : [0, 1000];
  stage.loseMessages("n1", { requestsPermille, repliesPermille });
  const call = begin();
  stage.run(forMs);
  stage.loseMessages("n1", { requestsPermille: 0, repliesPermille: 0 });
  return call;
}

/** The response to a put of `a` is lost, and `b` writes before the retry. */
export function overtakePut(stage: ReproHarness, a: HarnessClient, b: HarnessClient): void {
  stage.ok(a.begin("put", { value: "first", version: 0 }));
  const put = losing(stage, "replies", () => a.begin("put", { value: "a", version: 1 }));
  stage.ok(b.begin("put", { value: "b", version: 2 }));
  stage.settle(put);
}
