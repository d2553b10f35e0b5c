// Explores a store in ordinary runs. The first learns its file operations. Each further run crashes it at some of them. After a
// failure, runs with fewer points find the one that suffices.
import type { FaultResult, RunResult } from "../../../reports/result.ts";
import { plural } from "../../../reports/wording/describe.ts";
import { InputError } from "../../interfaces/errors.ts";
import type { Shape } from "../../interfaces/shape.ts";
import {
  type CrashPoint,
  crashSchedule,
  learningSchedule,
  nameOf,
  pointsOf,
  situationAt,
} from "./points.ts";

/** Some damage shows only in the final reads, so a short run finds it sooner and leaves fewer suspects. */
const pointsPerRun = 8;
const traceMsMin = 20_000;
/** A larger budget also buys a longer trace, which sees rarer operations. */
const traceShare = 1 / 30;

/** `suspect`: one of several points in a run that failed, or one whose failure did not recur. */
export type PointStatus = "held" | "broken" | "suspect" | "undecided" | "unreached" | "untested";
export type PointResult = { readonly name: string; readonly status: PointStatus };

type Ran = {
  readonly result: Pick<RunResult, "verdict" | "environment" | "faults">;
};

export type StoreOptions<Run extends Ran> = {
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
  const all = select(learned.result.faults, options);
  const statuses = new Map<CrashPoint, PointStatus>(all.map((point) => [point, "untested"]));
  const mark = (points: readonly CrashPoint[], status: PointStatus): void => {
    for (const point of points) statuses.set(point, status);
  };
  const end = (deciding: Run) => ({
    deciding,
    points: [...statuses].map(([point, status]) => ({ name: nameOf(point), status })),
  });

  const runs: Run[] = [];
  const endMs = nowMs() + budgetMs;
  for (let at = 0; at < all.length && (at === 0 || nowMs() < endMs); at += pointsPerRun) {
    const batch = all.slice(at, at + pointsPerRun);
    onNote(`trying crash points ${at + 1} to ${at + batch.length} of ${all.length}`);
    const ran = await run("crash", crashSchedule(batch, traceMs, Math.max(1000, endMs - nowMs())));
    const fired = firedIn(ran, batch);
    mark(
      batch.filter((_, own) =>
        ran.result.faults.some(({ situation }) => situation === situationAt(own)),
      ),
      "unreached",
    );
    mark(fired, ran.result.verdict === "valid" ? "held" : "undecided");
    if (ran.result.verdict === "invalid") {
      const found = await narrow(ran, fired, async (points) => {
        if (isOver(ran)) return undefined;
        onNote(
          `a run failed; trying ${points[1] ? plural(points.length, "suspect") : points.map(nameOf)} again`,
        );
        return run("confirm", crashSchedule(points, traceMs, budgetMs));
      });
      mark(found.suspects, found.isConfirmed ? "broken" : "suspect");
      return end(found.failed);
    }
    if (isOver(ran)) return end(ran);
    runs.push(ran);
  }
  return end(worstOf(runs));
}

function select(faults: readonly FaultResult[], { shape, only }: StoreOptions<Ran>): CrashPoint[] {
  const all = pointsOf(faults, shape);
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

/** The points at which a node crashed, in the order of their latest crashes. */
function firedIn({ result: { faults } }: Ran, points: readonly CrashPoint[]): CrashPoint[] {
  const latest = (point: CrashPoint): number =>
    faults.findLastIndex(
      ({ situation, effective }) => effective && situation === situationAt(points.indexOf(point)),
    );
  return points
    .filter((point) => latest(point) >= 0)
    .sort((one, other) => latest(one) - latest(other));
}

/** Tries the last suspect first, because a node that cannot restart ends its run. Then it halves the suspects. */
async function narrow<Run extends Ran>(
  first: Run,
  fired: readonly CrashPoint[],
  retry: (points: readonly CrashPoint[]) => Promise<Run | undefined>,
) {
  const halvesOf = (all: readonly CrashPoint[]) => [
    all.slice(0, all.length >> 1),
    all.slice(all.length >> 1),
  ];
  let found = { failed: first, suspects: fired, isConfirmed: false };
  let queue = [fired.slice(-1), ...halvesOf(fired.slice(0, -1))];
  for (let points = queue.shift(); points && !found.isConfirmed; points = queue.shift()) {
    const failed = points.length > 0 ? await retry(points) : undefined;
    if (failed?.result.verdict !== "invalid") continue;
    const suspects = firedIn(failed, points);
    found = { failed, suspects, isConfirmed: suspects.length === 1 };
    queue = halvesOf(suspects);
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
