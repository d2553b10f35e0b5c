import { readFile } from "node:fs/promises";
import { join } from "node:path";
import t from "tap";
import { settingOf } from "../../../interfaces/node-settings.ts";
import { requestOnce, settled } from "../testing/boot-echo.ts";
import { bootStore, probeUntil, readStarts } from "../testing/boot-store.ts";
import { requireDocker } from "../testing/require-docker.ts";

t.test(
  "a node is throttled, runs out of memory and is upgraded",
  await requireDocker(),
  async (t) => {
    const needs = ["throttle-cpu", "limit-memory"] as const;
    const cluster = await bootStore(`engine-test-${process.pid}`, needs);
    t.teardown(() => cluster.down());
    const { versions, terminate, start } = cluster.control;
    const cpu = settingOf(cluster.control, "throttle-cpu");
    const memory = settingOf(cluster.control, "limit-memory");
    if (versions === undefined) throw new Error("no controls");
    await readStarts(cluster);
    const plain = await probeUntil(memory.probe);

    await settled((done) => cpu.set("n1", 0.1, done));
    const spin = () => requestOnce(cluster, "n1", "/spin");
    const throttled = await probeUntil(memory.probe, (now) => now.throttledPeriods > 0, spin);
    t.equal(throttled.cpus, 0.1);
    t.equal(cluster.pids().size, 0, "its wait for a core is not blamed on the machine");
    await settled((done) => cpu.set("n1", null, done));

    await settled((done) => memory.set("n1", { permille: 1500 }, done));
    const grow = () => requestOnce(cluster, "n1", "/grow");
    await probeUntil(memory.probe, (now) => !now.isRunning, grow);
    await settled((done) => memory.set("n1", null, done));
    await settled((done) => start("n1", done));
    t.equal(await readStarts(cluster), "first first ");
    t.has(await probeUntil(memory.probe), { cpus: null, limitBytes: plain.limitBytes });

    const first = await probeUntil(versions.probe);
    await settled((done) => terminate("n1", done));
    await settled((done) => versions.select("n1", "next", done));
    await settled((done) => start("n1", done));
    t.equal(await readStarts(cluster), "first first second ", "it keeps its data and address");
    const second = await probeUntil(versions.probe, ({ output }) => output !== undefined);
    t.has(second, { version: "next", isRunning: true, output: "store second" });
    t.not(second.image, first.image);
    t.not(second.configuration, first.configuration);
    await settled((done) => cluster.runOrder?.("n1", "is-second", done));

    const folder = t.testdir();
    await cluster.collect(folder);
    const log = await readFile(join(folder, "logs", "n1.log"), "utf8");
    t.match(log, /as first\n.*as first\n.*version next.\nstarted as second\n/s);
    t.same(cluster.unexpectedExits(), []);
  },
);
