type Link = { readonly from: string; readonly to: string };

/**
 * The sides into which `cut` divides `nodes`, in their order. A node that keeps its links to the other `nodes` is on no side.
 * Empty if the cut has no clean sides, as in a ring or a one-way partition.
 */
export function partitionSides(nodes: readonly string[], cut: readonly Link[]): string[][] {
  const lostBy = (node: string) =>
    nodes.filter((other) => cut.some(({ from, to }) => from === node && to === other));
  const sided = nodes.filter((node) => lostBy(node).length > 0);
  const sides = Map.groupBy(sided, (node) => lostBy(node).join());
  const isClean = [...sides].every(
    ([lost, side]) => lost === sided.filter((node) => !side.includes(node)).join(),
  );
  return isClean ? [...sides.values()] : [];
}
