import { isDeepStrictEqual } from "node:util";
import { hasLabels } from "../../../interfaces/kubernetes.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import type { AskAgent } from "../../agent/agent-protocol.ts";
import type { LinkEnd } from "../../agent-links.ts";
import { createTurns } from "../../in-turn.ts";
import type { Agents, PodNetwork } from "../agents/agents.ts";
import { addressesBehind } from "../api/objects.ts";
import { isLeaving } from "../api/pod-status.ts";
import type { Run } from "../run.ts";

/** One kind of rule that a pod's agent keeps for each of some addresses. */
export type RuleKind<Setting> = {
  /** Whether a new pod must stay offline until it has these rules. */
  readonly cuts?: boolean;
  /** What should be in force in the pod of this node now, by address. */
  wanted(node: NodeName): ReadonlyMap<string, Setting>;
  /** A new setting replaces the previous one of an address. */
  change(
    ask: AskAgent,
    addresses: readonly string[],
    setting: Setting,
    isSet: boolean,
    end: PodEnd,
  ): Promise<unknown>;
};

export type PodEnd = LinkEnd & { readonly node: NodeName; readonly uid: string };

type Network = PodEnd & {
  readonly applied: Map<RuleKind<unknown>, Map<string, unknown>>;
  readonly inTurn: ReturnType<typeof createTurns>;
};

/** How long the watch may take to report that a pod has gone. */
const noticeWithinMs = scaled(5000);
const greetWithinMs = scaled(60_000);

/** Faults name nodes, but rules name addresses. This keeps the rules of all pods current while pods and Services change. */
export class PodNetworks {
  readonly #run: Run;
  readonly #kinds: RuleKind<unknown>[] = [];
  /** By UID. A pod that is being deleted keeps its faults next to its replacement. */
  readonly #networks = new Map<string, Network>();

  constructor(run: Run, agents: Pick<Agents, "onPodNetwork">) {
    this.#run = run;
    const follow = (): void => void this.apply().catch(run.onLost);
    agents.onPodNetwork(
      (node, pod) => this.#adopt(node, pod),
      (node) => this.#kinds.some(({ cuts, wanted }) => cuts && wanted(node).size > 0),
    );
    run.view.on("pods", ({ metadata }, isDeleted) => {
      if (isDeleted) this.#networks.delete(metadata.uid);
      follow();
    });
    run.view.on("services", follow);
    run.view.on("endpointslices", follow);
  }

  /** Resolves when the new pod has its rules, and the others know its address. */
  async #adopt(node: NodeName, { uid, ip: address, agent }: PodNetwork): Promise<void> {
    const { needs } = this.#run.boot;
    const wantsShaping = needs.has("shape-links") || needs.has("reset-links");
    const wants = { wantsFirewall: true, wantsShaping, turnsClocks: false, mayBeLate: true };
    const greeted = agent.ask("hello", wants, greetWithinMs);
    const ask = ((...call) => greeted.then((): unknown => agent.ask(...call))) as AskAgent;
    const network = {
      node,
      uid,
      address,
      agent: { ask },
      applied: new Map(),
      inTurn: createTurns(),
    };
    for (const old of this.#networks.values())
      if (old.address === address) this.#networks.delete(old.uid);
    this.#networks.set(uid, network);
    await Promise.all([this.unlessGone(network, greeted), this.apply()]);
  }

  add<Setting>(kind: RuleKind<Setting>): void {
    this.#kinds.push(kind);
  }

  /** The networks of the nodes' current pods. */
  current(): Map<NodeName, PodEnd> {
    const ends = [...this.#networks.values()].filter(
      ({ node, uid }) => this.#run.pods.of(node)?.uid === uid,
    );
    return new Map(ends.map((end) => [end.node, end]));
  }

  podAddresses(nodes: readonly NodeName[]): string[] {
    return [...this.#networks.values()].flatMap(({ node, address }) =>
      nodes.includes(node) ? [address] : [],
    );
  }

  /** The nodes behind each cluster IP. */
  services(): Map<string, NodeName[]> {
    const { view, pods } = this.#run;
    const services = new Map<string, NodeName[]>();
    for (const { metadata, spec } of view.all("services")) {
      const { clusterIP = "None", selector } = spec;
      // A system may write the endpoints of its Service itself.
      const written = addressesBehind(metadata.name, view.all("endpointslices"));
      const behind = pods.nodes.filter((node) =>
        selector
          ? hasLabels(pods.podOf(node)?.metadata.labels, selector)
          : written.includes(pods.of(node)?.ip ?? ""),
      );
      if (clusterIP !== "None" && behind.length > 0) services.set(clusterIP, behind);
    }
    return services;
  }

  /** The source addresses that only packets from these nodes have. A reply through a Service has the Service's address. */
  sourcesOf(nodes: readonly NodeName[]): string[] {
    const own = [...this.services()].filter(([, behind]) =>
      behind.every((node) => nodes.includes(node)),
    );
    return [...this.podAddresses(nodes), ...own.map(([address]) => address)];
  }

  /** Resolves when every pod has the rules that are wanted now. */
  async apply(): Promise<void> {
    const applying = [...this.#networks.values()].map((network) =>
      this.unlessGone(
        network,
        network.inTurn(async () => {
          for (const kind of this.#kinds) await applyKind(network, kind);
        }),
      ),
    );
    await Promise.all(applying);
  }

  /** Whether this is still the network of its node, in a pod that is not being deleted. */
  isStaying(end: PodEnd | undefined): boolean {
    if (end === undefined || this.#networks.get(end.uid) !== end) return false;
    const pod = this.#run.pods.podOf(end.node);
    return pod?.metadata.uid === end.uid && !isLeaving(pod);
  }

  /** The result of a call to a pod's agent, or null if it failed because the pod is going. */
  async unlessGone<Result>(end: PodEnd, call: Promise<Result>): Promise<Result | null> {
    try {
      return await call;
    } catch (error) {
      if (await this.#run.view.until(() => !this.isStaying(end), noticeWithinMs)) return null;
      throw error;
    }
  }
}

async function applyKind(network: Network, kind: RuleKind<unknown>): Promise<void> {
  const { node, agent, applied } = network;
  const wanted = kind.wanted(node);
  const known = applied.get(kind) ?? new Map<string, unknown>();
  applied.set(kind, known);
  const added = [...wanted].filter(
    ([address, setting]) => !isDeepStrictEqual(known.get(address), setting),
  );
  const removed = [...known].filter(([address]) => !wanted.has(address));
  for (const rules of [added, removed]) {
    for (const [setting, addresses] of bySetting(rules)) {
      await kind.change(agent.ask, addresses, setting, rules === added, network);
      for (const address of addresses) {
        if (rules === added) known.set(address, setting);
        else known.delete(address);
      }
    }
  }
}

/** Groups the names whose settings are equal. */
export function bySetting<Setting>(
  entries: Iterable<readonly [string, Setting]>,
): [Setting, string[]][] {
  const groups: [Setting, string[]][] = [];
  for (const [name, setting] of entries) {
    const group = groups.find(([other]) => isDeepStrictEqual(other, setting));
    if (group === undefined) groups.push([setting, [name]]);
    else group[1].push(name);
  }
  return groups;
}

/** The rules of a kind that has no setting. */
export function plainRules(addresses: readonly string[]): Map<string, true> {
  return new Map(addresses.map((address) => [address, true]));
}
