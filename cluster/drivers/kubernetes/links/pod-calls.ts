import { type Failure, sumOfTraps, type Trap, type TrapState } from "../../../interfaces/calls.ts";
import { type CallControl, type Link, linkKey } from "../../../interfaces/control.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { deliver, finish, memberOf } from "../../real-control.ts";
import { addLinkRules, peersOf } from "./link-rules.ts";
import { type PodNetworks, plainRules, type RuleKind } from "./pod-networks.ts";

// Counts the calls between services, and sets traps, which reset, drop or hold those calls. A `Failure` instead makes a
// stand-in (a fake outside service) respond with an error status.

/** A trap sits at the receiver of the messages that it catches. */
const places = {
  requests: { at: "to", names: "podAddresses" },
  responses: { at: "from", names: "sourcesOf" },
} as const;

export function createPodCalls(networks: PodNetworks, nodes: readonly NodeName[]): CallControl {
  const change: RuleKind<Trap | Failure>["change"] = (ask, sources, trap, isSet) =>
    ask("trap", { sources, trap, isSet });
  const setters = {
    requests: addLinkRules(networks, places.requests, change),
    responses: addLinkRules(networks, places.responses, change),
    failures: addLinkRules(networks, places.requests, change),
  };
  /** What each trap has done. It must not be forgotten when a pod at either end is replaced. */
  const states = new Map<string, TrapState>();
  const keyOf = (links: readonly Link[], trap: Trap | Failure): string =>
    JSON.stringify([links, trap]);

  async function probeTrap(links: readonly Link[], trap: Trap | Failure): Promise<TrapState> {
    const { at, names } = places[trap.side];
    const asked = [...networks.current().values()].map((end) => {
      const sources = networks[names](peersOf(end.node, links, at));
      return sources.length === 0
        ? null
        : networks.unlessGone(end, end.agent.ask("trapped", { sources, trap }));
    });
    const now = sumOfTraps((await Promise.all(asked)).filter((state) => state !== null));
    const caught = Math.max(now.caught, states.get(keyOf(links, trap))?.caught ?? 0);
    states.set(keyOf(links, trap), { ...now, caught });
    return { ...now, caught };
  }

  const count = createCallCounts(networks, nodes);
  const readLedger = async (node: NodeName) =>
    memberOf(networks.current(), node).agent.ask("ledger", {});
  return {
    count: (done) => deliver(count(), {}, done),
    readLedger: (node, done) => deliver(readLedger(node), { effects: {} }, done),
    setTrap(links, trap, isSet, done) {
      setters["status" in trap ? "failures" : trap.side](links, isSet ? trap : null);
      finish(
        networks.apply().then(() => isSet && states.delete(keyOf(links, trap))),
        done,
      );
    },
    probeTrap: (links, trap, done) => deliver(probeTrap(links, trap), sumOfTraps([]), done),
  };
}

/** A caller cannot see which pod of a Service it has reached, so all pods behind the Service share its messages. */
function createCallCounts(
  networks: PodNetworks,
  nodes: readonly NodeName[],
): () => Promise<Record<string, number>> {
  const callees = (): Map<string, readonly NodeName[]> =>
    new Map([
      ...networks.services(),
      ...nodes.flatMap((node) =>
        networks.podAddresses([node]).map((address): [string, NodeName[]] => [address, [node]]),
      ),
    ]);
  networks.add({
    wanted: () => plainRules([...callees().keys()]),
    change: async (ask, peers, _, isSet) => isSet && ask("watch", { peers }),
  });
  const totals = Object.fromEntries(
    nodes.flatMap((from) => nodes.map((to) => [linkKey({ from, to }), 0])),
  );
  const seen = new Map<string, number>();
  return async () => {
    await networks.apply();
    const asked = [...networks.current().values()].map(async (end) => {
      const counts = await networks.unlessGone(end, end.agent.ask("calls", {}));
      for (const [address, behind] of callees()) {
        const [key, count] = [`${end.uid} ${address}`, counts?.[address] ?? 0];
        const added = count - (seen.get(key) ?? 0);
        if (added <= 0 || behind.includes(end.node)) continue;
        seen.set(key, count);
        for (const link of behind.map((to) => linkKey({ from: end.node, to })))
          totals[link] = (totals[link] ?? 0) + Math.ceil(added / behind.length);
      }
    });
    await Promise.all(asked);
    return { ...totals };
  };
}
