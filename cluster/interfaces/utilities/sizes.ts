/** Each is 1,024 times the one before, as in Docker. */
const sizeUnits = "bkmgt";

/** A size with a unit, such as `512MiB`, `1.5GB` or `64m`. */
export const sizePattern = "^\\d+(\\.\\d+)? ?[kmgtKMGT]i?[bB]?$";

/** `512m`, `1.5gb`, `1024`; null for anything else. */
export function readBytes(written: unknown): number | null {
  const size = /^(?<number>\d+(\.\d+)?)\s*(?:(?<unit>[kmgt])i?b?|b)?$/i.exec(String(written));
  if (size === null) return null;
  const { number, unit = "b" } = size.groups ?? {};
  return Math.round(Number(number) * 1024 ** sizeUnits.indexOf(unit.toLowerCase()));
}
