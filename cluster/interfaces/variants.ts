/** The dimensions in a system file's `variants`, each with the names of its values. The first value is the default. */
export type Dimensions = Readonly<Record<string, readonly string[]>>;

/** The name of one value for each dimension. */
export type Variant = Readonly<Record<string, string>>;

/**
 * Every combination of values, starting with the default. Each next one has the values with the fewest turns so far, and among
 * those the rarest pairs of values. A short campaign then covers all values, and can show which dimension a finding depends on.
 */
export function allVariants(dimensions: Dimensions): Variant[] {
  let all: Variant[] = [{}];
  for (const [name, values] of Object.entries(dimensions)) {
    all = all.flatMap((variant) => values.map((value) => ({ ...variant, [name]: value })));
  }
  const left = all.map((variant) => ({ variant, turns: 0, pairs: 0 }));
  const ordered: Variant[] = [];
  for (let next = left.shift(); next !== undefined; next = left.shift()) {
    const chosen = Object.entries(next.variant);
    ordered.push(next.variant);
    for (const other of left) {
      const shared = chosen.filter(([name, value]) => other.variant[name] === value).length;
      other.turns += shared;
      other.pairs += (shared * (shared - 1)) / 2;
    }
    left.sort((a, b) => a.turns - b.turns || a.pairs - b.pairs);
  }
  return ordered;
}

/** A workload or `--nodes` can override the number of nodes. The run then must not count as a test of the variant's number. */
export function effectiveVariant(variant: Variant, nodeCount: number): Variant {
  const { nodes, ...others } = variant;
  return /^\d+$/.test(nodes ?? "") && Number(nodes) !== nodeCount ? others : variant;
}
