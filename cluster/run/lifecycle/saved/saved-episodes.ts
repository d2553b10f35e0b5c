import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { isServed } from "porcupine-ts/internal";
import { isMap, isSeq, parseDocument } from "yaml";
import type { ClaimRun } from "../../verdict/claims/family.ts";
import { begunEpisodes } from "../../verdict/claims/situations.ts";
import { countErrors } from "../watch/log-templates.ts";

// A search runs short sequences of faults, called episodes, on one start of the system, called a boot. Each boot is one run. It
// saves its episodes and the patterns of its log lines, from which the campaign measures the search's progress.

const fileName = "episodes.json";

/** The content of that file. */
export type BootSeen = {
  /** The time from the start of the load until the last fault ended. */
  readonly loadMs: number;
  readonly episodes: ReturnType<typeof begunEpisodes>;
  readonly logTemplates: readonly string[];
  /** How often clients got each error, by its template. Absent in the runs of earlier versions. */
  readonly errors?: Readonly<Record<string, number>>;
};

/** Saves what a boot reached for the campaign. The run's workload keeps the episodes that began, so that a slower repeat runs them all. */
export async function saveEpisodes(runDir: string, run: ClaimRun): Promise<void> {
  const { logTemplates } = run.load;
  if (logTemplates === undefined) return;
  const seen = begunEpisodes(run);
  const loadMs = Math.round(
    Math.max(0, ...run.load.records.map(({ healDueAt }) => healDueAt ?? 0)) / 1e6,
  );
  const errors = countErrors(
    run.timeline.exchanges.flatMap(({ end }) =>
      end?.error && !isServed(end) ? String(end.error) : [],
    ),
  );
  await writeFile(
    join(runDir, fileName),
    JSON.stringify({ loadMs, episodes: seen, logTemplates, errors } satisfies BootSeen),
  );
  const file = join(runDir, "workload.yaml");
  const workload = parseDocument(await readFile(file, "utf8"));
  const faults = workload.getIn(["nemesis", "faults"]);
  if (!isSeq(faults) || seen.length === 0) return;
  const hasBegun = (name: unknown): boolean => seen.some(({ situation }) => situation === name);
  faults.items = faults.items.filter(
    (entry) => !isMap(entry) || entry.get("optional") !== true || hasBegun(entry.get("situation")),
  );
  workload.setIn(["nemesis", "episodes"], true);
  await writeFile(file, String(workload));
}

/** Null if the run has none. */
export function readEpisodes(runDir: string): Promise<BootSeen | null> {
  return readFile(join(runDir, fileName), "utf8")
    .then((text) => JSON.parse(text))
    .catch(() => null);
}
