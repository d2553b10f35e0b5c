/**
 * `base ** exponent` for an exponent of at least 0. The last digits of `**` depend on the machine and the version of Node.js,
 * but square roots and products are rounded identically everywhere.
 */
export function power(base: number, exponent: number): number {
  let result = 1;
  for (let whole = Math.floor(exponent); whole > 0; whole--) result *= base;
  let root = base;
  for (let fraction = exponent % 1; fraction > 0; fraction = (2 * fraction) % 1) {
    root = Math.sqrt(root);
    if (fraction >= 0.5) result *= root;
  }
  return result;
}
