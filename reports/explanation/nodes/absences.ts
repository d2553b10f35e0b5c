import type { TimeWindow } from "../../nodes/anomaly-windows.ts";
import { clauseWith } from "../../nodes/effect-words.ts";
import type { FaultBand, NodeEffect } from "../../nodes/fault-bands.ts";
import { duringBand, type HeldEffect, heldEffects, type NearFault } from "./nearest-fault.ts";

const gone: ReadonlySet<NodeEffect["state"]> = new Set([
  "down",
  "paused",
  "cut",
  "retired",
  "away",
]);
const absencesMax = 3;

/** Outages that end this close together are grouped. */
const alikeNs = 0.1e9;

/** Nodes that one fault made unavailable in the same way: `n1, n2 were down from 9.2 s to 12.3 s`. */
export type Absence = NearFault & { readonly clause: string };

/** Returns at most three outages of nodes in a time range, longest first. */
export function absences(bands: readonly FaultBand[], { from, to }: TimeWindow): Absence[] {
  const found = heldEffects(bands).filter(({ effect }) => gone.has(effect.state));
  const overlapOf = ({ held }: HeldEffect): number =>
    Math.min(held.to, to) - Math.max(held.from, from);
  return together(found.filter((one) => overlapOf(one) > 0))
    .sort((a, b) => overlapOf(b) - overlapOf(a))
    .slice(0, absencesMax)
    .map(({ band, effect, nodes, held }) => {
      const isOne = nodes.length === 1;
      const shared = isOne ? effect : { ...effect, from: held.from, to: held.to };
      const did = isOne ? effect.clause : clauseWith("were", effect);
      return { band, effect, clause: `${nodes.join(", ")} ${did} ${duringBand(band, shared)}` };
    });
}

/** Groups the nodes that one fault affected in the same way, with the period in which it affected all of them. */
function together(
  found: readonly HeldEffect[],
): (HeldEffect & { readonly nodes: readonly string[] })[] {
  const groups: (HeldEffect & { readonly nodes: readonly string[] })[] = [];
  for (const one of found) {
    const place = groups.findIndex((group) => isAlike(group, one));
    const group = groups[place];
    if (group === undefined) groups.push({ ...one, nodes: [one.effect.node] });
    else {
      const from = Math.max(group.held.from, one.held.from);
      const to = Math.min(group.held.to, one.held.to);
      groups[place] = { ...group, held: { from, to }, nodes: [...group.nodes, one.effect.node] };
    }
  }
  return groups;
}

function isAlike(one: HeldEffect, other: HeldEffect): boolean {
  const isNear = (a: number, b: number): boolean => a === b || Math.abs(a - b) < alikeNs;
  return (
    one.band === other.band &&
    one.effect.clause === other.effect.clause &&
    isNear(one.held.from, other.held.from) &&
    isNear(one.held.to, other.held.to)
  );
}
