export type Column = Int8Array | Uint8Array | Int16Array | Int32Array | Float64Array;

/** A column of exactly this length: a view of the first values, or a copy padded with zeros. */
export function resized<C extends Column>(column: C, length: number): C {
  if (length <= column.length) return column.subarray(0, length) as C;
  const larger = new (column.constructor as new (length: number) => C)(length);
  larger.set(column);
  return larger;
}

/** A column with space for at least `length` values: the same column, or a copy of twice the size padded with `fill`. */
export function grown<C extends Column>(column: C, length: number, fill = 0): C {
  if (length <= column.length) return column;
  const larger = resized(column, Math.max(length, column.length * 2));
  if (fill !== 0) larger.fill(fill, column.length);
  return larger;
}
