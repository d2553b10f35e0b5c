// Scripts that reproduce the planted bugs in the simulator, each under the ID of its bug. `stage` is the simulated cluster.
import type { BugRepro, Call, ReproHarness, SentFrame } from "../../../interfaces/bug-repro.ts";
import type { Site, Step } from "./messages.ts";
import { createSiteMap } from "./site-map.ts";

const siteOf = createSiteMap({ shardsOfA: 4, shardsOfB: 4, shardsOfC: 4 });
const keysAt = (site: Site): string[] =>
  Array.from({ length: 40 }, (_, at) => `k${at}`).filter((key) => siteOf(key) === site);
const [[x = ""], [y = "", other = ""]] = [keysAt("A"), keysAt("B")];

const begin = (stage: ReproHarness, ...steps: Step[]): Call =>
  stage.client(stage.nodes, 5000).begin("txn", steps);
const writeBoth = (stage: ReproHarness): Call =>
  begin(stage, ["append", x, "both"], ["append", y, "both"]);
const readBoth = (stage: ReproHarness): Call => begin(stage, ["r", x, null], ["r", y, null]);
const sent =
  (type: string, group: string) =>
  (frame: SentFrame): boolean =>
    frame["type"] === type && frame["group"] === group;

/** n1 is the coordinator but no site's leader, so their messages cross the network. Finally, a client reads both keys. */
function repro(script: BugRepro["script"], shows: BugRepro["shows"] = "anomaly"): BugRepro {
  return {
    shows,
    nodes: 3,
    model: "list-append",
    options: { snapshotEntriesMax: 4 },
    script(stage) {
      stage.hold(
        ({ type, group, from }) =>
          type === "preVote" && (group === "coordinator") !== (from === "n1"),
      );
      stage.run(4000);
      script(stage);
      stage.run(5000);
      const read = readBoth(stage);
      stage.settle(read);
      stage.demand(read.completion?.type === "ok", "the keys can no longer be read");
    },
  };
}

const crashAt =
  (step: string) =>
  (stage: ReproHarness): void => {
    writeBoth(stage);
    stage.crashAt("n1", step);
    stage.run(1000);
    stage.start("n1");
  };

/** Runs `meanwhile` when site A has applied a transaction and site B is still in doubt. */
const halfCommitted =
  (meanwhile: BugRepro["script"]) =>
  (stage: ReproHarness): void => {
    let first: unknown;
    const release = stage.hold((frame) => {
      if (!sent("commit", "B")(frame)) return false;
      const { id } = frame["message"] as { readonly id: number };
      first ??= id;
      return id === first;
    });
    stage.ok(writeBoth(stage));
    stage.run(20);
    meanwhile(stage);
    release();
  };

function commitOthers(stage: ReproHarness): void {
  for (let count = 0; count < 8; count++) stage.ok(begin(stage, ["append", other, count]));
  stage.run(500);
}

const restartInDoubt = halfCommitted((stage) => {
  commitOthers(stage);
  stage.kill(...stage.nodes);
  stage.start(...stage.nodes);
});

/** The decision reaches the other nodes, but their acknowledgements do not reach n1. */
function logUnheard(stage: ReproHarness): () => void {
  const release = stage.hold(sent("appendEntriesReply", "coordinator"));
  stage.settle(writeBoth(stage));
  return release;
}

/** The scripts that expose each bug to a client, by bug ID. */
export const repros: Readonly<Record<string, BugRepro>> = {
  T1: repro(crashAt("after-first-commit")),
  T2: repro(crashAt("after-first-commit")),
  T3: repro((stage) => {
    const holds = [sent("prepare", "B"), sent("abort", "A")].map(stage.hold);
    stage.settle(writeBoth(stage));
    stage.run(500);
    for (const release of holds) release();
  }),
  T4: repro(halfCommitted((stage) => stage.settle(readBoth(stage)))),
  T5: repro((stage) => {
    const release = stage.hold(
      (frame) => sent("prepare", "B")(frame) && frame["isRelayed"] === false && frame.from === "n1",
    );
    stage.ok(writeBoth(stage));
    stage.run(100);
    release();
  }),
  T6: repro(restartInDoubt),
  T7: repro((stage) => {
    let count = 0;
    const release = stage.hold((frame) => sent("prepare", "B")(frame) && count++ === 0);
    const first = begin(stage, ["r", x, null], ["append", y, "first"]);
    stage.run(30);
    const second = begin(stage, ["r", y, null], ["append", x, "second"]);
    stage.run(30);
    release();
    stage.settle(first, second);
  }),
  T8: repro((stage) => {
    const releaseAborts = stage.hold(sent("abort", "A"));
    const release = logUnheard(stage);
    stage.leads("n1");
    stage.run(300);
    release();
    stage.run(2000);
    releaseAborts();
  }),
  T9: repro(halfCommitted(commitOthers)),
  T10: repro((stage) => {
    const release = stage.hold(sent("prepare", "B"));
    writeBoth(stage);
    stage.run(500);
    release();
  }),
  T11: repro(crashAt("before-decision"), "liveness"),
  T12: repro(restartInDoubt),
  T13: repro((stage) => logUnheard(stage)()),
};
