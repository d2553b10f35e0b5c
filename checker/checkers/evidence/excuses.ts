import type { Op } from "../../history/history.ts";
import { checkedLines } from "../../history/nemesis-lines.ts";
import type { Stretch } from "../../history/outages.ts";

/** Whether a nemesis line says that a majority of the nodes is connected; null for all other lines. */
export function majorityIn(op: Op): boolean | null {
  const line = checkedLines.read(op);
  return line?.f === "quorum" ? line.value.majority === true : null;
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
