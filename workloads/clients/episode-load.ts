import { isReadOnly } from "porcupine-ts";
import type { EpisodeLoad } from "../../nemesis/plan/nemesis-spec.ts";
import { type Contention, type GroupLoad, poissonRateMin } from "../groups-and-phases.ts";

/** None of them is heavier than the workload's own load, which may be all that the system sustains. */
const changes: Readonly<Record<EpisodeLoad, (own: GroupLoad) => Partial<GroupLoad & Contention>>> =
  {
    // A wrong value is read before the next write replaces it.
    reads: ({ operations }) => ({
      operations: operations.map((one) =>
        one.shape === "read" || isReadOnly(one) ? { ...one, weight: 8 * one.weight } : one,
      ),
    }),
    contended: () => ({ collisions: "60%" }),
    // A bad state lasts longer, because little is written to repair it.
    light: ({ rate }) => {
      const perSecond = Math.min(2 * poissonRateMin, rate?.to ?? Infinity);
      return { rate: { from: perSecond, to: perSecond } };
    },
  };

export function inEpisode<Load extends GroupLoad>(own: Load, name: EpisodeLoad | undefined): Load {
  return name === undefined ? own : { ...own, ...changes[name](own) };
}
