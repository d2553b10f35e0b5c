import { type Burst, marginMs } from "../../reports/campaign/event-coverage.ts";
import type { NodeName } from "../interfaces/node-env.ts";
import type { World } from "./world/world.ts";

/** Returns a list that grows with the world's protocol events. Merging them into bursts keeps it short. */
export function followEvents(world: Pick<World, "onEvent" | "now">): readonly Burst[] {
  const bursts: Burst[] = [];
  const latest: Record<NodeName, Map<string, Burst>> = {};
  world.onEvent((node, kind) => {
    const now = world.now();
    latest[node] ??= new Map();
    const last = latest[node].get(kind);
    if (last !== undefined && now - last.to <= marginMs * 1e6) last.to = now;
    else {
      const burst = { node, kind, from: now, to: now };
      bursts.push(burst);
      latest[node].set(kind, burst);
    }
  });
  return bursts;
}
