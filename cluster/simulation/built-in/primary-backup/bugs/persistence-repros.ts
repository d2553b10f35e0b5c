import type { BugRepro } from "../../../../interfaces/bug-repro.ts";
import { get, put, readWithoutN2, withBackup } from "./repro-scripts.ts";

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
