import t from "tap";
import type { Cluster } from "../../../interfaces/control.ts";
import { settingOf } from "../../../interfaces/node-settings.ts";
import { requestOnce, settled } from "../testing/boot-echo.ts";
import { bootStore, probeUntil, readStarts } from "../testing/boot-store.ts";
import { requireDocker } from "../testing/require-docker.ts";

const docker = await requireDocker();
const run = `engine-slow-test-${process.pid}`;

function controlsOf({ control }: Cluster) {
  const { versions, terminate, start } = control;
  const cpu = settingOf(control, "throttle-cpu");
  const memory = settingOf(control, "limit-memory");
  if (versions === undefined) throw new Error("no controls");
  const moveTo = async (version: string): Promise<void> => {
    await settled((done) => terminate("n1", done));
    await settled((done) => versions.select("n1", version, done));
    await settled((done) => start("n1", done));
  };
  return { cpu, memory, versions, moveTo };
}

t.test("limits outlast an upgrade, and the heal restores the node's own", docker, async (t) => {
  const own = { cpus: 0.8, memoryBytes: 2 ** 29 };
  const cluster = await bootStore(run, ["throttle-cpu", "limit-memory"], own);
  t.teardown(() => cluster.down());
  const { cpu, memory, moveTo } = controlsOf(cluster);
  await readStarts(cluster);
  await settled((done) => cpu.set("n1", 0.5, done));
  await settled((done) => memory.set("n1", { bytes: 2 ** 28 }, done));
  await moveTo("next");
  await readStarts(cluster);
  t.has(await probeUntil(memory.probe), { cpus: 0.5, limitBytes: 2 ** 28 });
  await settled((done) => cpu.set("n1", null, done));
  await settled((done) => memory.set("n1", null, done));
  t.has(await probeUntil(memory.probe), { cpus: 0.8, limitBytes: 2 ** 29 });
});

t.test("a limit far below the memory in use leads to the OOM killer", docker, async (t) => {
  const cluster = await bootStore(run, ["limit-memory"]);
  t.teardown(() => cluster.down());
  const { memory } = controlsOf(cluster);
  await readStarts(cluster);
  const grow = () => requestOnce(cluster, "n1", "/grow");
  await probeUntil(memory.probe, ({ usedBytes }) => usedBytes > 2 ** 26, grow);
  await settled((done) => memory.set("n1", { permille: 100 }, done));
  const killed = await probeUntil(memory.probe, ({ isRunning }) => !isRunning);
  t.equal(killed.oomKills, 1);
  t.same(cluster.unexpectedExits(), []);
});

t.test("an upgrade keeps the node's own disk, and reports a crash", docker, async (t) => {
  const cluster = await bootStore(run, ["power-loss"]);
  t.teardown(() => cluster.down());
  const { versions, moveTo } = controlsOf(cluster);
  await readStarts(cluster);
  await cluster.syncDisks?.();
  await settled((done) => cluster.control.losePower("n1", "none", done));
  await moveTo("next");
  t.equal(await readStarts(cluster), "first second ");

  await moveTo("broken");
  await probeUntil(versions.probe, ({ hasCrashed }) => hasCrashed);
  const reason = /unknown format .* after its restart into the version broken/;
  t.match(cluster.unexpectedExits(), [{ reason }]);
  await moveTo("initial");
  t.equal(await readStarts(cluster), "first second first ");
});

t.test("the output is followed across a kill, a power loss and an upgrade", docker, async (t) => {
  const cluster = await bootStore(run, ["power-loss"]);
  t.teardown(() => cluster.down());
  const { kill, start, losePower, listen } = cluster.control;
  await readStarts(cluster);
  await cluster.syncDisks?.();
  await settled((done) => kill("n1", done));
  const [starts, lines]: [string[], string[]] = [[], []];
  let onLine = (): void => undefined;
  listen?.({
    onStart: (node) => starts.push(node),
    onLog: (_node, line) => {
      lines.push(line);
      onLine();
    },
  });
  const untilLine = (act: () => Promise<unknown>) =>
    Promise.all([
      new Promise<void>((resolve) => {
        onLine = resolve;
      }),
      act(),
    ]);
  const restart = () => settled((done) => start("n1", done));
  await untilLine(restart);
  await restart();
  await settled((done) => losePower("n1", "none", done));
  await untilLine(restart);
  await untilLine(() => controlsOf(cluster).moveTo("next"));
  t.same(lines, ["started as first", "started as first", "started as second"]);
  t.same(starts, ["n1", "n1", "n1"]);
});
