// Explores a store in ordinary runs. The first learns its file operations. Each further run crashes it at some of them. After a
// failure, runs with fewer points find the one that suffices.

import { messageOf } from "porcupine-ts/internal";
import { traitsOf } from "../../../../nemesis/known-faults.ts";
import type { FaultResult, RunResult } from "../../../../reports/result.ts";
import { plural } from "../../../../reports/wording/describe.ts";
import { ClusterError, InputError } from "../../../interfaces/errors.ts";
import type { RunOutcome } from "../../../interfaces/run-outcome.ts";
import type { Shape } from "../../../interfaces/shape.ts";
import {
  type CrashPoint,
  controlSchedule,
  crashSchedule,
  firedIn,
  learningSchedule,
  logPointsOf,
  nameOf,
  pointsOf,
  situationAt,
} from "./points.ts";

/** Some damage shows only in the final reads, so a short run finds it sooner and leaves fewer suspects. */
const pointsPerRun = 8;
const traceMsMin = 20_000;
/** A larger budget also buys a longer trace, which sees rarer operations. */
const traceShare = 1 / 30;

type PointResult = NonNullable<RunOutcome["crashPoints"]>[number];
type PointStatus = PointResult["status"];

type Ran = {
  readonly result: Pick<RunResult, "verdict" | "environment" | "faults">;
};

type StoreOptions<Run extends Ran> = {
  readonly shape: Shape;
  readonly budgetMs: number;
  /** Selects the points whose names contain one of these strings. */
  readonly only?: readonly string[] | undefined;
  readonly signal: AbortSignal;
  run(purpose: string, nemesis: object): Promise<Run>;
  nowMs(): number;
  onNote(line: string): void;
};

/** `deciding` is the run whose verdict is that of the exploration. */
export async function exploreStore<Run extends Ran>(
  options: StoreOptions<Run>,
): Promise<{ readonly deciding: Run; readonly points: PointResult[] }> {
  const { shape, budgetMs, run, nowMs, onNote } = options;
  const traceMs = Math.max(traceMsMin, Math.round((budgetMs * traceShare) / 1000) * 1000);
  const isOver = ({ result }: Run): boolean =>
    options.signal.aborted || result.environment.length > 0;
  onNote("learning the file operations, under load and during a restart");
  const learned = await run("learn", learningSchedule(shape, traceMs));
  if (learned.result.verdict === "invalid" || isOver(learned))
    return { deciding: learned, points: [] };
  const selected = select(learned.result.faults, options);
  // These get their own run, because a stall at any other point holds up the log too, and that point would get the blame.
  const ofLog = logPointsOf(selected, learned.result.faults, shape);
  const all = [...new Set([...ofLog, ...selected])];
  const statuses = new Map<CrashPoint, PointStatus>(all.map((point) => [point, "untested"]));
  const mark = (points: readonly CrashPoint[], status: PointStatus): void => {
    for (const point of points) statuses.set(point, status);
  };
  const end = (deciding: Run) => ({
    deciding,
    points: [...statuses].map(([point, status]) => ({ name: nameOf(point), status })),
  });

  const runs: Run[] = learned.result.verdict === "unknown" ? [learned] : [];
  const endMs = nowMs() + budgetMs;
  for (let at = 0; at < all.length && (at === 0 || nowMs() < endMs);) {
    const isOfLog = at < ofLog.length;
    const batch = (isOfLog ? ofLog : all).slice(at, at + pointsPerRun);
    onNote(`trying crash points ${at + 1} to ${at + batch.length} of ${all.length}`);
    const ran = await run("crash", crashSchedule(batch, traceMs, Math.max(1000, endMs - nowMs())));
    const fired = firedIn(ran.result.faults, batch);
    mark(
      batch.filter((_, own) =>
        ran.result.faults.some(({ situation }) => situation === situationAt(own)),
      ),
      "unreached",
    );
    mark(fired, ran.result.verdict === "valid" ? "held" : "undecided");
    if (ran.result.verdict === "invalid") {
      // Of the log's points, the first has the mildest crash.
      const found = await narrow(ran, isOfLog ? fired.toReversed() : fired, traceMs, options);
      mark(found.suspects, found.isConfirmed ? "broken" : "suspect");
      return end(found.failed);
    }
    if (isOver(ran)) return end(ran);
    runs.push(ran);
    at += batch.length;
  }
  return end(worstOf(runs));
}

function select(faults: readonly FaultResult[], { shape, only }: StoreOptions<Ran>): CrashPoint[] {
  // The first run has skipped its power loss if this machine has none.
  const isPromised = (crash: string): boolean =>
    !traitsOf(crash).cutsPower || faults.some(({ fault }) => fault === crash);
  const all = pointsOf(faults, { ...shape, isPromised });
  if (faults[0]?.effective === false)
    throw new ClusterError(
      "E_AGENT",
      `cannot trace the nodes: ${faults[0].evidence}. The Docker host must allow ptrace`,
    );
  if (all.length === 0)
    throw new InputError(
      `the trace saw no file operation (${faults[0]?.evidence}). Set \`data\` to the directory in which the system stores its data, and turn on its persistence`,
    );
  const matches = (part: string) => all.filter((point) => nameOf(point).includes(part));
  const unknown = only?.find((part) => matches(part).length === 0);
  if (unknown === undefined) return only ? [...new Set(only.flatMap(matches))] : all;
  const operations = [...new Set(all.map(({ operation }) => operation))];
  throw new InputError(
    `--only: no crash point has "${unknown}". The operations are: ${operations.join(", ")}`,
  );
}

/** Tries the last suspect first, because a node that cannot restart ends its run. Then it halves the suspects. */
async function narrow<Run extends Ran>(
  first: Run,
  fired: readonly CrashPoint[],
  traceMs: number,
  { run, signal, budgetMs, onNote }: StoreOptions<Run>,
): Promise<{ failed: Run; suspects: readonly CrashPoint[]; isConfirmed?: boolean }> {
  const halvesOf = (all: readonly CrashPoint[]) => [
    all.slice(0, all.length >> 1),
    all.slice(all.length >> 1),
  ];
  let found = { failed: first, suspects: fired };
  let queue = [fired.slice(-1), ...halvesOf(fired.slice(0, -1))];
  try {
    for (let points = queue.shift(); points && !signal.aborted; points = queue.shift()) {
      const [point, other] = points;
      if (point === undefined) continue;
      onNote(
        `a run failed; trying ${other ? plural(points.length, "crash point") : nameOf(point)} again`,
      );
      const failed = await run("confirm", crashSchedule(points, traceMs, budgetMs));
      if (failed.result.verdict !== "invalid") continue;
      found = { failed, suspects: firedIn(failed.result.faults, points) };
      queue = halvesOf(found.suspects);
      if (other || found.suspects.length === 0 || signal.aborted) continue;
      onNote("trying the same crash at random moments, as a control");
      const control = await run("control", controlSchedule(point));
      return { ...found, isConfirmed: control.result.verdict === "valid" };
    }
  } catch (error) {
    // A failed or interrupted boot must not hide the finding.
    onNote(`warning: the search for the cause ended early: ${messageOf(error)}`);
  }
  return found;
}

/** A run that reached none of its points is vacuous, which says nothing about the others. */
function worstOf<Run extends Ran>(runs: readonly Run[]): Run {
  const crashed = runs.filter(({ result: { faults } }) =>
    faults.some(({ effective }) => effective),
  );
  const unknown = runs.find(({ result }) => result.verdict === "unknown");
  const vacuous = crashed.find(({ result }) => result.verdict !== "valid");
  return (unknown ?? vacuous ?? crashed.at(-1) ?? runs[0]) as Run;
}
