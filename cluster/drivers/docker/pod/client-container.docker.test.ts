import { utimesSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import t, { type Test } from "tap";
import type { BootOptions, Cluster } from "../../../interfaces/control.ts";
import type { ClientLauncher } from "../../../interfaces/node-env.ts";
import { theClients } from "../../../interfaces/utilities/planned-images.ts";
import { bundleModule } from "../../bundle-program.ts";
import { bootLabel } from "../../run-labels.ts";
import { dockerDriver } from "../docker-driver.ts";
import { requireEngine } from "../engine/engine.ts";
import { createNetwork } from "../engine/network.ts";
import { ensureNodeImage } from "../engine/node-image.ts";
import { removeBoot } from "../engine/remove-leftovers.ts";
import { settled } from "../testing/boot-echo.ts";
import { findLabelled } from "../testing/find-labelled.ts";
import { requireDocker } from "../testing/require-docker.ts";
import { startClientContainer } from "./client-container.ts";
import type { PodPlan } from "./pod.ts";

const docker = await requireDocker();
const progress = { signal: new AbortController().signal, onProgress: () => undefined };
const server = `require("net").createServer((s) => s.on("error", () => {}).pipe(s)).listen(8080)`;
/** Prints the echo of one request, or the error. */
const client = `const [host, port] = process.env.ADDRESS.split(":");
const socket = require("net").connect(port, host, () => socket.write("echo"));
socket.on("data", (text) => { console.log(String(text)); socket.destroy(); });
socket.on("error", ({ code }) => console.log(code));`;

function runToEnd({ launch }: ClientLauncher, command: string, env: Record<string, string> = {}) {
  return new Promise<{ stdout: string; stderr: string; how: string }>((resolve) => {
    const output = { stdout: "", stderr: "" };
    launch(
      { command, env },
      {
        onStdout: (text) => (output.stdout += text),
        onStderr: (text) => (output.stderr += text),
        onExit: () => undefined,
        onEnd: (how) => resolve({ ...output, how }),
      },
    ).write("input\n");
  });
}

async function boot(t: Test, run: string): Promise<Cluster> {
  const folder = t.testdir({ "client.cjs": client });
  const { name } = await ensureNodeImage(await requireEngine(), {}, progress);
  const images = [{ name }];
  const script = `exec node -e '${server}'`;
  const cluster = await dockerDriver().boot({
    run,
    systemName: "echo",
    nodes: ["n1"],
    seed: 1,
    ...progress,
    deployment: {
      kind: "containers",
      images,
      port: 8080,
      logs: [],
      version: null,
      isRestarted: false,
      containerOf: () => ({ command: { script }, user: null, env: {}, files: {} }),
      setup: () => [],
      client: { images, folder },
    },
    needs: new Set(["lose-messages"] as const),
    originNs: Number(process.hrtime.bigint()),
  });
  t.teardown(() => cluster.down());
  return cluster;
}

t.test("client programs run in a container on the run's network", docker, async (t) => {
  const run = `client-container-test-${process.pid}`;
  const cluster = await boot(t, run);
  const launcher = cluster.clientLauncher as ClientLauncher;
  const { host, port } = launcher.addresses["n1"] ?? {};
  const ask = async (address = `${host}:${port}`): Promise<string> =>
    (await runToEnd(launcher, "node client.cjs", { ADDRESS: address })).stdout;

  const engine = await requireEngine();
  const all = await engine.listContainers({ filters: { label: [`whitewater.run=${run}`] } });
  const own = all.find(({ Names: names }) =>
    names.some((name) => name.endsWith("-clients-holder")),
  );
  const { NetworkSettings: settings } = await engine.getContainer(own?.Id ?? "").inspect();
  t.match(
    Object.keys(settings.Networks),
    [/^whitewater-/],
    "not on the network of the engine's host",
  );
  t.same(await runToEnd(launcher, "read line; echo $line $A; echo oh >&2; exit 3", { A: "ä" }), {
    stdout: "input ä\n",
    stderr: "oh\n",
    how: "exited with code 3",
  });

  while ((await ask("n1:8080")) !== "echo\n");
  t.equal(await ask(), "echo\n", "the proxy forwards");
  const loss = { requestsPermille: 0, repliesPermille: 1000 };
  await settled((done) => cluster.control.loseMessages("n1", loss, done));
  t.equal(await ask(), "ECONNRESET\n", "the proxy loses the reply");
  const { clientTraffic } = cluster.control;
  t.same(clientTraffic && (await promisify(clientTraffic)("n1")), { requests: 2, lost: 1 });

  await new Promise<void>((resolve) => {
    const ignore = (): void => undefined;
    const hung = launcher.launch(
      { command: "trap '' TERM; echo up; sleep 98765; :", env: {} },
      { onStdout: () => resolve(hung.kill()), onStderr: ignore, onExit: ignore, onEnd: ignore },
    );
  });
  // The pattern does not match itself. The loop ends when the hung program is gone.
  while ((await runToEnd(launcher, "grep -la 'sleep.9876[5]' /proc/[0-9]*/cmdline")).stdout !== "");

  await cluster.down();
  t.same(await findLabelled(run), [], "the containers are removed with the nodes");
});

const engineFolders = { "no such folder": "missing", "another folder": "other" };
for (const [name, source] of Object.entries(engineFolders)) {
  t.test(`clients get a copy if the engine has ${name} at that path`, docker, async (t) => {
    const folder = t.testdir({
      lib: { "client.txt": "mine" },
      ".git": { HEAD: "", other: {} },
      run: { "history.jsonl": "" },
    });
    utimesSync(join(folder, ".git", "other"), 0, 0);
    const engine = await requireEngine();
    const create = engine.createContainer.bind(engine);
    t.capture(engine, "createContainer", (options: Parameters<typeof create>[0]) => {
      for (const mount of options.HostConfig?.Mounts ?? [])
        mount.Source = join(folder, ".git", source);
      return create(options);
    });
    const id = `copy-test-${process.pid}`;
    t.teardown(() => removeBoot(engine, id).then(() => undefined));
    const image = await ensureNodeImage(engine, {}, progress);
    const labels = { [bootLabel]: id };
    await createNetwork(engine, { name: id, labels, subnet: null });
    const plan = {
      boot: id,
      network: id,
      labels,
      image: image.id,
      agentCode: (await bundleModule("./agent/agent-main")).code,
      nodeCode: null,
      portsOf: () => ({}),
      publishOn: "127.0.0.1",
      topology: { places: {} },
    };
    const detachers: (() => unknown)[] = [];
    t.teardown(() => Promise.all(detachers.map((detach) => detach())));

    const launcher = await startClientContainer(engine, plan as unknown as PodPlan, {
      boot: {
        deployment: { kind: "containers", client: { folder } },
        ...progress,
      } as unknown as BootOptions,
      holders: [],
      creation: { detachers },
      images: new Map([[theClients, { ...image, digest: image.id }]]),
    });

    const { stdout } = await runToEnd(launcher as ClientLauncher, "ls -A; cat lib/client.txt");
    t.equal(stdout, "lib\nmine");
  });
}
