import type {
  BugRepro,
  Call,
  HarnessClient,
  ReproHarness,
} from "../../../../interfaces/bug-repro.ts";
import { losing, twoClients } from "../../repro-scripts.ts";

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
export const L1: BugRepro = twoClients({ nodes: 1, model: "mutex" }, (stage, a, b) => {
  const acquire = acquireLosing(stage, a, "requests");
  stage.ok(b.begin("acquire"));
  stage.settle(acquire);
});

/** The response to the put of an acquire is lost. */
export const L2: BugRepro = twoClients({ nodes: 1, model: "mutex" }, (stage, a) => {
  stage.settle(acquireLosing(stage, a, "replies"));
});

/** The response to a release is lost, and another client takes the lock before the retry. */
export const L3: BugRepro = twoClients({ nodes: 1, model: "mutex" }, (stage, a, b) => {
  stage.ok(a.begin("acquire"));
  const release = losing(stage, "replies", () => a.begin("release"));
  stage.ok(b.begin("acquire"));
  stage.settle(release);
  stage.settle(a.begin("acquire"));
});
