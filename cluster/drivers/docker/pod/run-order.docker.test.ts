import { once } from "node:events";
import t from "tap";
import type { BootOptions } from "../../../interfaces/control.ts";
import { runLabel } from "../../run-labels.ts";
import { dockerDriver } from "../docker-driver.ts";
import { requireEngine } from "../engine/engine.ts";
import { runScript } from "../engine/run-script.ts";
import { settled } from "../testing/boot-echo.ts";
import { requireDocker } from "../testing/require-docker.ts";

const run = `order-test-${process.pid}`;
const order = (text: string) => ({ place: "system.yaml:9:3", script: () => text });

const options: BootOptions = {
  run,
  systemName: "shell",
  nodes: ["n1"],
  deployment: {
    kind: "containers",
    images: [{ packages: ["etcd-server"] }],
    port: 8080,
    containerOf: () => ({
      command: { script: "exec sleep 600" },
      user: "nobody",
      env: { ROLE: "replica" },
      files: {},
    }),
    setup: () => [],
    orders: {
      promote: order('test "$ROLE $(id -un)" = "replica nobody"'),
      remove: order("echo looking; echo no such member >&2; exit 3"),
    },
    logs: [],
    version: null,
    client: null,
    isRestarted: false,
  },
  needs: new Set(["kill"]),
  originNs: Number(process.hrtime.bigint()),
  seed: 1,
  onProgress: () => undefined,
  signal: new AbortController().signal,
};

t.test(
  "admin commands of a system file run in the node's container",
  await requireDocker(),
  async (t) => {
    const cluster = await dockerDriver().boot(options);
    t.teardown(() => cluster.down());
    const give = (name: string): Promise<void> =>
      settled((done) => cluster.runOrder?.("n1", name, done));

    await give("promote");
    await t.rejects(give("remove"), {
      message: "system.yaml:9:3: remove on n1 exited with code 3: looking | no such member",
    });

    await t.test("a command that never ends is stopped, with its child processes", async (t) => {
      const engine = await requireEngine();
      const filters = { label: [`${runLabel}=${run}`, "whitewater.node=n1"] };
      const [found] = await engine.listContainers({ filters });
      const container = engine.getContainer(found?.Id ?? "");
      const script = "echo waiting; sleep 1234 & sleep 1234";
      t.match(await runScript(container, script, { withinMs: 500 }), {
        isStopped: true,
        said: "waiting",
      });
      const left = "cat /proc/[0-9]*/cmdline | tr '\\0' ' ' | grep -c 'sleep 123[4]'";
      t.match(await runScript(container, left), { said: "0", isStopped: false });

      await t.test("without a shell, only a plain command runs", async (t) => {
        const removal = await container.exec({
          Cmd: ["rm", "/bin/sh"],
          User: "0",
          AttachStdout: true,
        });
        await once((await removal.start({ hijack: true })).resume(), "end");
        t.match(await runScript(container, "etcd --version"), { code: 0, said: /^etcd Version: / });
        t.match(await runScript(container, "echo 12"), { code: 0, said: /^12$/ });
        t.match(await runScript(container, "echo $ROLE"), {
          said: /"sh": executable file not found/,
        });
      });
    });

    t.match(
      await cluster.keep?.(),
      [{ look: /^docker logs / }],
      "a missing shell is not suggested",
    );

    await settled((done) => cluster.control.kill("n1", done));
    await t.rejects(give("promote"), { message: /promote on n1 could not be run: .* not running/ });
  },
);
