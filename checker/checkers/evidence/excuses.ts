import { fieldsOf } from "../../base/json.ts";
import type { Op } from "../../history/history.ts";

/** A time range in a run, in nanoseconds, including both ends. */
export type Stretch = { readonly fromNs: number; readonly toNs: number };

/** A longer machine stall may explain a delay. */
const stallMsMax = 500;

/** The periods in which the machine stalled, or had no CPU for a node, for long enough to explain a delay. */
export function stallsIn(ops: readonly Op[]): Stretch[] {
  return ops.flatMap(({ process, f, time, value }) => {
    if (process !== "nemesis" || f !== "stall") return [];
    const ms = Number(fieldsOf(value)["ms"]);
    return ms > stallMsMax ? [{ fromNs: time - ms * 1_000_000, toNs: time }] : [];
  });
}

/** Whether a nemesis line says that a majority of the nodes is connected; null for all other lines. */
export function majorityIn({ process, f, value }: Op): boolean | null {
  if (process !== "nemesis" || f !== "quorum") return null;
  return fieldsOf(value)["majority"] === true;
}

/** The periods in which nemesis lines report no connected majority. A store need not respond during them. */
export function quorumLossesIn(ops: readonly Op[]): Stretch[] {
  const outages: Stretch[] = [];
  let lostNs: number | null = null;
  for (const op of ops) {
    const hasMajority = majorityIn(op);
    if (hasMajority === false) lostNs ??= op.time;
    if (hasMajority !== true || lostNs === null) continue;
    outages.push({ fromNs: lostNs, toNs: op.time });
    lostNs = null;
  }
  if (lostNs !== null) outages.push({ fromNs: lostNs, toNs: Infinity });
  return outages;
}
