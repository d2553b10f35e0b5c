import { existsSync } from "node:fs";
import { join } from "node:path";
import type { CampaignSummary } from "../../../reports/campaign/campaign-summary.ts";
import { readJson } from "../../../reports/campaign/files/read-plain-file.ts";
import {
  isSearchProgress,
  type SearchProgress,
} from "../../../reports/campaign/search-progress.ts";
import { fieldsOf, isListOf, isNumber, isText } from "../../../reports/schema/shapes.ts";
import { writeWhole } from "../../../reports/write-whole.ts";

export const searchFile = "search.json";
const bytesMax = 64 * 2 ** 20;

/** All that a campaign keeps of the search of one system. */
export type StoredSearch = {
  readonly progress: SearchProgress;
  /** The situations and the log templates that it has reached, oldest first. */
  readonly knowledge: { readonly situations: readonly string[]; readonly lines: readonly string[] };
  /** The log templates of earlier campaigns that this one has not reached. */
  readonly missed?: readonly string[];
  /** The time that recent boots spent without load. */
  readonly overheadMs: number;
};

export function writeSearches(folder: string, searches: readonly StoredSearch[]): Promise<void> {
  const text = JSON.stringify({ whitewater: 1, searches });
  return writeWhole(join(folder, searchFile), `${text}\n`);
}

/** The searches of the resumed campaign in `folder`, or else where the latest earlier campaign left them. */
export async function readSearches(
  folder: string,
  earlier: readonly CampaignSummary[],
  onNote: (line: string) => void,
): Promise<StoredSearch[]> {
  for (const base of ["", ...earlier.flatMap(({ base }) => base ?? []).reverse()]) {
    const file = join(folder, decodeURIComponent(base), searchFile);
    const { whitewater, searches } = fieldsOf(await readJson(file, bytesMax));
    if (whitewater === 1 && isListOf(searches, isWritten))
      return searches.map((one) => (base === "" ? parse(one) : continued(parse(one))));
    if (existsSync(file))
      onNote(`warning: the search ignores ${file}, which is damaged or from a newer version`);
  }
  return [];
}

function continued({ progress, ...others }: StoredSearch): StoredSearch {
  const start = progress.points.at(-1) ?? progress.start;
  const missed = others.knowledge.lines;
  return {
    ...others,
    missed,
    progress: { ...progress, start, bootsMs: 0, newTemplates: [], errors: [] },
  };
}

/** Some files pair each name with details that no search uses. */
type WrittenName = string | [name: string, details: unknown];
type Written = Omit<StoredSearch, "knowledge"> & {
  readonly knowledge: Record<keyof StoredSearch["knowledge"], readonly WrittenName[]>;
};

function parse({ knowledge: { situations, lines }, ...others }: Written): StoredSearch {
  return { ...others, knowledge: { situations: situations.map(nameIn), lines: lines.map(nameIn) } };
}

function nameIn(written: WrittenName): string {
  return Array.isArray(written) ? written[0] : written;
}

function isWritten(value: unknown): value is Written {
  const { progress, knowledge, overheadMs, missed = [] } = fieldsOf(value);
  const { situations, lines } = fieldsOf(knowledge);
  const areNames = (list: unknown): boolean =>
    Array.isArray(list) && list.map(nameIn).every(isText);
  return (
    isSearchProgress(progress) &&
    isNumber(overheadMs) &&
    [situations, lines, missed].every(areNames)
  );
}
