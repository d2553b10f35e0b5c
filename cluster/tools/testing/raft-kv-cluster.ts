import { dockerDriver } from "../../drivers/docker/docker-driver.ts";
import type { Capability, Cluster, Link } from "../../interfaces/control.ts";
import type { ClientEnv, NodeName } from "../../interfaces/node-env.ts";
import type { Client, StatusProbe, System } from "../../interfaces/system.ts";
import { createHostClock } from "../../interfaces/utilities/host-clock.ts";
import { untilHealthy } from "../../run/lifecycle/stages/await-health.ts";
import { system } from "../../simulation/built-in/raft-kv/system.ts";

export type RaftKvCluster = {
  readonly cluster: Cluster;
  readonly env: ClientEnv;
  readonly nodes: readonly NodeName[];
  openClient(process: number): Client;
  leader(): Promise<NodeName>;
  /** `lastApplied` of a node; -1 if it does not respond. */
  appliedOn(node: NodeName): Promise<number>;
};

const fiveNodes: readonly NodeName[] = ["n1", "n2", "n3", "n4", "n5"];

/** Boots healthy nodes of any system in Docker, five by default. The caller takes them down. */
export async function bootHealthy(
  run: string,
  system: System,
  {
    needs = [],
    nodes = fiveNodes,
    followsLogs = false,
  }: { needs?: readonly Capability[]; nodes?: readonly NodeName[]; followsLogs?: boolean },
): Promise<{ readonly cluster: Cluster; readonly env: ClientEnv }> {
  const originNs = Number(process.hrtime.bigint());
  const { signal } = new AbortController();
  const options = Object.fromEntries(
    Object.entries(system.options).map(([name, option]) => [name, option.default]),
  );
  const cluster = await dockerDriver().boot({
    run,
    systemName: system.name,
    deployment: system.deployment,
    ready: system.ready,
    options,
    nodes,
    needs: new Set(needs),
    followsLogs,
    originNs,
    seed: 1,
    onProgress: () => undefined,
    signal,
  });
  const { requester, addresses, probeProcess } = cluster;
  const env = { clock: createHostClock(originNs), requester, addresses, probeProcess };
  try {
    const [exit] = await untilHealthy({ cluster, system, env, withinMs: 60_000, signal });
    if (exit !== undefined) throw new Error(`${exit.node} ended while it started: ${exit.reason}`);
  } catch (error) {
    await cluster.down();
    throw error;
  }
  return { cluster, env };
}

/** Boots healthy raft-kv nodes in Docker, five by default. The caller takes them down. */
export async function bootRaftKv(
  run: string,
  needs: readonly Capability[],
  nodes: readonly NodeName[] = fiveNodes,
): Promise<RaftKvCluster> {
  const { cluster, env } = await bootHealthy(run, system, { needs, nodes });
  return {
    cluster,
    env,
    nodes,
    openClient: (process) =>
      system.openClient("versioned-kv", {
        env,
        nodes,
        process,
        thread: process,
        route: "leader",
        seed: `bench/${process}`,
        timeoutMs: 5000,
      }),
    leader: async () => {
      const probes = await Promise.all(nodes.map((node) => probeStatus(system, env, node)));
      const at = probes.findIndex(
        (probe) => probe.kind === "answers" && probe.status.role === "leader",
      );
      return nodes[at] ?? "n1";
    },
    appliedOn: async (node) => {
      const probe = await probeStatus(system, env, node);
      return probe.kind === "answers" ? (probe.status.lastApplied ?? -1) : -1;
    },
  };
}

/** All links between a node and the others, both ways. */
export function linksAround(node: NodeName, nodes: readonly NodeName[]): Link[] {
  return nodes
    .filter((other) => other !== node)
    .flatMap((other) => [
      { from: other, to: node },
      { from: node, to: other },
    ]);
}

function probeStatus(system: System, env: ClientEnv, node: NodeName): Promise<StatusProbe> {
  return new Promise((resolve) => system.status(env, node, 500, resolve));
}
