import type { BootOptions, Capability, Control } from "../../../interfaces/control.ts";
import { containersOf } from "../../../interfaces/deployment.ts";
import { hasMemberCommands } from "../../../interfaces/members.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { commandError } from "../../command-end.ts";
import type { Creation, RealCluster } from "../../real-cluster.ts";
import { deliver, finish, memberOf } from "../../real-control.ts";
import type { RealNode } from "../../real-node.ts";
import type { Engine } from "../engine/engine.ts";
import { runScript } from "../engine/run-script.ts";
import type { NodeContainer } from "./node-container.ts";
import { NodeResources } from "./node-resources.ts";
import { NodeVersions } from "./node-versions.ts";
import type { Pod } from "./pod.ts";
import type { PodSoftware } from "./pod-software.ts";

/** The faults that need only a node's container. */
export const engineCapabilities: readonly Capability[] = [
  "throttle-cpu",
  "limit-memory",
  "upgrade",
  "exec",
];

const restartDefaultMs = scaled(60_000);

type Parts = {
  readonly boot: BootOptions;
  readonly pods: readonly Pod[];
  readonly containers: ReadonlyMap<NodeName, NodeContainer>;
  readonly software: PodSoftware;
  readonly creation: Creation;
};

type Member = {
  readonly pod: Pod;
  readonly resources: NodeResources;
  readonly versions: NodeVersions;
};

/** Adds resource limits, upgrades and commands to a cluster, if the schedule needs them. */
export async function withEngineFaults(
  cluster: RealCluster,
  engine: Engine,
  { boot, pods, containers, software, creation }: Parts,
): Promise<RealCluster> {
  const isNeeded = engineCapabilities.some((need) => boot.needs.has(need));
  if (!isNeeded && !hasMemberCommands(containersOf(boot))) return cluster;
  const { MemTotal: machineBytes } = await engine.info();
  const members = new Map<NodeName, Member>();
  const nodes = new Map<NodeName, RealNode>();
  for (const pod of pods) {
    const node = memberOf(containers, pod.node);
    const resources = new NodeResources(pod, node, machineBytes);
    const versions = new NodeVersions(pod, {
      node,
      create: (version) => software.recreate(pod, version),
      onReplaced: () => resources.reapply(),
      script: containersOf(boot)?.version ?? null,
    });
    members.set(pod.node, { pod, resources, versions });
    creation.sources.set(pod.node, versions);
    nodes.set(pod.node, {
      ...node,
      start: () => versions.beforeStart().then(node.start),
      // A throttled process waits for a core, which must not be reported as a slow machine.
      pid: () => (resources.isThrottled ? null : node.pid()),
    });
  }
  const extendControl = (control: Control): Control =>
    withMembers(cluster.extendControl?.(control) ?? control, members, boot);
  return { ...cluster, nodes, extendControl };
}

function withMembers(
  control: Control,
  members: ReadonlyMap<NodeName, Member>,
  { timeouts }: BootOptions,
): Control {
  const of = (node: NodeName): Member => memberOf(members, node);
  return {
    ...control,
    capabilities: new Set([...control.capabilities, ...engineCapabilities]),
    async exec(node, argv, signal) {
      const end = await runScript(of(node).pod.container, argv, { signal });
      const error = commandError({ place: "exec", name: argv.join(" "), node }, end);
      if (error !== null) throw error;
      return end.said;
    },
    resources: {
      limitCpu: (node, cpus, done) => finish(of(node).resources.limitCpu(cpus), done),
      limitMemory: (node, limit, done) => finish(of(node).resources.limitMemory(limit), done),
      probe: (node, done) => deliver(of(node).resources.probe(), undefined, done),
    },
    versions: {
      restartMs: timeouts?.restartMs ?? restartDefaultMs,
      select(node, version, done) {
        of(node).versions.select(version);
        process.nextTick(done, null);
      },
      probe: (node, done) => deliver(of(node).versions.probe(), undefined, done),
    },
  };
}
