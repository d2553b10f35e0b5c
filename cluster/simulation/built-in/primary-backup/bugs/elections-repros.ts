import type { BugRepro, ReproHarness } from "../../../../interfaces/bug-repro.ts";
import { get, put, withBackup } from "./repro-scripts.ts";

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
