import type { NodeName } from "../../../interfaces/node-env.ts";
import type { AgentCalls } from "../../agent/agent-protocol.ts";
import { allSettled } from "../../all-settled.ts";
import type { Kubectl } from "../api/kubectl.ts";
import type { Placement, Placements } from "../placements.ts";
import type { Agents, PodAgent, PodNetwork } from "./agents.ts";
import type { NetworkFound } from "./machine-protocol.ts";
import { createNodeFaults, type NodeFaults, unhurriedMs } from "./node-faults.ts";
import { type Machine, openMachine } from "./open-machine.ts";

export { agentPod } from "./agent-pod.ts";

type Options = {
  /** Bound to the agents' own namespace. */
  readonly kubectl: Kubectl;
  readonly image: string;
  readonly placements: Placements;
  /** Aborts the start of an agent. Running agents stay until `close`, because the heals need them. */
  readonly signal: AbortSignal;
  /** Called at most once, if an agent cannot start or is lost. The faults on its machine are then undone. */
  readonly onLost: (error: Error) => void;
};

/** Starts an agent on each machine when the first node is placed there. */
export async function startAgents(options: Options): Promise<Agents> {
  const { placements } = options;
  const listeners: Parameters<Agents["onPodNetwork"]>[] = [];
  const networks = new Map<NodeName, PodNetwork>();
  const machines = createMachines(options, async ({ uid, ip }, agent) => {
    const node = placements.nodes.find((name) => placements.of(name)?.uid === uid);
    if (node === undefined) return;
    networks.set(node, { uid, ip, agent });
    await Promise.all(listeners.map(([listener]) => listener(node, { uid, ip, agent })));
  });
  const watch = (node: NodeName, placement: Placement) =>
    machines.watch(
      placement,
      listeners.some(([, isCut]) => isCut?.(node)),
    );
  const faults = new Map<NodeName, NodeFaults>();
  const faultsOf = (node: NodeName) => {
    const known =
      faults.get(node) ??
      createNodeFaults(
        () => placements.of(node),
        (placement) => watch(node, placement),
      );
    faults.set(node, known);
    return known;
  };
  const onChange = (node: NodeName): void => {
    const placement = placements.of(node);
    if (placement?.uid !== networks.get(node)?.uid) networks.delete(node);
    // The search for the pod's network must not wait for the node's turn.
    if (placement !== null) watch(node, placement).catch(machines.lose);
    faultsOf(node).follow().catch(machines.lose);
  };
  placements.onChange(onChange);
  for (const node of placements.nodes) onChange(node);
  return {
    hold: (node, graceMs) => faultsOf(node).hold(graceMs),
    release: (node) => faultsOf(node).release(),
    async killInit(node, containerId) {
      const placement = placements.of(node);
      if (placement === null) return false;
      const [{ ask }, id] = [await watch(node, placement), { uid: placement.uid, containerId }];
      const isRunning = (await ask("state", id)) === "running";
      await ask("hold", { ...id, graceMs: 0 }, unhurriedMs);
      await ask("forget", id, unhurriedMs);
      return isRunning;
    },
    setFrozen: (node, isFrozen) => faultsOf(node).setFrozen(isFrozen),
    setClock: (node, setting) => faultsOf(node).setClock(setting),
    readClock: (node) => faultsOf(node).readClock(),
    readCpuWait: (node) => faultsOf(node).readCpuWait(),
    state: (node) => faultsOf(node).state(),
    onPodNetwork(listener, isCut = () => false) {
      listeners.push([listener, isCut]);
      for (const [node, network] of networks) listener(node, network);
    },
    close: machines.close,
  };
}

function createMachines(
  { kubectl, image, signal, onLost }: Options,
  onNetwork: (found: NetworkFound, agent: PodAgent) => Promise<void>,
) {
  const machines = new Map<string, Promise<Machine>>();
  const closing = new AbortController();
  let closed: Promise<unknown> | undefined;
  let isLost = false;

  function lose(error: Error): void {
    if (isLost || closing.signal.aborted || signal.aborted) return;
    isLost = true;
    onLost(error);
  }

  function open(machine: string): Promise<Machine> {
    const opened: Promise<Machine> = openMachine({
      kubectl,
      image,
      machine,
      name: `agent-${machines.size + 1}`,
      signal: AbortSignal.any([signal, closing.signal]),
      onNetwork: (found) =>
        onNetwork(found, podAgentOf(opened, found.uid))
          .then(async () => (await opened).ask("admit", found, unhurriedMs))
          .catch(lose),
      onLost: lose,
    });
    machines.set(machine, opened);
    return opened;
  }

  return {
    lose,
    /** Declares a pod to the agent of its machine. */
    async watch({ machine, uid, ip }: Placement, isCut: boolean): Promise<Machine> {
      closing.signal.throwIfAborted();
      const agent = await (machines.get(machine) ?? open(machine));
      await agent.ask("watch", { uid, ip, isCut }, unhurriedMs);
      return agent;
    },
    async close(): Promise<void> {
      closing.abort();
      // An agent that did not start has no faults.
      closed ??= allSettled(
        [...machines.values()].map(async (opened) => (await opened.catch(() => null))?.close()),
      );
      await closed;
    },
  };
}

/** The machine's agent applies the time limit. */
function podAgentOf(machine: Promise<Machine>, uid: string): PodAgent {
  return {
    ask: (kind, args, withinMs) =>
      machine.then(({ ask }) =>
        ask(
          "forward",
          { uid, command: { kind, args }, withinMs },
          Math.max(unhurriedMs, withinMs ?? 0),
        ),
      ) as ReturnType<AgentCalls[typeof kind]>,
  };
}
