import { sumOfTraps, type Trap } from "../../../interfaces/calls.ts";
import {
  type BootOptions,
  type CallControl,
  type Link,
  linkKey,
} from "../../../interfaces/control.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { askEach, type LinkEnd } from "../../agent-links.ts";
import { deliver, finish, memberOf } from "../../real-control.ts";
import type { Pod } from "./pod.ts";

// Counts the calls between services, and sets traps, which reset, drop or hold those calls. The agent in each node's network
// namespace does the work. With `countsAll`, it counts packets instead, which shows whether a cut link was ever used.

/** Must precede the start of the nodes, so that the kernel knows the caller of every pooled connection. */
export async function watchCalls(
  pods: readonly Pod[],
  { needs }: BootOptions,
  countsAll: boolean,
): Promise<void> {
  if (!needs.has("calls") && !countsAll) return;
  const all = pods.map(({ addresses }) => addresses);
  await Promise.all(
    pods.map(({ agent }, at) =>
      agent.ask("watch", { peers: all.toSpliced(at, 1).flat(), countsAll }),
    ),
  );
}

export function createPodCalls(pods: ReadonlyMap<NodeName, Pod>): CallControl {
  const all = [...pods.values()];

  async function count(): Promise<Record<string, number>> {
    const counts = await Promise.all(all.map(({ agent }) => agent.ask("calls", {})));
    return Object.fromEntries(
      all.flatMap(({ node: from }, at) =>
        all.map(({ node: to, addresses }) => [
          linkKey({ from, to }),
          addresses.reduce((sum, address) => sum + (counts[at]?.[address] ?? 0), 0),
        ]),
      ),
    );
  }

  function askReceivers<Answer>(
    links: readonly Link[],
    { side }: Pick<Trap, "side">,
    ask: (pod: LinkEnd, sources: readonly string[]) => Promise<Answer>,
  ): Promise<Answer[]> {
    return Promise.all(askEach(pods, links, side === "requests" ? "to" : "from", ask).values());
  }

  return {
    count: (done) => deliver(count(), {}, done),
    readLedger: (node, done) =>
      deliver(memberOf(pods, node).agent.ask("ledger", {}), { effects: {} }, done),
    setTrap(links, trap, isSet, done) {
      const asked = askReceivers(links, trap, ({ agent }, sources) =>
        agent.ask("trap", { sources, trap, isSet }),
      );
      finish(asked, done);
    },
    probeTrap(links, trap, done) {
      const asked = askReceivers(links, trap, ({ agent }, sources) =>
        agent.ask("trapped", { sources, trap }),
      );
      deliver(asked.then(sumOfTraps), sumOfTraps([]), done);
    },
  };
}
