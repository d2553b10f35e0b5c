import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import t from "tap";
import type { BootOptions, Cluster } from "../../../interfaces/control.ts";
import { dockerDriver } from "../docker-driver.ts";
import { settled } from "../testing/boot-echo.ts";
import { requireDocker } from "../testing/require-docker.ts";

const script = "trap 'echo ended in order; exit 0' TERM; echo up; while :; do sleep 0.1; done";

const options: BootOptions = {
  run: `terminate-test-${process.pid}`,
  systemName: "shell",
  nodes: ["n1"],
  deployment: {
    kind: "containers",
    images: [{ packages: ["etcd-server"] }],
    port: 8080,
    containerOf: () => ({ command: { script }, user: null, env: {}, files: {} }),
    setup: () => [],
    logs: [],
    version: null,
    client: null,
    isRestarted: true,
  },
  needs: new Set(["kill"]),
  originNs: Number(process.hrtime.bigint()),
  seed: 1,
  onProgress: () => undefined,
  signal: new AbortController().signal,
};

const folder = t.testdir();

async function logOf(cluster: Cluster): Promise<string> {
  await cluster.collect(folder);
  return readFile(join(folder, "logs", "n1.log"), "utf8");
}

t.test(
  "a terminated node shuts down gracefully, and stays down",
  await requireDocker(),
  async (t) => {
    const cluster = await dockerDriver().boot(options);
    t.teardown(() => cluster.down());
    const { control } = cluster;
    const logged = () => logOf(cluster);
    while (!(await logged()).includes("up"));

    await settled((done) => control.terminate("n1", done));
    await settled((done) => control.terminate("n1", done));
    t.match(await logged(), "ended in order");
    t.same(cluster.unexpectedExits(), [], "it was asked to");
    await settled((done) => control.start("n1", done));
    while ((await logged()).split("up\n").length < 3);
    t.same(cluster.unexpectedExits(), []);
  },
);

t.test(
  "a node that aborts itself exits, which PID 1 would not",
  await requireDocker(),
  async (t) => {
    const command = ["sh", "-c", "sleep 1; kill -ABRT $$; exit 5"];
    const containerOf = () => ({ command, prefersInit: true, user: null, env: {}, files: {} });
    const deployment = { ...options.deployment, containerOf, isRestarted: false };
    const cluster = await dockerDriver().boot({ ...options, deployment } as BootOptions);
    t.teardown(() => cluster.down());

    const exits = [];
    while (exits.push(...cluster.unexpectedExits()) === 0) await sleep(100);

    t.equal(exits[0]?.signal, "SIGABRT");
  },
);

// A node whose I/O is traced has no init process of its own.
for (const need of ["kill", "trace-io"])
  t.test(
    `a store that a script starts without exec gets the signal, in a run with ${need}`,
    await requireDocker(),
    async (t) => {
      const store = script.replace("echo ended", "sleep 1; echo ended");
      const command = { script: "# The store:\nsh /store.sh\necho the script went on" };
      const files = { "/store.sh": Buffer.from(store) };
      const node = { command, prefersInit: true, user: null, env: {}, files, dataPath: "/data" };
      const containerOf = () => node;
      const deployment = { ...options.deployment, containerOf };
      const needs = new Set(["kill", need]);
      const cluster = await dockerDriver().boot({ ...options, deployment, needs } as BootOptions);
      t.teardown(() => cluster.down());
      while (!(await logOf(cluster)).includes("up"));

      await settled((done) => cluster.control.terminate("n1", done));

      t.match(await logOf(cluster), /ended in order\s*$/);
    },
  );
