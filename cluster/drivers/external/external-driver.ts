import type { BootOptions, Capability, Driver } from "../../interfaces/control.ts";
import type { NodeName } from "../../interfaces/node-env.ts";
import type { NodeCommand, RunningCluster } from "../../interfaces/running.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import { bootCluster, type Creation, type RealCluster } from "../real-cluster.ts";
import type { RealNode } from "../real-node.ts";
import { runCommand } from "./run-command.ts";

/**
 * The driver for an existing cluster. It boots and removes nothing. Responses can be dropped between the clients and the
 * nodes. Only the user's own commands affect a node, and every node is up again at the end.
 */
export function runningDriver(running: RunningCluster): Driver {
  const { commands } = running;
  const capabilities = new Set<Capability>(["lose-messages"]);
  const has = (...names: readonly string[]): boolean => names.every((name) => name in commands);
  if (has("kill", "start")) capabilities.add("kill");
  if (has("pause", "resume")) capabilities.add("pause");
  return {
    name: "running",
    supports: ({ kind }) => kind === "external",
    capabilities,
    unavailable: async () => null,
    boot: (options) =>
      bootCluster(
        options,
        async (creation) => connect(running, options, creation),
        (error) => error,
      ),
  };
}

async function runNamed(
  node: NodeName,
  name: string,
  commands: RunningCluster["commands"],
  withinMs?: number,
): Promise<void> {
  const command = commands[name];
  if (command === undefined) throw new Error(`the system file does not define commands.${name}`);
  await runCommand(node, name, command, withinMs);
}

function unsupported(faults: string): () => Promise<never> {
  return () => Promise.reject(new Error(`${faults} are not supported on an existing cluster`));
}

type RestoredNode = RealNode & {
  /** Heals any fault that is still active on the node. */
  restore(): Promise<void>;
};

function connect(
  { addresses, commands }: RunningCluster,
  { timeouts, ready, onProgress }: BootOptions,
  { cleanUps, onStart }: Creation,
): RealCluster {
  const nodes = mapValues(addresses, (_, name) =>
    nodeThatRuns(name, commands, timeouts?.restartMs, onStart),
  );
  cleanUps.push(...Object.values(nodes).map(({ restore }) => restore));
  const places = mapValues(addresses, ({ host, port }) => `${host}:${port}`);
  onProgress(`using the existing cluster at ${Object.values(places).join(", ")}`);
  const readyPort = ready?.kind === "http" ? ready.port : null;
  const refuse = unsupported("network faults");
  return {
    nodes: new Map(Object.entries(nodes)),
    links: { cut: refuse, join: refuse, probe: async (links) => links.map(() => "unknown") },
    runOrder: (node, order) => runNamed(node, order, commands),
    clients: addresses,
    ready: { addresses: mapValues(addresses, (at) => ({ ...at, port: readyPort ?? at.port })) },
    provenance: { driver: "running", clients: "the addresses of the system file" },
    starts: Object.entries(places).map(([node, address]) => ({ node, address })),
    keep: async () =>
      Object.entries(places).map(([node, address]) => ({ node, address, look: `curl ${address}` })),
  };
}

function nodeThatRuns(
  node: NodeName,
  commands: RunningCluster["commands"],
  restartMs: number | undefined,
  onStart: Creation["onStart"],
): RestoredNode {
  let isDown = false;
  let isPaused = false;

  const run = (command: NodeCommand): Promise<void> => runNamed(node, command, commands);

  const start = async (): Promise<void> => {
    if (!isDown) return;
    // A service manager may return only when the node is up.
    await runNamed(node, "start", commands, restartMs);
    isDown = false;
    onStart(node);
  };
  const resume = async (): Promise<void> => {
    if (isPaused) await run("resume");
    isPaused = false;
  };
  return {
    async kill() {
      if (isDown) return;
      // Set this even if the command fails, because it may have partly succeeded.
      isDown = true;
      await run("kill");
      isPaused = false;
    },
    terminate: unsupported("kills with SIGTERM"),
    start,
    async pause() {
      if (isPaused) return;
      isPaused = true;
      await run("pause");
    },
    resume,
    setClock: unsupported("clock faults"),
    pid: () => null,
    read: async () => Buffer.alloc(0),
    async restore() {
      await resume();
      await start();
    },
  };
}
