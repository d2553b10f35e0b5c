/** An integer, or the two halves of a Redis stream ID in one bigint. `<` orders both kinds. */
export type Offset = number | bigint;

/** The position before the first message of any partition. */
export const beginning: Offset = -1;

const streamId = /^(0|[1-9]\d{0,19})-(0|[1-9]\d{0,19})$/;

/** Returns null if the value is no offset. Accepts -1, which a client gets when it makes the exclusive offset 0 inclusive. */
export function parseOffset(value: unknown): Offset | null {
  if (typeof value === "number") return Number.isSafeInteger(value) && value >= -1 ? value : null;
  const [, ms, sequence = ""] = (typeof value === "string" && streamId.exec(value)) || [];
  return ms === undefined ? null : (BigInt(ms) << 64n) + BigInt(sequence);
}

/** An offset as clients write it. */
export function written(offset: Offset): number | string {
  return typeof offset === "number" ? offset : `${offset >> 64n}-${BigInt.asUintN(64, offset)}`;
}

export function ascending(a: Offset, b: Offset): number {
  return a < b ? -1 : Number(a > b);
}

/** Compares two offsets of a partitioned log, as clients write them. Any other value, such as null, comes first. */
export function compareOffsets(a: unknown, b: unknown): number {
  return ascending(parseOffset(a) ?? beginning, parseOffset(b) ?? beginning);
}
