/**
 * Shrinks an isolation anomaly: reduces a set of transactions (rows) that `isInvalid` rejects to one from which no row can be
 * removed. Every result that differs from the input has been confirmed by `isInvalid`. A subset of a valid set is valid, so each
 * row needs to be tried only once. `near` is a row that is probably close to the contradiction.
 */
export function shrink(
  rows: readonly number[],
  near: number,
  isInvalid: (rows: readonly number[]) => boolean,
  shouldStop: () => boolean,
): readonly number[] {
  let core = rows;
  // Most anomalies involve transactions that ran at about the same time.
  const middle = rows.indexOf(near);
  for (let reach = 16; 4 * reach < rows.length && core === rows && !shouldStop(); reach *= 4) {
    const window = rows.slice(Math.max(0, middle - reach), middle + reach);
    if (isInvalid(window)) core = window;
  }
  for (
    let size = Math.ceil(core.length / 2);
    size >= 1;
    size = size === 1 ? 0 : Math.ceil(size / 2)
  ) {
    for (let end = core.length; end > 0 && !shouldStop(); end -= size) {
      const rest = [...core.slice(0, Math.max(0, end - size)), ...core.slice(end)];
      if (isInvalid(rest)) core = rest;
    }
  }
  return core;
}
