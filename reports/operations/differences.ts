/** Delta-encodes the values. The first value is unchanged. */
export function differences(values: ArrayLike<number>): number[] {
  return Array.from(values, (value, place) => value - (values[place - 1] ?? 0));
}

/** The inverse of `differences`. */
export function sums(steps: readonly number[]): number[] {
  let sum = 0;
  return steps.map((step) => {
    sum += step;
    return sum;
  });
}
