// Scripts that reproduce the planted bugs in the simulator, each under the ID of its bug. `stage` is the simulated cluster.
// `stage.favour` gives nodes the shortest election timeout, so that one of them becomes the leader.
import type { BugRepro, HarnessClient, ReproHarness } from "../../../interfaces/bug-repro.ts";

/** `writer` has a session at the leader, n1, and has created `k`. `reader` has a session at n2, and watches `k`. */
type Cast = { readonly writer: HarnessClient; readonly reader: HarnessClient };

function repro(script: (stage: ReproHarness, cast: Cast) => void): BugRepro {
  return {
    shows: "anomaly",
    nodes: 3,
    model: "znodes",
    options: { snapshotEntriesMax: 4 },
    checks: [{ checker: "znodes", options: { fresh: "after-sync", expiresWithinMs: 4000 } }],
    script(stage) {
      stage.favour("n1");
      stage.leads("n1");
      const [writer, reader] = [stage.client(["n1", "n2"], 4000), stage.client(["n2"], 4000)];
      stage.ok(writer.begin("create", { value: "first" }));
      stage.ok(reader.begin("watch"));
      script(stage, { writer, reader });
    },
  };
}

/** Writes more entries than the log holds between two snapshots. */
function writeMany(stage: ReproHarness, client: HarnessClient, pauseMs = 0): void {
  for (let count = 0; count < 12; count++) {
    stage.ok(client.begin("set", { value: `v${count}` }));
    stage.run(pauseMs);
  }
}

function restartAll(stage: ReproHarness): void {
  stage.run(200);
  stage.kill(...stage.nodes);
  stage.start(...stage.nodes);
  stage.leader();
}

const changeAndRead = repro((stage, { writer, reader }) => {
  writeMany(stage, writer, 20);
  stage.ok(reader.begin("sync-get"));
});

const leaveLock = (meanwhile: (stage: ReproHarness) => void): BugRepro =>
  repro((stage, { writer, reader }) => {
    stage.ok(reader.begin("create-ephemeral", { value: "held" }, "lock"));
    stage.ok(reader.begin("drop-session"));
    writeMany(stage, writer);
    meanwhile(stage);
    writeMany(stage, writer, 500);
    stage.ok(writer.begin("get", undefined, "lock"));
  });

/** The scripts that expose each bug to a client, by bug ID. */
export const repros: Readonly<Record<string, BugRepro>> = {
  Z1: repro((stage, { writer }) => {
    stage.cut(["n1"], ["n2"]);
    writeMany(stage, writer);
    stage.ok(writer.begin("move-session"));
    stage.ok(writer.begin("get"));
  }),
  Z2: changeAndRead,
  Z3: repro((stage, { writer, reader }) => {
    stage.favour("n2");
    stage.split(["n2", "n3"]);
    stage.leads("n2");
    stage.ok(reader.begin("set", { value: "second" }));
    stage.settle(writer.begin("sync-get"));
  }),
  Z4: leaveLock(() => undefined),
  Z5: repro((stage, { writer }) => {
    stage.ok(writer.begin("create-sequential", { value: "a" }, "next"));
    writeMany(stage, writer);
    restartAll(stage);
    stage.ok(writer.begin("create-sequential", { value: "b" }, "next"));
  }),
  Z6: changeAndRead,
  Z7: repro((stage, { writer, reader }) => {
    stage.cut(["n1"], ["n2"]);
    stage.ok(writer.begin("set", { value: "second" }));
    for (let count = 0; count < 12; count++) stage.ok(writer.begin("sync-get"));
    stage.join();
    stage.run(800);
    stage.ok(reader.begin("get"));
  }),
  Z8: leaveLock(restartAll),
  Z9: repro((stage, { writer, reader }) => {
    stage.ok(reader.begin("create-ephemeral", { value: "old" }, "lock"));
    const release = stage.hold(({ type }) => type === "forward" || type === "heard");
    writeMany(stage, writer, 70);
    const late = reader.begin("set", { value: "late" });
    writeMany(stage, writer, 110);
    stage.ok(writer.begin("create-ephemeral", { value: "new" }, "lock"));
    release();
    stage.settle(late);
  }),
  Z10: repro((stage, { reader }) => {
    const release = stage.hold(({ type }) => type === "forward");
    const call = reader.begin("set", { value: "second" });
    stage.run(500);
    release();
    stage.ok(call);
    stage.ok(reader.begin("sync-get"));
  }),
  Z11: repro((stage, { writer, reader }) => {
    stage.cut(["n1"], ["n2"]);
    writeMany(stage, writer);
    stage.settle(reader.begin("sync-get"));
  }),
};
