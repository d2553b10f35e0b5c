import type { Json } from "../../cluster/interfaces/node-env.ts";
import { mapValues } from "../../cluster/interfaces/utilities/callbacks.ts";
import type { Rng } from "../../cluster/interfaces/utilities/rng.ts";
import { rangeIn } from "../targets/draw-numbers.ts";
import type { FaultSpec, NemesisSpec, Range } from "./nemesis-spec.ts";

/**
 * Swarm testing (Groce et al. 2012): each run omits part of a schedule and emphasizes the rest, so that a sweep covers fault
 * mixes that no single schedule has. The functions are pure and use only integers.
 */

/** The chance that a run omits an entry, in thousandths. Each fault type is still in more than nine runs of ten. */
const leftOutPermille = 40;
/** Multipliers for the time between instances, in quarters, for the whole run and for each entry. */
const runPaces = [2, 3, 4, 4, 5, 6, 8, 10] as const;
const entryPaces = [3, 4, 4, 5, 6] as const;
/** Multipliers for the length of an entry's instances, in quarters. */
const lengths = [2, 3, 4, 4] as const;

/** Returns the schedule for one run. A schedule without `swarm` is returned unchanged. */
export function varySchedule(spec: NemesisSpec, rng: Rng): NemesisSpec {
  const { swarm = false, ...plain } = spec;
  if (!swarm) return plain;
  const runPace = rng.pick(runPaces);
  const faults = spec.faults.flatMap((entry, at) => {
    if (entry.atMs !== undefined) return [entry];
    const own = rng.fork(`entry-${at}`);
    return own.chance(leftOutPermille, 1000) ? [] : [drawEntry(entry, runPace, own)];
  });
  return { ...plain, faults };
}

function drawEntry(entry: FaultSpec, runPace: number, rng: Rng): FaultSpec {
  const pace = runPace * rng.pick(entryPaces);
  const { everyMs } = entry;
  return {
    ...entry,
    ...(everyMs !== undefined && { everyMs: scaled(everyMs, pace, 16) }),
    forMs: scaled(entry.forMs, rng.pick(lengths), 4),
    // Keep all groups: dropping one would give a different partition, or none. `options` is the user's data.
    parameters: mapValues(entry.parameters, (value, name) =>
      name === "groups" || name === "options" ? value : narrowed(value, rng.fork(name)),
    ),
  };
}

function scaled({ from, to }: Range, numerator: number, denominator: number): Range {
  const scale = (ms: number): number => Math.floor((ms * numerator) / denominator);
  return { from: scale(from), to: scale(to) };
}

/** Returns a subset of a list or a part of a range. Other values are unchanged. */
function narrowed(value: Json, rng: Rng): Json {
  if (Array.isArray(value)) {
    const certain = rng.int(0, Math.max(0, value.length - 1));
    return value.filter((_, at) => at === certain || rng.chance(1, 2));
  }
  const range = rangeIn(value);
  if (range === undefined) return value;
  const { from, to } = range;
  // A factor such as 0.5..2 has no whole numbers in between.
  if (!Number.isInteger(from) || !Number.isInteger(to) || from > to) return value;
  const bounds = [rng.int(from, to), rng.int(from, to)];
  return { from: Math.min(...bounds), to: Math.max(...bounds) };
}
