/** The positions of a node's neighbours. Those outside the cluster are ignored. */
type Neighbours = (at: number, count: number) => number[];

function tree(width: number): Neighbours {
  return (at) => [
    Math.floor((at - 1) / width),
    ...Array.from({ length: width }, (_, child) => at * width + child + 1),
  ];
}

const topologies: Readonly<Record<string, Neighbours>> = {
  grid: (at, count) => {
    const side = Math.ceil(Math.sqrt(count));
    const isInRow = (other: number) => Math.floor(other / side) === Math.floor(at / side);
    return [at + side, at - side, ...[at + 1, at - 1].filter(isInRow)];
  },
  line: (at) => [at - 1, at + 1],
  total: (at, count) => [...Array(count).keys()].filter((other) => other !== at),
  tree: tree(2),
  tree2: tree(2),
  tree3: tree(3),
  tree4: tree(4),
};

export const topologyNames: readonly string[] = Object.keys(topologies);

/** The neighbours that the `broadcast` workload suggests to each node. */
export function neighboursOf(name: string, nodes: readonly string[]): Record<string, string[]> {
  const around = (at: number) => topologies[name]?.(at, nodes.length) ?? [];
  return Object.fromEntries(
    nodes.map((node, at) => [node, around(at).flatMap((other) => nodes[other] ?? [])]),
  );
}
