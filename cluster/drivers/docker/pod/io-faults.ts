import { containersOf } from "../../../interfaces/deployment.ts";
import type { IoPoint } from "../../../interfaces/file-operations.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import type { ControlLayer } from "../../real-cluster.ts";
import { deliver, finish, memberOf } from "../../real-control.ts";
import { chooseDataPath, readVolumes } from "./data-path.ts";
import type { Addition, Extension, Started } from "./extension.ts";

const waitMs = 500;

/** Traces file operations and crashes nodes at one of them (the point). The agent stalls the thread there until the kill. */
export const ioFaults: Extension = { capabilities: ["trace-io"], extend };

async function extend({ boot, pods, containers }: Started): Promise<Addition> {
  const described = containersOf(boot);
  if (!described) return { control: () => ({}) };
  const agentOf = (node: NodeName) => memberOf(pods, node).agent;
  const crashes = new Map<NodeName, number>();
  const dataOf = new Map<NodeName, string>();
  for (const [at, { engine, node, address: ip, container }] of [...pods.values()].entries()) {
    const own = described.containerOf({ node, nodes: boot.nodes, ip });
    const volumes = await readVolumes(engine, (await container.inspect()).Image);
    // A role such as a gateway may have no data, but some node must.
    const isLastChance = at === pods.size - 1 && dataOf.size === 0;
    if (own.dataPath || own.dataDisks?.[0] || volumes[0] || isLastChance)
      dataOf.set(node, chooseDataPath(own, volumes));
    else
      boot.onProgress(
        `warning: ${node} is not traced, because it has neither \`data\` nor a volume`,
      );
  }

  async function trace(node: NodeName, point: IoPoint | null): Promise<void> {
    const data = dataOf.get(node);
    if (data !== undefined) await agentOf(node).ask("traceIo", { data, point });
  }

  async function crash(node: NodeName, withinMs: number): Promise<boolean> {
    // Short waits let Ctrl-C end a long one.
    const endMs = performance.now() + withinMs;
    while (!boot.signal.aborted) {
      const stall = await agentOf(node).ask("awaitStall", { withinMs: waitMs });
      if (stall === "complete" && (await killStalled(node))) return true;
      if (stall === "none" && performance.now() >= endMs) break;
    }
    await agentOf(node).ask("untraceIo", {});
    return false;
  }

  async function killStalled(node: NodeName): Promise<boolean> {
    const container = memberOf(containers, node);
    container.allowExit("crash point", true);
    try {
      if (!(await agentOf(node).ask("killStalled", {}))) return false;
      await container.kill();
    } finally {
      container.allowExit("crash point", false);
    }
    crashes.set(node, (crashes.get(node) ?? 0) + 1);
    return true;
  }

  const control: ControlLayer = (inner) => ({
    counters: (node, done) =>
      inner.counters(node, (error, all) =>
        done(error, { ...all, crashes: crashes.get(node) ?? 0 }),
      ),
    io: {
      trace: (node, point, done) => finish(trace(node, point), done),
      crash: (node, withinMs, done) => deliver(crash(node, withinMs), false, done),
      untrace: (node, done) => finish(agentOf(node).ask("untraceIo", {}), done),
      probe: (node, done) => deliver(agentOf(node).ask("readIo", {}), undefined, done),
    },
  });
  return { control };
}
