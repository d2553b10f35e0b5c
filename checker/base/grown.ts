/** A column with space for at least `length` values: the same column, or a copy of twice the size padded with `fill`. */
export function grown<C extends Int32Array | Uint8Array>(column: C, length: number, fill = 0): C {
  if (length <= column.length) return column;
  const larger = new (column.constructor as new (length: number) => C)(
    Math.max(length, column.length * 2),
  );
  larger.set(column);
  if (fill !== 0) larger.fill(fill, column.length);
  return larger;
}
