import type { Link } from "../../cluster/interfaces/control.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { majoritySize } from "../../cluster/interfaces/topology.ts";

/**
 * Partition shapes, as lists of cut links. Each is a pure function of the node order, so shuffle the nodes first to get a
 * different middle node or different halves.
 */

/** Cuts one node off from all others, both ways. */
export function isolate(nodes: readonly NodeName[], victim: NodeName): Link[] {
  const others = nodes.filter((node) => node !== victim);
  return between([victim], others);
}

/** Separates the first half of the nodes from the rest. With an odd count, the first half is smaller. */
export function halves(nodes: readonly NodeName[]): Link[] {
  const middle = Math.floor(nodes.length / 2);
  return between(nodes.slice(0, middle), nodes.slice(middle));
}

/** Separates two halves, with one node between them that stays connected to both. */
export function bridge(nodes: readonly NodeName[]): Link[] {
  const middle = Math.floor(nodes.length / 2);
  return between(nodes.slice(0, middle), nodes.slice(middle + 1));
}

/**
 * Every node receives from a different majority: itself and its nearest neighbours on a ring. If the size of a majority is
 * even, the extra neighbour is behind the node. Needs at least three nodes.
 */
export function majoritiesRing(nodes: readonly NodeName[]): Link[] {
  const heard = majoritySize(nodes.length) - 1;
  const ahead = Math.floor(heard / 2);
  const behind = heard - ahead;
  return nodes.flatMap((to, at) =>
    nodes.flatMap((from, other) => {
      const stepsAhead = (other - at + nodes.length) % nodes.length;
      const stepsBehind = (at - other + nodes.length) % nodes.length;
      return stepsAhead <= ahead || stepsBehind <= behind ? [] : [{ from, to }];
    }),
  );
}

/**
 * Cuts the links between nodes that share no group. A node that is in no group keeps all its links, and a node that is in two
 * groups reaches both.
 */
export function betweenGroups(
  nodes: readonly NodeName[],
  groups: readonly (readonly NodeName[])[],
): Link[] {
  const groupsOf = (node: NodeName) => groups.filter((group) => group.includes(node));
  return nodes.flatMap((from) => {
    const own = groupsOf(from);
    const isCut = (to: NodeName): boolean => {
      const others = groupsOf(to);
      return own.length > 0 && others.length > 0 && !others.some((group) => own.includes(group));
    };
    return nodes.filter((to) => to !== from && isCut(to)).map((to) => ({ from, to }));
  });
}

/** What the victim can still do when a partition goes one way only. */
export type OneWay = "only-hears" | "only-sends";

/** Cuts one direction of every link of the victim. */
export function oneWay(nodes: readonly NodeName[], victim: NodeName, left: OneWay): Link[] {
  return isolate(nodes, victim).filter(({ from }) => (from === victim) === (left === "only-hears"));
}

export function between(some: readonly NodeName[], others: readonly NodeName[]): Link[] {
  return some.flatMap((one) =>
    others.flatMap((other) => [
      { from: one, to: other },
      { from: other, to: one },
    ]),
  );
}
