import { readdirSync, statSync } from "node:fs";
import { join, posix } from "node:path";
import type Docker from "dockerode";
import type { BootOptions } from "../../../interfaces/control.ts";
import { containersOf } from "../../../interfaces/deployment.ts";
import { ClusterError } from "../../../interfaces/errors.ts";
import { hasHistory } from "../../../interfaces/secrets/history-secrets.ts";
import { theClients } from "../../../interfaces/utilities/planned-images.ts";
import { bundleModule } from "../../bundle-program.ts";
import type { ProxyProcess, StartProxy } from "../../proxy/proxy-process.ts";
import type { ClientContainer, Creation } from "../../real-cluster.ts";
import { memberOf } from "../../real-control.ts";
import { nodeLabel } from "../../run-labels.ts";
import type { Engine } from "../engine/engine.ts";
import { accepting, engineError, statusOf } from "../engine/engine-error.ts";
import { runScript } from "../engine/run-script.ts";
import type { SystemImages } from "../engine/system-image.ts";
import { rpcOverStream } from "./agent-client.ts";
import { withAssertions } from "./assertion-volume.ts";
import { createDescribed } from "./create-described.ts";
import { launchInContainer } from "./launch-in-container.ts";
import {
  allStreams,
  attachedProgram,
  confined,
  type Holder,
  type PodPlan,
  startSideHolder,
  volumeOf,
} from "./pod.ts";
import type { Container } from "./pod-software.ts";

/**
 * Starts the container of client programs that have an image. It is on the run's network, so it reaches the nodes by
 * address and by name wherever the engine runs. Null if client programs run on this machine.
 */
export async function startClientContainer(
  engine: Engine,
  plan: PodPlan,
  options: {
    readonly boot: BootOptions;
    readonly holders: readonly Holder[];
    readonly images: SystemImages;
    readonly creation: Pick<Creation, "detachers">;
  },
): Promise<ClientContainer | null> {
  const { boot, holders, images, creation } = options;
  const client = containersOf(boot)?.client ?? null;
  if (client === null) return null;
  const { folder, outside = [] } = client;
  // A Windows path cannot be used in the container.
  const target = folder.startsWith("/") ? folder : "/whitewater-client";
  const { id: image, platform } = memberOf(images, theClients);
  const extraHosts = holders.map(({ node, address }) => `${node}:${address}`);
  const holder = await startSideHolder(engine, { ...plan, extraHosts }, "ww-clients", creation);

  async function start(mounts: Docker.MountSettings[], files: string[] | null): Promise<Container> {
    const container = await createDescribed(engine, plan, {
      name: "clients",
      // The label has it removed before its holder.
      labels: { [nodeLabel]: "" },
      image,
      platform,
      described: withAssertions(plan, "clients", {
        command: { script: "while :; do sleep 3600; done" },
        user: null,
        env: {},
        files: {},
        hasInit: true,
        copies: [
          ...(files === null ? [] : [{ from: folder, to: target, files }]),
          ...outside.map((path) => ({
            from: join(folder, path),
            to: posix.join(target, path),
            files: null,
          })),
        ],
      }),
      network: {
        HostConfig: { NetworkMode: `container:${holder.containerId}`, Mounts: mounts },
      },
    });
    await container.start();
    return container;
  }

  /** A mount costs nothing however large the folder is, but the engine may lack the folder, or have another at its path. */
  async function startWithMount(): Promise<Container | null> {
    const isEngineHere = plan.publishOn === "127.0.0.1";
    if (!isEngineHere) return null;
    try {
      const mount = { Type: "bind", Source: folder, Target: target, ReadOnly: true } as const;
      const container = await start([mount], null);
      if (await seesFolder(container, target, folder)) return container;
    } catch (error) {
      if (statusOf(error) === null) throw error;
    }
    const failed = engine.getContainer(volumeOf(plan, "clients"));
    await accepting([404], failed.remove({ force: true, v: true }));
    return null;
  }

  async function startWithCopy(): Promise<Container> {
    boot.onProgress(`copying ${folder} to the client container because Docker cannot mount it`);
    return start([], [...filesIn(folder, ".")]);
  }

  try {
    const container = (await startWithMount()) ?? (await startWithCopy());
    const addresses = holders.flatMap(({ node, address: host }) => {
      const port = plan.portsOf(node).client;
      return port === 0 ? [] : [[node, { host, port }]];
    });
    return {
      addresses: Object.fromEntries(addresses),
      launch: launchInContainer(container, target),
      startProxy: proxyInContainer(engine, plan, holder.containerId),
    };
  } catch (error) {
    throw engineError("cannot start the client container", error);
  }
}

/** Whether the container can read `target`, which SELinux may forbid, and finds this machine's `folder` there. */
async function seesFolder(container: Container, target: string, folder: string): Promise<boolean> {
  // Podman creates a folder that is missing, so the time of its last change alone may match.
  const script = 'echo $(stat -c %Y "$1") $(ls -A "$1" | wc -l)';
  const { said } = await runScript(container, script, { args: [target] });
  return said === `${Math.floor(statSync(folder).mtimeMs / 1000)} ${readdirSync(folder).length}`;
}

/** Leaves out Git's data and stored runs, which are large and of no use to a client. */
function* filesIn(folder: string, inside: string): Generator<string> {
  for (const entry of readdirSync(join(folder, inside), { withFileTypes: true })) {
    const path = join(inside, entry.name);
    if (entry.isFile() || entry.isSymbolicLink()) yield path;
    if (!entry.isDirectory() || entry.name === ".git") continue;
    if (!hasHistory(join(folder, path))) yield* filesIn(folder, path);
  }
}

/** Runs a proxy in the network namespace of the client programs, which reach it on their own 127.0.0.1. */
function proxyInContainer(engine: Engine, plan: PodPlan, holderId: string): StartProxy {
  return async <Command extends { readonly kind: string }>(path: string, start: Command) => {
    const { code } = await bundleModule(path);
    let close = (): void => undefined;
    try {
      const container = await engine.createContainer({
        name: volumeOf(plan, "clients-proxy"),
        Image: plan.image,
        // The label has it removed before the container whose namespace it uses.
        Labels: { ...plan.labels, [nodeLabel]: "" },
        ...attachedProgram(code),
        HostConfig: {
          ...confined,
          LogConfig: { Type: "none", Config: {} },
          NetworkMode: `container:${holderId}`,
        },
      });
      const stream = await container.attach(allStreams);
      const proxy = rpcOverStream<Command>(
        engine,
        stream,
        (what) => new ClusterError("E_PROXY", `the proxy container ${what}`),
      );
      close = proxy.close;
      await container.start();
      const addresses = (await proxy.ask(start)) as ProxyProcess<Command>["addresses"];
      return { addresses, ask: proxy.ask, close: async () => proxy.close() };
    } catch (error) {
      close();
      throw engineError("cannot start the proxy for the client programs", error);
    }
  };
}
