import type { BootOptions, Control } from "../../../interfaces/control.ts";
import { containersOf } from "../../../interfaces/deployment.ts";
import { hasMemberCommands } from "../../../interfaces/members.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { commandError } from "../../command-end.ts";
import { deliver, memberOf, realSetting } from "../../real-control.ts";
import type { RealNode } from "../../real-node.ts";
import { runScript } from "../engine/run-script.ts";
import type { Addition, Extension, Started } from "./extension.ts";
import { NodeResources } from "./node-resources.ts";
import { NodeVersions } from "./node-versions.ts";
import type { Pod } from "./pod.ts";

const restartDefaultMs = scaled(60_000);

type Member = {
  readonly pod: Pod;
  readonly resources: NodeResources;
  readonly versions: NodeVersions;
};

/** Resource limits, upgrades and commands, which need only a node's container. A member that joins gets a new container too. */
export const engineFaults: Extension = {
  capabilities: ["throttle-cpu", "limit-memory", "upgrade", "exec"],
  isAlsoFor: (boot) => hasMemberCommands(containersOf(boot)),
  extend,
};

async function extend(started: Started): Promise<Addition> {
  const { engine, boot, pods, containers, software, creation } = started;
  const { MemTotal: machineBytes } = await engine.info();
  const members = new Map<NodeName, Member>();
  const nodes = new Map<NodeName, RealNode>();
  for (const pod of pods.values()) {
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
  return { nodes, control: () => controlOf(members, boot) };
}

function controlOf(
  members: ReadonlyMap<NodeName, Member>,
  { timeouts }: BootOptions,
): Partial<Control> {
  const of = (node: NodeName): Member => memberOf(members, node);
  const probe = (node: NodeName) => of(node).resources.probe();
  return {
    async exec(node, argv, signal) {
      const end = await runScript(of(node).pod.container, argv, { signal });
      const error = commandError({ place: "exec", name: argv.join(" "), node }, end);
      if (error !== null) throw error;
      return end.said;
    },
    settings: {
      "throttle-cpu": realSetting((node, cpus) => of(node).resources.limitCpu(cpus), probe),
      "limit-memory": realSetting((node, limit) => of(node).resources.limitMemory(limit), probe),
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
