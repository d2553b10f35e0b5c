import type { Rng } from "../../cluster/interfaces/utilities/rng.ts";
import type { Instance } from "../fault.ts";
import { schedulesOf } from "./fault-kinds.ts";
import type { FaultSpec, NemesisSpec } from "./nemesis-spec.ts";

// Rules for sequential schedules, whose entries run in order, each when the system has recovered. A pass is one round through
// the entries. In a search, which sets `episodes`, each optional entry is an episode: a short sequence of faults.

/** An instance on a node that is not known to lead must not be reported as one on the leader. */
export function withoutLeader(instance: Instance): Instance {
  const { detail } = instance;
  if (detail["shape"] !== "isolate-leader") return instance;
  return { ...instance, detail: { ...detail, shape: "isolate" } };
}

/** The entries of one pass, with the neighbours that share a `shuffle` label in random order. */
export function drawPass(entries: readonly FaultSpec[], rng: Rng): FaultSpec[] {
  const groups: FaultSpec[][] = [];
  for (const entry of entries.filter(({ until }) => until !== "end")) {
    const last = groups.at(-1);
    if (entry.shuffle !== undefined && entry.shuffle === last?.[0]?.shuffle) last.push(entry);
    else groups.push([entry]);
  }
  return groups.flatMap((group) => rng.shuffle(group));
}

export function isEpisode({ episodes }: NemesisSpec, { optional }: FaultSpec): boolean {
  return episodes !== undefined && optional === true;
}

/** Whether each episode starts without waiting for the previous one. */
export function isDense({ episodes, overlap }: NemesisSpec): boolean {
  return episodes !== undefined && overlap;
}

/** Whether the schedule, or that of a phase, is sequential. */
export function hasSequence(spec: NemesisSpec): boolean {
  return schedulesOf(spec).some(({ sequential }) => sequential === true);
}

/** How long the schedule waits for a failover; null if none of its faults is certain to, where one is owed. */
export function failoverLimitMs(spec: NemesisSpec): number | null {
  const faults = schedulesOf(spec).flatMap((schedule) => schedule.faults);
  return (
    faults.find(({ until, optional, outage }) => until === "failover" && !optional && !outage)
      ?.forMs.to ?? null
  );
}

/** The fault-free time at each end of the load. At the start it shows the leader, and at the end how the system recovers. */
export function quietOf({ quiet }: NemesisSpec): NemesisSpec["quiet"] {
  return { firstMs: Math.max(quiet.firstMs, 2000), lastMs: Math.max(quiet.lastMs, 2000) };
}

/** The shortest load in which one fault can wait for a failover for the whole limit. */
export function failoverNeedsMs(spec: NemesisSpec): number {
  const { firstMs, lastMs } = quietOf(spec);
  return firstMs + (failoverLimitMs(spec) ?? 0) + lastMs;
}

export function hasRoomForFailover(spec: NemesisSpec, durationMs: number): boolean {
  return durationMs >= failoverNeedsMs(spec);
}
