import { existsSync } from "node:fs";
import { join } from "node:path";
import type { CampaignSummary } from "../../../reports/campaign/campaign-summary.ts";
import { readJson } from "../../../reports/campaign/files/read-plain-file.ts";
import {
  isSearchProgress,
  type SearchProgress,
} from "../../../reports/campaign/search-progress.ts";
import { fieldsOf, isListOf, isNumber, isRecord, isText } from "../../../reports/schema/shapes.ts";
import { writeWhole } from "../../../reports/write-whole.ts";
import type { Knowledge } from "../../../workloads/search/episodes/knowledge.ts";
import type { Step } from "../../../workloads/search/episodes/plot.ts";
import { durationRangeIn } from "../../../workloads/yaml/units.ts";

const fileName = "search.json";
const bytesMax = 64 * 2 ** 20;

/** All that a campaign keeps of the search of one system. */
export type StoredSearch = {
  readonly progress: SearchProgress;
  readonly knowledge: Knowledge;
  /** The time that the latest boot spent without load. */
  readonly overheadMs: number;
};

export function writeSearches(folder: string, searches: readonly StoredSearch[]): Promise<void> {
  const text = JSON.stringify({ whitewater: 1, searches }, (_, value) =>
    value instanceof Map ? [...value] : value,
  );
  return writeWhole(join(folder, fileName), `${text}\n`);
}

/** The searches of the resumed campaign in `folder`, or else where the latest earlier campaign left them. */
export async function readSearches(
  folder: string,
  earlier: readonly CampaignSummary[],
  onNote: (line: string) => void,
): Promise<StoredSearch[]> {
  for (const base of ["", ...earlier.flatMap(({ base }) => base ?? []).reverse()]) {
    const file = join(folder, decodeURIComponent(base), fileName);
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
  return { ...others, progress: { ...progress, start, bootsMs: 0, newTemplates: [] } };
}

type Written = Omit<StoredSearch, "knowledge"> & {
  readonly knowledge: {
    [Key in keyof Knowledge]: Knowledge[Key] extends ReadonlyMap<string, infer Value>
      ? [string, Value][]
      : Knowledge[Key];
  };
};

function parse({
  knowledge: { signals, situations, lines, novel },
  ...others
}: Written): StoredSearch {
  const maps = {
    signals: new Map(signals),
    situations: new Map(situations),
    lines: new Map(lines),
  };
  return { ...others, knowledge: { ...maps, novel } };
}

function isWritten(value: unknown): value is Written {
  const { progress, knowledge, overheadMs } = fieldsOf(value);
  const { signals, situations, lines, novel } = fieldsOf(knowledge);
  const areEntries = (list: unknown, isValue: (one: unknown) => boolean): boolean =>
    Array.isArray(list) && list.every((one) => isText(one?.[0]) && isValue(one[1]));
  const isLine = (line: unknown): boolean => {
    const { episodes, aims, cause } = fieldsOf(line);
    return isNumber(episodes) && isNumber(aims) && areSteps(cause);
  };
  return (
    isSearchProgress(progress) &&
    isNumber(overheadMs) &&
    [signals, situations].every((counts) => areEntries(counts, isNumber)) &&
    areEntries(lines, isLine) &&
    Array.isArray(novel) &&
    novel.every((one) => areSteps(one?.plot?.steps) && isListOf(one.signals, isText))
  );
}

/** The search itself checks the faults of these steps against what the system promises now. */
function areSteps(steps: unknown): steps is Step[] {
  const hasWait = ({ after = "0s" }: Step): boolean => durationRangeIn(after) !== undefined;
  return isListOf(steps, isRecord) && isText(steps[0]?.["fault"]) && steps.every(hasWait);
}
