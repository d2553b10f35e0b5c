import type { Verdict } from "porcupine-ts";
import { groupBy } from "../../../../reports/group-by.ts";
import { median } from "../../../../reports/median.ts";

export type Outcome = {
  readonly seed: number;
  readonly verdict: Verdict;
  readonly durationMs: number;
  /** The checks that found an anomaly. */
  readonly caughtBy: readonly string[];
};

/** The runs of one bug, in the order of their seeds. */
export type Runs = readonly Outcome[];

export type Measured = { readonly series: string; readonly runs: Runs };

const minutes = [1, 2, 5, 10, 20, 30];

/** A seed that fails without any bug proves nothing about a bug. */
function isCatch({ verdict, seed }: Outcome, correct: Runs): boolean {
  return verdict === "invalid" && correct.find((one) => one.seed === seed)?.verdict !== "invalid";
}

/** One row for a bug: the first letter of each seed's verdict, with `X` for a catch, and the checks that found it. */
export function describeBug(id: string, runs: Runs, correct: Runs): string {
  const letters = { valid: ".", invalid: "!", unknown: "u", vacuous: "v" };
  const marks = runs.map((run) => (isCatch(run, correct) ? "X" : letters[run.verdict]));
  const checks = new Set(runs.flatMap(({ caughtBy }) => caughtBy));
  return `  ${id.padEnd(4)} ${marks.join("")}  ${[...checks].join(", ")}`.trimEnd();
}

/** The bugs that one run finds, that any run finds, and that consecutive runs find within some simulated minutes. */
function describeBugs(label: string, bugs: readonly Runs[], correct: Runs): string {
  const catches = bugs.map((runs) => runs.filter((run) => isCatch(run, correct)));
  const perSeed = correct.map(
    ({ seed }) => catches.flat().filter((run) => run.seed === seed).length,
  );
  const spent = bugs.map((runs) => {
    const at = runs.findIndex((run) => isCatch(run, correct));
    const used = at < 0 ? runs : runs.slice(0, at + 1);
    return { isFound: at >= 0, ms: used.reduce((sum, { durationMs }) => sum + durationMs, 0) };
  });
  const found = spent.filter(({ isFound }) => isFound);
  // Beyond this time, further seeds might have found a missed bug.
  const coveredMs = Math.min(...spent.filter(({ isFound }) => !isFound).map(({ ms }) => ms));
  const curve = minutes
    .filter((limit) => limit * 60_000 <= coveredMs)
    .map((limit) => `; ${found.filter(({ ms }) => ms <= limit * 60_000).length} in ${limit} min`);
  return `  ${label} (${bugs.length}): ${describeSpread(perSeed)} in one run; ${found.length} in any run${curve.join("")}`;
}

/** The verdicts of the correct system, and the bugs found in each series and in all. */
export function describeSystem(bugs: readonly Measured[], correct: Runs): string {
  const verdicts = (["valid", "invalid", "unknown", "vacuous"] as const).map(
    (verdict) => `${correct.filter((run) => run.verdict === verdict).length} ${verdict}`,
  );
  const seconds = describeSpread(correct.map(({ durationMs }) => Math.round(durationMs / 1000)));
  const labels = [...new Set(bugs.map(({ series }) => series))];
  const rows = (labels.length > 1 ? [...labels, "all"] : labels).map((label) => {
    const own = bugs.filter(({ series }) => label === "all" || label === series);
    return describeBugs(
      `${label} bugs`,
      own.map(({ runs }) => runs),
      correct,
    );
  });
  return [`  correct system: ${verdicts.join(", ")}; a run lasts ${seconds} s`, ...rows].join("\n");
}

/** `foundMs` is infinite for a bug that the search missed. */
export type Searched = { readonly series: string; readonly foundMs: number };

/** For each series, the bugs that the search found within some simulated minutes. */
export function describeSearch(bugs: readonly Searched[], budgetMs: number): string[] {
  const limits = [...minutes.filter((limit) => limit * 60_000 < budgetMs), budgetMs / 60_000];
  return groupBy(bugs, ({ series }) => series).map((own) => {
    const within = (limit: number) => own.filter(({ foundMs }) => foundMs <= limit * 60_000).length;
    return `  ${own[0].series} bugs (${own.length}): ${limits.map((limit) => `${within(limit)} in ${limit} min`).join("; ")}`;
  });
}

function describeSpread(values: readonly number[]): string {
  return `${median(values)} (${Math.min(...values)} to ${Math.max(...values)})`;
}
