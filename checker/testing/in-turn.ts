import type { Op } from "../history/history.ts";

/**
 * An operation, described by its completion. `given` is the value of its invocation. With `overlaps`, it is called before the
 * previous operation has ended.
 */
export type Turn = Partial<Op> & { readonly given?: unknown; readonly overlaps?: true };

/** A history on the key `k`, with lines a second apart. Each operation has its own process and defaults to `ok`. */
export function inTurn(...turns: readonly Turn[]): Op[] {
  const lines: object[] = [];
  for (const [process, { f, key = "k", given, overlaps, ...end }] of turns.entries()) {
    const call = { process, f, key, type: "invoke", value: given };
    lines.splice(overlaps ? -1 : lines.length, 0, call);
    lines.push({ process, f, key, type: "ok", ...end });
  }
  return lines.map((line, index) => ({ ...line, index, time: index * 1e9 }) as Op);
}
