const msOf: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: 3_600_000,
};

/** `10s`, `1m30s`, `500ms`; null for anything else. */
export function readDuration(written: unknown): number | null {
  const text = String(written);
  if (!/^(\d+(\.\d+)?(ns|us|ms|s|m|h))+$|^0$/.test(text)) return null;
  const parts = text.matchAll(/(?<number>\d+(?:\.\d+)?)(?<unit>ns|us|ms|s|m|h)/g);
  const inMs = ({ groups = {} }: RegExpExecArray): number =>
    Number(groups["number"]) * (msOf[groups["unit"] ?? ""] ?? 0);
  return [...parts].reduce((sum, part) => sum + inMs(part), 0);
}
