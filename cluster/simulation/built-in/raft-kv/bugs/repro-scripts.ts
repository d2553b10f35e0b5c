// Helpers for repros, the scripts that reproduce planted bugs in the simulator. `stage` is the simulated cluster, and
// `stage.favour` gives nodes the shortest election timeout, so that one of them becomes the leader.
import type { BugRepro, ReproHarness } from "../../../../interfaces/bug-repro.ts";

/** Builds a repro that starts when n1 is the leader. By default, it uses three nodes and shows an anomaly. */
export function ledByN1(
  setting: Partial<Omit<BugRepro, "script">>,
  script: (stage: ReproHarness) => void,
): BugRepro {
  return {
    shows: "anomaly",
    nodes: 3,
    ...setting,
    script(stage) {
      stage.favour("n1");
      stage.leads("n1");
      script(stage);
    },
  };
}

/** Cuts off the leader n1 with a divergent log tail, while n2 leads the other nodes and commits. */
export function growTail(
  stage: ReproHarness,
  { uncommitted, committed }: { readonly uncommitted: number; readonly committed: number },
): void {
  stage.favour("n2");
  stage.run(200);
  stage.split(["n2", "n3"]);
  for (let count = 0; count < uncommitted; count++) stage.append("n1");
  stage.leads("n2");
  for (let count = 0; count < committed; count++) stage.ok(stage.append("n2"));
}

/** Kills nodes and heals all links. The remaining nodes then elect a leader and write. */
export function goOnWithout(stage: ReproHarness, ...nodes: readonly string[]): void {
  stage.kill(...nodes);
  stage.join();
  stage.ok(stage.append(stage.leader()));
}

/** Repeatedly kills n2, whose disk is slow, while it takes a snapshot. */
export function killAmidSnapshots(stage: ReproHarness): void {
  stage.disk("n2", { slowMs: 30 });
  for (let count = 0; count < 5; count++) {
    for (let more = 0; more < 6; more++) stage.append("n1");
    stage.run(70);
    stage.kill("n2");
    stage.start("n2");
    stage.run(300);
  }
}
