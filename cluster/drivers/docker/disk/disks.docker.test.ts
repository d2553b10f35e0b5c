import t from "tap";
import { openEngine } from "../engine/engine.ts";
import { runOnce } from "../engine/run-once.ts";
import { settled } from "../testing/boot-echo.ts";
import { DiskWriter } from "../testing/disk-writer.ts";
import { deviceExists, findDisks } from "../testing/find-devices.ts";
import { findLabelled } from "../testing/find-labelled.ts";
import { requireDocker } from "../testing/require-docker.ts";
import type { DiskId } from "./disk-protocol.ts";
import { fileSystemScript } from "./kernel-scripts.ts";
import { diskMount } from "./release-disks.ts";

t.test("faults of real disks", await requireDocker(), async (t) => {
  const [plainRun, fuseRun] = ["plain", "fuse"].map(
    (name) => `disk-test-${process.pid}-${name}`,
  ) as [string, string];
  const [plain, fuse] = await Promise.all([
    DiskWriter.boot(plainRun),
    DiskWriter.boot(fuseRun, "disk-io"),
  ]);
  const down = () => Promise.all([plain.cluster.down(), fuse.cluster.down()]);
  t.teardown(down);
  const [plainDisk, fuseDisk] = [...(await findDisks(plainRun)), ...(await findDisks(fuseRun))];
  if (plainDisk === undefined || fuseDisk === undefined) throw new Error("a disk has no label");

  await t.test("five power losses lose unsynced writes and no synced write", async (t) => {
    const rounds = [];
    for (let round = 0; round < 5; round++) rounds.push(await plain.loseWrites("none"));
    t.same(
      rounds.map(({ synced }) => synced),
      [0, 0, 0, 0, 0],
    );
    // A `sync` elsewhere on the machine may save the writes of a round.
    t.ok(rounds.some(({ unsynced }) => unsynced > 0));
    const { powerLosses } = await plain.probe();
    t.equal(powerLosses.length, 5);
    t.ok(powerLosses.some(({ isUnsyncedLost, lostMs }) => isUnsyncedLost && lostMs > 0));
    t.equal(
      (await plain.counters()).powerLosses,
      powerLosses.filter((loss) => loss.isUnsyncedLost).length,
    );
  });

  await t.test("the shutdown refuses another device, and another image", async (t) => {
    const shutDownAs = (id: DiskId) =>
      runOnce(openEngine(), {
        image: plainDisk.image,
        labels: { "whitewater.run": plainRun },
        command: ["perl", ...fileSystemScript("shut-down", id)],
        host: { ...diskMount(plainDisk.volume), CapAdd: ["SYS_ADMIN"] },
      });
    t.equal(
      await shutDownAs(fuseDisk),
      `refused: /disk is on device 7:${plainDisk.number}, not on 7:${fuseDisk.number}`,
    );
    t.match(await shutDownAs({ ...plainDisk, uuid: fuseDisk.uuid }), /^refused: the image of/);
    t.type(await plain.request("/write/append"), "number");
    t.type(await fuse.request("/write/append"), "number");
  });

  await t.test("a full disk refuses writes, and the node may exit", async (t) => {
    // A power loss may have left a temporary file, whose space the next write would reuse.
    await plain.request("/write/rename");
    await plain.request("/ballast/add");
    await plain.setDisk({ isFull: true });
    t.match(await plain.probe(), { write: "full" });
    t.equal(await plain.request("/ballast/remove"), 0);
    t.match(await plain.probe(), { write: "full" }, "also after the node has freed space");
    t.equal(await plain.request("/write/rename"), "ENOSPC");
    await plain.request("/exit");
    await plain.setDisk(null);
    while ((await plain.request("/count/append")) === null) await plain.call("start");
    t.type(await plain.request("/write/rename"), "number");
    t.same(plain.cluster.unexpectedExits(), []);
  });

  await t.test("a stall blocks writes but not reads, and a kill ends it", async (t) => {
    const before = Number(await plain.count("append"));
    await plain.setDisk({ isStalled: true });
    const writing = plain.request("/write/append");
    t.match(await plain.probe(), { write: "blocked" });
    t.equal(await plain.count("append"), before);
    await plain.setDisk(null);
    t.equal(await writing, before + 1);

    await plain.setDisk({ isStalled: true });
    await plain.request("/write/append", 300);
    await plain.call("kill");
    await plain.setDisk(null);
  });

  await t.test("files are damaged and wiped", async (t) => {
    const damage = { action: "flip", pattern: "app*", seed: 1 } as const;
    await settled((done) => plain.cluster.control.damageFiles?.("n1", damage, done));
    const { damaged } = await plain.probe();
    t.match(damaged, [{ action: "flip", file: "append" }]);
    await plain.call("start");
    t.equal(await plain.count("append"), Math.floor(Number(damaged[0]?.offset) / 1500));
    await plain.call("wipe");
    await plain.call("start");
    t.equal(await plain.count("dsync"), 0);
    t.match(await plain.counters(), { wipes: 1 });
  });

  await t.test("only the n-th write fails", async (t) => {
    await fuse.cluster.syncDisks?.();
    await fuse.setDisk({ writeErrorPermille: 1000, errorAt: 3 });
    const results = [];
    for (let write = 0; write < 5; write++) results.push(await fuse.request("/write/overwrite"));
    t.same(results, [1, 2, "EIO", 3, 4]);
    t.match(await fuse.counters(), { writeErrors: 1 });
    await fuse.setDisk(null);
  });

  await t.test(
    "the heal restores a file system that flush errors have made read-only",
    async (t) => {
      await fuse.setDisk({ flushErrorPermille: 1000 });
      t.match(await fuse.request("/write/append"), /^(EIO|EROFS)$/);
      await fuse.setDisk(null);
      await fuse.call("start");
      await fuse.count("append");
      t.type(await fuse.request("/write/append"), "number");
    },
  );

  await t.test("reads fail although the file was cached", async (t) => {
    await fuse.setDisk({ readErrorPermille: 1000 });
    t.equal(await fuse.count("append"), "EIO");
    await fuse.setDisk(null);
    await fuse.call("start");
    t.type(await fuse.count("append"), "number");
  });

  await t.test("a torn power loss loses no synced write", async (t) => {
    t.match(await fuse.loseWrites("torn"), { synced: 0 });
    const { lost = 0, kept = 0 } = (await fuse.probe()).powerLosses[0]?.sectors ?? {};
    t.ok(lost + kept > 0);
  });

  await t.test("nothing is left, even after a stall", async (t) => {
    await fuse.setDisk({ isStalled: true });
    await fuse.request("/write/append", 300);
    t.same([plainDisk, fuseDisk].map(deviceExists), [true, true]);
    await down();
    t.same([plainDisk, fuseDisk].map(deviceExists), [false, false]);
    t.same([...(await findLabelled(plainRun)), ...(await findLabelled(fuseRun))], []);
  });
});
