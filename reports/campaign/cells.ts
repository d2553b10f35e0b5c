import type { AnomalyClass } from "../explanation/anomaly-classes.ts";
import { groupBy } from "../group-by.ts";
import {
  type CampaignRun,
  type CellName,
  type Outcome,
  outcomeOf,
  outcomes,
  type PlannedCell,
} from "./campaign.ts";
import { mayBe, nameFinding, type Symptom } from "./findings/name-finding.ts";

// Groups a campaign's runs into cells, names them and counts their outcomes. The runs of one cell differ only in their seed.
// `subject` is the system under test, and a symptom is the kind of anomaly that one check found in a run.

/** The number of runs by outcome. Outcomes that did not occur are absent. */
export type OutcomeCounts = Readonly<Partial<Record<Outcome, number>>>;

/** An anomaly class and the number of runs that found it. */
type ClassCount = { readonly class: AnomalyClass; readonly count: number };

/** One cell of the matrix with its runs. */
export type Cell = {
  readonly name: CellName;
  readonly key: string;
  readonly runs: readonly CampaignRun[];
  readonly counts: OutcomeCounts;
  /** The number of runs that were not skipped. */
  readonly ran: number;
  /** The median duration of the finished runs, or null if there are none. */
  readonly medianMs: number | null;
  readonly maxMs: number | null;
};

/** A placeholder for runs that an earlier version recorded without a system. */
const unnamedSystem = "–";

export function cellName(run: CampaignRun): CellName {
  const { workload, schedule, subject = unnamedSystem, bug = null, image } = run;
  return { workload, schedule, subject, bug, ...(image === undefined ? {} : { image }) };
}

/** Two cells have the same key only if all their name fields are equal. */
export function cellKey({ workload, schedule, subject, bug, image }: CellName): string {
  const fields = [workload, schedule, subject, bug];
  return JSON.stringify(image === undefined ? fields : [...fields, image]);
}

type Tested = Pick<CellName, "subject" | "bug" | "image">;

/** `raft-kv with M28`, `etcd in etcd:v3.5.17`. */
export function systemName({ subject, bug, image }: Tested): string {
  const built = bug === null ? subject : `${subject} with ${bug}`;
  return image === undefined ? built : `${built} in ${image}`;
}

/** `own` is how campaign files refer to the workload's `nemesis`. */
export function scheduleName(schedule: string): string {
  return schedule === "own" ? "workload's faults" : schedule;
}

/** `kv on raft-kv (partitions schedule, seed 3)`. */
export function cellInWords(cell: CellName, seed?: number): string {
  const faults = cell.schedule === "own" ? scheduleName("own") : `${cell.schedule} schedule`;
  const details = seed === undefined ? faults : `${faults}, seed ${seed}`;
  // The default workload of a system file has the name of its system.
  const workload = cell.workload === cell.subject ? "" : `${cell.workload} on `;
  return `${workload}${systemName(cell)} (${details})`;
}

export function runInWords(run: CampaignRun): string {
  return cellInWords(cellName(run), run.seed);
}

/** The finding names for a run of this cell (see `nameFinding`). A defect has the same name in all images. */
export function namesIn({ subject, bug }: Tested, symptoms: readonly Symptom[]): string[] {
  return nameFinding(systemName({ subject, bug }), symptoms);
}

/** `sentence` is undefined if that of the run describes the finding. */
type DescribedFinding = { name: string; class: AnomalyClass | null; sentence: string | undefined };

/** Like `namesIn`, with what each finding's own symptom showed. */
export function describeFindings(cell: Tested, symptoms: readonly Symptom[]): DescribedFinding[] {
  return namesIn(cell, symptoms).map((name) => {
    const own = symptoms.find((one) => namesIn(cell, [one])[0] === name);
    return { name, class: own?.class ?? null, sentence: own?.further ?? own?.sentence };
  });
}

export function countOutcomes(runs: readonly CampaignRun[]): OutcomeCounts {
  const counts: Partial<Record<Outcome, number>> = {};
  for (const run of runs) {
    const outcome = outcomeOf(run);
    counts[outcome] = (counts[outcome] ?? 0) + 1;
  }
  return counts;
}

export function addCounts(a: OutcomeCounts, b: OutcomeCounts): OutcomeCounts {
  const sum: Partial<Record<Outcome, number>> = {};
  for (const outcome of outcomes) {
    const count = (a[outcome] ?? 0) + (b[outcome] ?? 0);
    if (count > 0) sum[outcome] = count;
  }
  return sum;
}

/** The run's main anomaly class, as on its page. Null if the run found nothing or recorded too little. */
export function anomalyClassOf(run: CampaignRun): AnomalyClass | null {
  if (outcomeOf(run) !== "invalid") return null;
  return run.digest?.worst ?? run.digest?.symptoms[0]?.class ?? null;
}

/** The run's main finding name, followed by its other names. See `nameFinding`. */
export function findingsIn(run: CampaignRun): string[] {
  if (outcomeOf(run) !== "invalid") return [];
  return namesIn(cellName(run), run.digest?.symptoms ?? []);
}

export function showsFinding(run: CampaignRun, finding: string): boolean {
  return findingsIn(run).some((name) => mayBe(name, finding));
}

/** Counts the classes that the leading check of each run found, most frequent first. */
function countClasses(runs: readonly CampaignRun[]): ClassCount[] {
  const counts = new Map<AnomalyClass, number>();
  for (const run of runs) {
    const symptoms = outcomeOf(run) === "invalid" ? (run.digest?.symptoms ?? []) : [];
    for (const { checker, class: found } of symptoms) {
      if (checker === symptoms[0]?.checker) counts.set(found, (counts.get(found) ?? 0) + 1);
    }
  }
  return [...counts]
    .map(([name, count]) => ({ class: name, count }))
    .sort((a, b) => b.count - a.count || (a.class < b.class ? -1 : 1));
}

/** The cells, in the order of their first runs. */
export function cellsOf(runs: readonly CampaignRun[]): Cell[] {
  return groupBy(runs, (run) => cellKey(cellName(run))).map((ofCell) => {
    const name = cellName(ofCell[0]);
    const tookMs = ofCell
      .filter((run) => run.skipped === undefined)
      .map(({ durationMs }) => durationMs)
      .sort((a, b) => a - b);
    return {
      name,
      key: cellKey(name),
      runs: ofCell,
      counts: countOutcomes(ofCell),
      ran: tookMs.length,
      medianMs: tookMs[(tookMs.length - 1) >> 1] ?? null,
      maxMs: tookMs.at(-1) ?? null,
    };
  });
}

/** Rows are workloads and systems, and columns are schedules. */
export type Grid = {
  readonly schedules: readonly string[];
  readonly rows: readonly (Omit<CellName, "schedule"> & {
    /** One per schedule, or null if the matrix has no such cell. */
    readonly cells: readonly GridCell[];
  })[];
};

export type GridCell = {
  readonly key: string;
  readonly counts: OutcomeCounts;
  readonly classes: readonly ClassCount[];
  /** Runs that are still to come. */
  readonly pending: number;
} | null;

/** The whole matrix, including planned runs that have not run yet. */
export function gridOf(planned: readonly PlannedCell[], runs: readonly CampaignRun[]): Grid {
  const done = new Map(cellsOf(runs).map((cell) => [cell.key, cell]));
  const names = new Map<string, CellName>();
  const plannedNames = planned.map(({ runs: _, ...name }) => name);
  for (const name of [...plannedNames, ...[...done.values()].map((cell) => cell.name)]) {
    names.set(cellKey(name), name);
  }
  const toRun = new Map(planned.map((cell) => [cellKey(cell), cell.runs]));
  const all = [...names.values()];
  const schedules = [...new Set(all.map(({ schedule }) => schedule))];
  const rows = new Map(
    all.map(({ schedule: _, ...row }) => [cellKey({ ...row, schedule: "" }), row]),
  );
  return {
    schedules,
    rows: [...rows.values()].map((row) => ({
      ...row,
      cells: schedules.map((schedule) => {
        const key = cellKey({ ...row, schedule });
        if (!names.has(key)) return null;
        const cell = done.get(key);
        const pending = Math.max(0, (toRun.get(key) ?? 0) - (cell?.runs.length ?? 0));
        const classes = countClasses(cell?.runs ?? []);
        return { key, counts: cell?.counts ?? {}, classes, pending };
      }),
    })),
  };
}
