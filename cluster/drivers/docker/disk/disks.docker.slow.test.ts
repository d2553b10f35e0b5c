import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import t from "tap";
import { createRng } from "../../../interfaces/utilities/rng.ts";
import { openEngine } from "../engine/engine.ts";
import { findLeftovers } from "../engine/remove-leftovers.ts";
import { DiskWriter } from "../testing/disk-writer.ts";
import { deviceExists, findDisks } from "../testing/find-devices.ts";
import { findLabelled } from "../testing/find-labelled.ts";
import { requireDocker } from "../testing/require-docker.ts";

const docker = { ...(await requireDocker()), timeout: 3_600_000 };

for (const [survives, rounds] of [
  ["none", 200],
  ["torn", 25],
  ["prefix", 25],
] as const) {
  t.test(
    `${rounds} power losses (survives: ${survives}) lose no synced write`,
    docker,
    async (t) => {
      const need = survives === "none" ? "power-loss" : "torn-writes";
      const writer = await DiskWriter.boot(`disk-soak-${process.pid}-${survives}`, need);
      t.teardown(() => writer.cluster.down());
      const results = [];
      for (let round = 0; round < rounds; round++) results.push(await writer.loseWrites(survives));
      t.same(
        results.filter(({ synced }) => synced !== 0),
        [],
      );
      const lossy = results.filter(({ unsynced }) => unsynced > 0).length;
      t.ok(
        lossy > rounds * 0.9,
        `${lossy} lost unsynced writes; ${results.at(-1)?.acknowledged} synced writes`,
      );
    },
  );
}

const script = fileURLToPath(new URL("../testing/orchestrator-with-disk.ts", import.meta.url));
const rng = createRng(1);
const steps = ["boot", "boot", "boot", "power-loss", "power-loss", "stall", "stall without agents"];

for (const [at, [need, step]] of ["plain", "fuse"]
  .flatMap((need) => steps.map((step) => [need, step] as const))
  .entries()) {
  t.test(`cleanup after kill -9 during ${step} leaves nothing (${need})`, docker, async (t) => {
    const run = `disk-kill-${process.pid}-${at}`;
    const args = [
      ...process.execArgv,

      script,
      run,
      need,
      step.split(" ")[0] ?? "",
    ];
    const orchestrator = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "inherit"] });
    t.teardown(() => orchestrator.kill("SIGKILL"));
    if (step !== "boot") await once(orchestrator.stdout, "data");
    while ((await findDisks(run)).length === 0) await sleep(10);
    await sleep(rng.int(0, 1200));
    const disks = await findDisks(run);
    const engine = openEngine();
    if (step === "stall without agents") {
      // The mount agent would thaw the disk when its input ends.
      const filters = { label: [`whitewater.run=${run}`], name: ["-disk-"] };
      const agents = await engine.listContainers({ filters });
      t.equal(agents.length, 2);
      // The engine reports an error, because a thread of the agent is blocked on the frozen disk.
      await Promise.allSettled(agents.map(({ Id }) => engine.getContainer(Id).kill()));
    }
    orchestrator.kill("SIGKILL");
    await once(orchestrator, "exit");
    // The engine completes the requests that it has received.
    await sleep(1000);

    for (const leftover of await findLeftovers(engine))
      if (leftover.run === run) t.same(await leftover.remove(), []);
    // A run that starts meanwhile cleans up too, and its container for thawing the disk has this run's label.
    for (let polls = 0; polls < 50 && (await findLabelled(run)).length > 0; polls++)
      await sleep(100);
    t.same(await findLabelled(run), []);
    t.same(disks.filter(deviceExists), []);
  });
}
