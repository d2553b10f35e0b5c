import { type Diagnostic, unexpected } from "../yaml/diagnostic.ts";
import { namesOf } from "./campaign-entries.ts";
import type { RawCampaign } from "./campaign-schema.ts";
import { type CampaignRun, type Combination, entriesOf, seedsOf } from "./expand-matrix.ts";

import { imageName } from "./image.ts";

/** A campaign entry that `expect` marks as invalid. The campaign must detect it, to show that it can find bugs. */
export type Canary = {
  /** The entry's key in `expect`. */
  readonly name: string;
  /** The candidate runs, in order: all its combinations with the first seed, then all with the next seed. */
  readonly runs: readonly CampaignRun[];
};

/** The maximum number of attempts for a canary. */
export const triesMax = 5;

/**
 * Separates the canaries of a matrix from the tested combinations. A combination that two canaries share belongs to neither,
 * because a failure there would not show which canary was detected.
 */
export function takeCanaries(
  raw: RawCampaign,
  combinations: readonly Combination[],
): {
  readonly tested: readonly Combination[];
  readonly canaries: readonly Canary[];
  readonly problems: readonly Diagnostic[];
} {
  const names = Object.keys(raw.expect ?? {});
  const expected = (combination: Combination): string[] =>
    names.filter((name) => isEntry(name, combination));
  const tested = combinations.filter((combination) => expected(combination).length === 0);
  const canaries = names.map((name) => {
    const own = combinations.filter((combination) => expected(combination).join() === name);
    const runs = seedsForTries(raw).flatMap((seed) => own.map((one) => ({ ...one, seed })));
    return { name, runs };
  });
  const problems = canaries
    .filter(({ runs }) => runs.length === 0)
    .map(({ name }) => ({ ...notThere(name, raw), at: "key" as const }));
  if (problems.length === 0 && tested.length === 0) {
    const left = "at least one run that is not a canary, as with bugs: [none, M28]";
    problems.push({ ...unexpected(["expect"], left, raw.expect), at: "key" });
  }
  return { tested, canaries, problems };
}

function isEntry(name: string, cell: Combination): boolean {
  const { bug: _, ...names } = namesOf(cell);
  return Object.values(names).flat().includes(name) || cell.bug === name.toUpperCase();
}

function notThere(name: string, raw: RawCampaign): Diagnostic {
  const workloads = entriesOf(raw).map(({ file }) => file);
  const { systems = [], schedules = [], bugs = [] } = raw;
  const images = (raw.images ?? []).map(imageName);
  const known = [...workloads, ...systems, ...schedules, ...bugs, ...images];
  const expected = `an entry of this campaign that has runs without another canary (${known.join(", ")})`;
  return unexpected(["expect", name], expected, name, known);
}

/** The campaign's seeds. If there are too few, the numbers after the last seed are added. */
function seedsForTries({ seeds }: RawCampaign): number[] {
  const own = seedsOf(seeds).slice(0, triesMax);
  const last = own.at(-1) ?? 0;
  const more = Array.from({ length: triesMax }, (_, at) => (last + 1 + at) % 2 ** 32);
  return [...own, ...more.filter((seed) => !own.includes(seed))].slice(0, triesMax);
}
