import { type Burst, marginMs } from "../../../reports/campaign/event-coverage.ts";
import type { World } from "./world/world.ts";

/**
 * Records protocol events, such as `vote` or `send appendEntries`, for the event coverage report. The returned list grows
 * during the run. Events of one kind on one node are merged into one burst while they are at most `marginMs` apart.
 */
export function followEvents(world: Pick<World, "onEvent" | "now">): readonly Burst[] {
  const bursts: Burst[] = [];
  /** For each kind, the latest burst of each node. The nodes are so few that a list is faster than a map. */
  const latest = new Map<string, Burst[]>();
  world.onEvent((node, kind) => {
    const now = world.now();
    const ofKind = latest.get(kind) ?? [];
    let at = 0;
    while (at < ofKind.length && ofKind[at]?.node !== node) at += 1;
    const last = ofKind[at];
    if (last !== undefined && now - last.to <= marginMs * 1e6) last.to = now;
    else {
      const burst = { node, kind, from: now, to: now };
      bursts.push(burst);
      ofKind[at] = burst;
      latest.set(kind, ofKind);
    }
  });
  return bursts;
}
