import { readFile } from "node:fs/promises";
import { join } from "node:path";
import t from "tap";
import type { BootOptions } from "../../../interfaces/control.ts";
import { dockerDriver } from "../docker-driver.ts";
import { settled } from "../testing/boot-echo.ts";
import { requireDocker } from "../testing/require-docker.ts";

const hourMs = 3_600_000;
/**
 * A program without a preloaded library. It runs as its own user, and has a child that also reads the clock. Like a
 * supervisor that waits for a daemon, the parent prints nothing until an orphaned process is gone.
 */
const program = `
  const { execSync, fork } = require("node:child_process");
  if (process.argv[2] !== "child") fork(__filename, ["child"]);
  const name = process.argv[2] ?? "parent";
  const orphan = name === "parent" && "/proc/" + Number(execSync("sleep 0.1 > /dev/null & echo $!"));
  setInterval(() => (orphan && require("node:fs").existsSync(orphan)) || console.log(name + " " + Date.now()), 50);
`;

const options: BootOptions = {
  run: `foreign-clock-test-${process.pid}`,
  systemName: "clock",
  nodes: ["n1"],
  deployment: {
    kind: "containers",
    images: [{ packages: ["etcd-server"] }],
    port: 8080,
    containerOf: () => ({
      command: { script: "exec node /clock.cjs" },
      user: "nobody",
      env: {},
      files: { "/clock.cjs": Buffer.from(program) },
    }),
    setup: () => [],
    logs: [],
    version: null,
    client: null,
    isRestarted: false,
  },
  needs: new Set(["kill", "clock"]),
  originNs: Number(process.hrtime.bigint()),
  seed: 1,
  onProgress: () => undefined,
  signal: new AbortController().signal,
};

t.test(
  "the clock of any program can be skewed, also after a kill, and its orphans are reaped",
  await requireDocker(),
  async (t) => {
    const cluster = await dockerDriver().boot(options);
    t.teardown(() => cluster.down());
    const { control } = cluster;
    /** Waits until parent and child print a time that is `wantedMs` ahead. */
    const untilAhead = async (wantedMs: number): Promise<void> => {
      const isNear = (line: string): boolean =>
        Math.abs(Number(line.split(" ")[1]) - Date.now() - wantedMs) < hourMs / 2;
      for (;;) {
        const folder = t.testdir();
        await cluster.collect(folder);
        const lines = (await readFile(join(folder, "logs", "n1.log"), "utf8")).trim().split("\n");
        const last = ["parent", "child"].map((who) => lines.findLast((one) => one.startsWith(who)));
        if (last.every((line) => line !== undefined && isNear(line))) return;
      }
    };
    const set = (offsetMs: number, rate = 1): Promise<void> =>
      settled((done) => control.setClock("n1", { offsetMs, rate }, done));

    await untilAhead(0);
    await set(-hourMs);
    await untilAhead(-hourMs);
    const read = (): Promise<number | null> =>
      new Promise((resolve) => control.readClock?.("n1", (_error, wallMs) => resolve(wallMs)));
    const wallMs = await read();
    t.ok(Math.abs((wallMs ?? 0) - Date.now() + hourMs) < hourMs / 2, `reads ${wallMs}`);

    await settled((done) => control.kill("n1", done));
    t.equal(await read(), null, "no program is left, though others could see their processes");
    await settled((done) => control.start("n1", done));
    await set(2 * hourMs, 1.5);
    await untilAhead(2 * hourMs);
    await set(0);
    await untilAhead(0);
    t.same(cluster.unexpectedExits(), []);
  },
);
