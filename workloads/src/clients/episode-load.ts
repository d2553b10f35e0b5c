// An episode is a part of a run with its own faults and its own kind of load. This file derives that load from the workload's.
import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import type { EpisodeLoad } from "../../../nemesis/plan/nemesis-spec.ts";
import { poissonRateMin } from "../groups-and-phases.ts";
import { isRead } from "../operation-spec.ts";
import type { TimedLoad } from "./group-runner.ts";

export type Episode = {
  readonly load: EpisodeLoad;
  readonly leader: NodeName | null;
  readonly clients: number;
};

type Change = (own: TimedLoad, episode: Episode, nodes: readonly NodeName[]) => Partial<TimedLoad>;

/** None of them is heavier than the workload's own load, which may be all that the system sustains. */
const changes: Readonly<Record<EpisodeLoad, Change>> = {
  // A wrong value is read before the next write replaces it.
  reads: ({ operations }) => ({
    operations: operations.map((one) => (isRead(one) ? { ...one, weight: 8 * one.weight } : one)),
  }),
  contended: () => ({ collisions: "60%" }),
  // A bad state lasts longer, because little is written to repair it.
  light: ({ rate }) => {
    const perSecond = Math.min(2 * poissonRateMin, rate?.to ?? Infinity);
    return { rate: { from: perSecond, to: perSecond } };
  },
  // A write to a deposed leader blocks its client, and may hold back the reads that would be stale.
  split: ({ operations }, { leader, clients }, nodes) => {
    const [reads, writes] = [operations.filter(isRead), operations.filter((one) => !isRead(one))];
    if (reads.length === 0 || writes.length === 0 || Math.min(nodes.length, clients) === 1)
      return {};
    const writer = nodes.findIndex((node) => node !== leader);
    return {
      collisions: "0%",
      operationsOf: ({ thread }) => (thread % nodes.length === writer ? writes : reads),
    };
  },
  // The replicas stay identical, whatever they miss.
  "read-only": ({ operations }) =>
    operations.some(isRead) ? { collisions: "0%", operations: operations.filter(isRead) } : {},
  // Only the timeouts change.
  patient: () => ({}),
};

export function inEpisode(
  own: TimedLoad,
  episode: Episode | undefined,
  nodes: readonly NodeName[],
): TimedLoad {
  return episode === undefined ? own : { ...own, ...changes[episode.load](own, episode, nodes) };
}
