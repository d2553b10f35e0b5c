// An entry is one item of a campaign's `workloads`. A cell is one combination of its matrix, which runs once for each seed.
// This file handles the settings that differ between entries, and the cells that `exclude` leaves out.

import { type Diagnostic, problemAt, unexpected } from "../yaml/diagnostic.ts";
import type { RawCampaign, RawEntry } from "./campaign-schema.ts";
import { type Combination, countOf, entriesOf, seedsOf } from "./expand-matrix.ts";

/** The seeds of one entry. Its own count starts at the campaign's first seed, so that `--seeds` replays it too. */
export function seedsOfEntry(raw: RawCampaign, entry: RawEntry | undefined): readonly number[] {
  const { seeds } = entry ?? {};
  if (seeds === undefined || countOf(seeds) === undefined) return seedsOf(seeds ?? raw.seeds);
  const [first = 1] = seedsOf(raw.seeds);
  return seedsOf(seeds).map((place) => (first + place - 1) % 2 ** 32);
}

/** In percent. Undefined if the entry takes turns with the others that have no share. */
export function shareOf(entry: RawEntry | undefined): number | undefined {
  return entry?.share === undefined ? undefined : Number.parseFloat(entry.share);
}

export function* checkEntries(raw: RawCampaign): Generator<Diagnostic> {
  const entries = entriesOf(raw);
  for (const [at, { file, seeds }] of entries.entries()) {
    if (entries.findIndex((one) => one.file === file) < at)
      yield { path: ["workloads", at], message: `workloads: ${file} is listed twice` };
    if (seeds !== undefined && seedsOf(seeds).length === 0)
      yield unexpected(["workloads", at, "seeds"], "an ascending range", seeds);
  }
  const total = entries.reduce((sum, entry) => sum + (shareOf(entry) ?? 0), 0);
  const rest = entries.find((entry) => entry.share === undefined);
  if (total > 100 || (total === 100 && rest !== undefined)) {
    const problem = total > 100 ? "is more than 100%" : `leaves nothing for ${rest?.file}`;
    yield problemAt(["workloads"], `the shares add up to ${total}%, which ${problem}`);
  }
}

/** A cell as far as it is known. One whose workload cannot be loaded has only its setup. */
type Named = Pick<Combination, "name" | "entry" | "system" | "schedule" | "overrides"> &
  Partial<Combination>;

/** The names by which a campaign file can refer to each dimension of a cell. */
export function namesOf(cell: Named): Readonly<Record<string, (string | undefined)[]>> {
  return {
    workload: [cell.name, cell.entry],
    system: [cell.system, cell.workload?.subject ?? cell.overrides.system],
    schedule: [cell.schedule],
    image: [cell.image?.name],
    bug: cell.bug === null ? ["none"] : [cell.bug, cell.bug?.toLowerCase()],
  };
}

export function isExcluded({ exclude = [] }: RawCampaign, cell: Named): boolean {
  return exclude.some((rule) =>
    Object.entries(rule).every(([key, name]) => namesOf(cell)[key]?.includes(name)),
  );
}

/** A name that the campaign does not have is probably misspelled. */
export function* checkExclusions(
  raw: RawCampaign,
  all: readonly Combination[],
): Generator<Diagnostic> {
  const { exclude = [], systems = [], schedules = [] } = raw;
  const listed = {
    workload: entriesOf(raw).map(({ file }) => file),
    system: systems,
    schedule: schedules,
  };
  for (const [at, rule] of exclude.entries()) {
    for (const [key, name] of Object.entries(rule)) {
      const names = [listed, ...all.map(namesOf)].flatMap((one) => Reflect.get(one, key) ?? []);
      const known = [...new Set<string>(names.filter(Boolean))];
      if (!known.includes(name))
        yield unexpected(["exclude", at, key], `one of ${known.join(", ")}`, name, known);
    }
  }
  if (all.every((cell) => isExcluded(raw, cell)) && exclude.length > 0)
    yield problemAt(["exclude"], "no combination is left");
}
