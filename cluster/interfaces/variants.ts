/** The dimensions in a system file's `variants`, each with the names of its values. The first value is the default. */
export type Dimensions = Readonly<Record<string, readonly string[]>>;

/** The name of one value for each dimension. */
export type Variant = Readonly<Record<string, string>>;

/**
 * Every combination of values, starting with the default. All dimensions advance at once, so that even the first few
 * combinations give each value about equal turns.
 */
export function allVariants(dimensions: Dimensions): Variant[] {
  let variants: Variant[] = [{}];
  for (const [name, values] of Object.entries(dimensions)) {
    const earlier = variants;
    let shift = -1;
    variants = Array.from({ length: earlier.length * values.length }, (_, at) => {
      // Both lists start over together, so the pairs would repeat without a shift.
      if (at % earlier.length === 0 && at % values.length === 0) shift++;
      return {
        ...earlier[at % earlier.length],
        [name]: values[(at + shift) % values.length] ?? "",
      };
    });
  }
  return variants;
}

/** A workload or `--nodes` can override the number of nodes. The run then must not count as a test of the variant's number. */
export function effectiveVariant(variant: Variant, nodeCount: number): Variant {
  const { nodes, ...others } = variant;
  return /^\d+$/.test(nodes ?? "") && Number(nodes) !== nodeCount ? others : variant;
}
