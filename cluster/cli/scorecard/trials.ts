import { faultKinds, withoutKinds } from "../../../nemesis/plan/fault-kinds.ts";
import { fromStoredName, toStoredName } from "../../../nemesis/stored-names.ts";
import type {
  Ablation,
  BugScore,
  CorrectScore,
  ScoredRun,
} from "../../../reports/campaign/scorecard.ts";
import { compareAblated, scoreBug, scoreCorrect } from "../../../reports/campaign/scorecard.ts";
import type { Workload } from "../../../workloads/src/workload.ts";
import type { BugInfo } from "../../interfaces/system.ts";
import { range, runMany } from "../../run/execute/run-many.ts";

// The scorecard measures how often generic workloads detect each planted bug, and whether they raise false alarms on the correct
// build. A trial is one run. An ablation repeats the measurement without one kind of fault, which is called a family there.

/** A system with the bugs that are to be measured, and the generic workloads that measure them. */
export type Entrant = {
  readonly subject: string;
  readonly bugs: readonly BugInfo[];
  readonly workloads: readonly Workload[];
  /** The types of fault that a search chooses from. Default: those of the workloads' schedules. */
  readonly faults?: readonly string[];
};

/** How long one bug or build is run. */
export type Limits = {
  /** Seconds of one core per bug. A run that has started is finished. */
  readonly budgetSeconds: number;
  /** An optional limit on the number of runs within the budget. */
  readonly runsMax?: number;
  /** Whether to stop running a bug once it is caught. */
  readonly stopsWhenCaught?: boolean;
  /** Called for an internal error in a run. */
  readonly onError: (seed: number, error: string) => void;
  /** Once aborted, no new run starts. */
  readonly drainSignal: AbortSignal;
  /** Once aborted, runs in progress are abandoned. */
  readonly abortSignal: AbortSignal;
};

/** Runs one bug, or the correct build, with one seed after another, rotating through the workloads. */
export type RunTrials = (
  what: { readonly workloads: readonly Workload[]; readonly bug: string | null },
  seeds: { readonly first: number; readonly step: number },
  limits: Limits,
) => Promise<ScoredRun[]>;

export type MeasureOptions = Limits & {
  readonly entrants: readonly Entrant[];
  readonly runTrials: RunTrials;
  readonly jobs: number;
  /** Whether a bug's own script exposes it; null if it has no script. */
  readonly witness: (bug: BugInfo) => boolean | null;
  readonly onBug: (score: BugScore, done: number, of: number) => void;
};

/** The time limit for the correct build, in seconds of one core. */
const correctSecondsMax = 600;

/**
 * Runs every bug under generic schedules until its budget is spent, in parallel with one core each. Scores are in the order of
 * the entrants, and omit bugs that did not run because of an interruption.
 */
export async function measureBugs(options: MeasureOptions): Promise<BugScore[]> {
  const tasks = options.entrants.flatMap(({ subject, bugs, workloads }) =>
    bugs.map((bug) => ({ subject, bug, workloads })),
  );
  const scores: BugScore[] = [];
  let done = 0;
  const { jobs, drainSignal: signal } = options;
  await runMany(tasks.entries(), { jobs, signal }, async ([at, { subject, bug, workloads }]) => {
    const { id, family, breaks, guided } = bug;
    const trials = await options.runTrials({ workloads, bug: id }, { first: 1, step: 1 }, options);
    if (trials.length === 0 && options.drainSignal.aborted) return;
    const facts = { id, subject, family, breaks, witness: options.witness(bug) };
    const score = scoreBug({ ...facts, ...(guided !== null && { guided }) }, trials);
    scores[at] = score;
    options.onBug(score, ++done, tasks.length);
  });
  return scores.filter((score) => score !== undefined);
}

/** Runs the correct build of each system as many times as all its bugs combined. */
export async function measureCorrect(
  options: MeasureOptions,
  scores: readonly BugScore[],
): Promise<CorrectScore> {
  const { entrants, jobs, drainSignal: signal } = options;
  const share = correctSecondsMax / Math.max(1, entrants.length) / jobs;
  const trials: ScoredRun[] = [];
  for (const { subject, workloads } of entrants) {
    const runs = scores
      .filter((score) => score.subject === subject)
      .reduce((sum, score) => sum + score.runs, 0);
    await runMany(range(0, jobs - 1), { jobs, signal }, async (lane) => {
      const mine = Math.floor((runs + jobs - 1 - lane) / jobs);
      const limits = { ...options, budgetSeconds: share, runsMax: mine };
      const seeds = { first: 1 + lane, step: jobs };
      trials.push(...(await options.runTrials({ workloads, bug: null }, seeds, limits)));
    });
  }
  return scoreCorrect(trials.sort((a, b) => a.seed - b.seed));
}

/**
 * Finds the bugs that are no longer detected when one kind of fault is removed from every schedule. Each bug runs until it is
 * caught, and is skipped if none of its schedules has that kind.
 */
export async function measureAblation(
  options: MeasureOptions,
  scores: readonly BugScore[],
  onFamily: (ablation: Ablation) => void,
): Promise<Ablation[]> {
  const caught = new Set(scores.filter((score) => score.caught > 0).map(({ id }) => id));
  const families = new Set(options.entrants.flatMap(kindsIn));
  const ablations: Ablation[] = [];
  for (const without of [...families].map(toStoredName).sort()) {
    const kind = fromStoredName(without);
    const entrants = options.entrants
      .filter((entrant) => kindsIn(entrant).includes(kind))
      .map(({ subject, bugs, workloads }) => ({
        subject,
        bugs: bugs.filter(({ id }) => caught.has(id)),
        workloads: workloads.map((workload) => leaveOut(workload, kind)),
      }));
    const onBug = (): void => undefined;
    const left = await measureBugs({ ...options, entrants, onBug, stopsWhenCaught: true });
    // A family that was interrupted gives no conclusion.
    if (options.drainSignal.aborted) break;
    const ablation = { without, ...compareAblated(scores, left) };
    ablations.push(ablation);
    onFamily(ablation);
  }
  return ablations;
}

function kindsIn({ workloads, faults }: Entrant): readonly string[] {
  return faults ?? workloads.flatMap(({ nemesis }) => faultKinds(nemesis));
}

function leaveOut(workload: Workload, without: string): Workload {
  const { search } = workload;
  if (search !== undefined) return { ...workload, search: { ...search, without: [without] } };
  return { ...workload, nemesis: withoutKinds(workload.nemesis, new Set([without])) };
}
