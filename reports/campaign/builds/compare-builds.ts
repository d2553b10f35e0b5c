import { median } from "../../median.ts";
import type { CampaignResult, CampaignRun, CellName } from "../campaign.ts";
import { cellKey, cellName, namesIn } from "../cells.ts";
import { mayBe, namesById } from "../findings/name-finding.ts";
import { type Figure, figures, wasExecuted } from "../run-figures.ts";
import { isShareBeyondChance, pairsMin, type Share, trendBeyondChance } from "./significance.ts";

/** Two builds that ran the same cells and seeds: two images of a system, or a system with and without a planted bug. */
export type BuildComparison = {
  /** The build that the campaign lists first. */
  readonly old: string;
  readonly next: string;
  /** The number of runs that both builds have in common. */
  readonly pairs: number;
  /** Combinations of workload and schedule that the runs come from. */
  readonly cells: number;
  readonly figures: readonly ComparedFigure[];
  readonly findings: readonly ComparedFinding[];
};

/**
 * How the next build compares with the old build. `slight`: significant, but negligible. `few`: there are too few pairs for
 * even a large difference to be significant.
 */
export type Significance = "better" | "worse" | "slight" | "chance" | "few";

/** `old`, `next`: the median across the paired runs of each build. */
export type ComparedFigure = {
  readonly name: string;
  readonly label: string;
  readonly unit: "ms" | "/s";
  readonly old: number;
  readonly next: number;
  /** The value of the worst run, which a median can hide. */
  readonly worst: { readonly old: number; readonly next: number };
  /** Pairs in which both runs have this figure. */
  readonly pairs: number;
  /** The numbers of pairs in which the next build's value is higher, and lower. */
  readonly higher: number;
  readonly lower: number;
  readonly worth: Significance;
};

/** How often each build showed a finding, among its valid and invalid runs. */
export type ComparedFinding = {
  readonly name: string;
  readonly old: Share;
  readonly next: Share;
  readonly worth: Exclude<Significance, "slight" | "few">;
};

/** A smaller relative change of the median is `slight`. */
const noticedShare = 0.01;

type Sides = { readonly old: CampaignRun[]; readonly next: CampaignRun[] };

/** Compares each build with the first build that ran the same cells. Empty if the campaign has only one build. */
export function compareBuilds({
  planned = [],
  runs,
}: Pick<CampaignResult, "planned" | "runs">): BuildComparison[] {
  // Files from earlier versions do not record the planned cells.
  const builds = buildsByCell(planned.length > 0 ? planned : runs.map(cellName));
  if ([...builds.values()].every(({ size }) => size === 1)) return [];
  const compared = new Map<string, Sides>();
  for (const run of runs.filter(wasExecuted)) {
    const cell = cellName(run);
    const own = buildName(cell);
    const [old, ...others] = builds.get(cellKey(withoutBuild(cell))) ?? new Set();
    for (const next of others) {
      if (own !== old && own !== next) continue;
      const key = JSON.stringify([old, next]);
      const sides = compared.get(key) ?? { old: [], next: [] };
      compared.set(key, sides);
      sides[own === old ? "old" : "next"].push(run);
    }
  }
  return [...compared]
    .filter(([, sides]) => sides.old.length > 0 && sides.next.length > 0)
    .map(([key, sides]) => {
      const [old, next] = JSON.parse(key) as [string, string];
      const pairs = pairsOf(sides);
      return {
        old,
        next,
        pairs: pairs.length,
        findings: compareFindings(sides),
        cells: new Set(
          [...sides.old, ...sides.next].map((run) => cellKey(withoutBuild(cellName(run)))),
        ).size,
        figures: figures.flatMap((figure) => compareFigure(figure, pairs) ?? []),
      };
    });
}

/** The builds in campaign order, keyed by the `cellKey` of the cell without its build. */
function buildsByCell(cells: readonly CellName[]): Map<string, Set<string>> {
  const builds = new Map<string, Set<string>>();
  for (const cell of cells) {
    const key = cellKey(withoutBuild(cell));
    builds.set(key, (builds.get(key) ?? new Set()).add(buildName(cell)));
  }
  return builds;
}

function withoutBuild({ workload, schedule, subject }: CellName): CellName {
  return { workload, schedule, subject, bug: null };
}

function buildName({ bug, image }: CellName): string {
  return image ?? bug ?? "the correct build";
}

type Pair = readonly [old: CampaignRun, next: CampaignRun];

function pairsOf({ old, next }: Sides): Pair[] {
  const keyOf = (run: CampaignRun): string => `${run.seed} ${cellKey(withoutBuild(cellName(run)))}`;
  const others = new Map(old.map((run) => [keyOf(run), run]));
  return next.flatMap((run) => {
    const other = others.get(keyOf(run));
    // A run that had the machine to itself was faster for that reason, so it pairs only with another such run.
    const isAlike =
      other && (other.disturbedBefore === undefined) === (run.disturbedBefore === undefined);
    return isAlike ? [[other, run] as const] : [];
  });
}

/** Returns null if no pair has the figure. */
function compareFigure(
  { read, isMoreBetter, name, label, unit }: Figure,
  pairs: readonly Pair[],
): ComparedFigure | null {
  const values = pairs.flatMap((pair) => {
    const [old, next] = pair.map(({ digest }) => digest && read(digest));
    return old === undefined || next === undefined ? [] : [{ old, next }];
  });
  if (values.length === 0) return null;
  // Use relative changes so that slow cells do not outweigh fast cells.
  const changes = values.map(({ old, next }) => (next - old) / (next + old || 1));
  const trend = trendBeyondChance(changes);
  const [old, next] = [
    median(values.map((pair) => pair.old)),
    median(values.map((pair) => pair.next)),
  ];
  const isSlight = Math.abs(next - old) < noticedShare * old;
  const beyond = isSlight ? "slight" : trend > 0 === isMoreBetter ? "better" : "worse";
  const worstOf = (side: "old" | "next"): number =>
    values
      .map((pair) => pair[side])
      .reduce((a, b) => (isMoreBetter ? Math.min(a, b) : Math.max(a, b)));
  return {
    name,
    label,
    unit,
    old,
    next,
    worst: { old: worstOf("old"), next: worstOf("next") },
    pairs: values.length,
    higher: changes.filter((change) => change > 0).length,
    lower: changes.filter((change) => change < 0).length,
    worth: trend !== 0 ? beyond : values.length < pairsMin ? "few" : "chance",
  };
}

/** Significant differences come first, then findings that only one build has. */
function compareFindings({ old, next }: Sides): ComparedFinding[] {
  const named = (runs: readonly CampaignRun[]): string[][] =>
    runs
      .filter((run) => run.verdict === "valid" || run.verdict === "invalid")
      .map(({ subject = "", digest, verdict }) =>
        verdict === "valid" ? [] : namesIn({ subject, bug: null }, digest?.symptoms ?? []),
      );
  const [ofOld, ofNext] = [named(old), named(next)];
  // A build without a conclusive run is no evidence that only the other build has a finding.
  if (ofOld.length === 0 || ofNext.length === 0) return [];
  const names = [...namesById([...ofOld, ...ofNext].flatMap(([name]) => name ?? [])).values()];
  const share = (runs: readonly string[][], name: string): Share => ({
    seen: runs.filter((shown) => shown.some((one) => mayBe(one, name))).length,
    runs: runs.length,
  });
  return names
    .filter((name) => !names.some((other) => other !== name && mayBe(name, other)))
    .map((name) => compareShares(name, share(ofOld, name), share(ofNext, name)))
    .sort((a, b) => orderOf(a) - orderOf(b));
}

function compareShares(name: string, old: Share, next: Share): ComparedFinding {
  const isMore = next.seen * old.runs > old.seen * next.runs;
  const beyond = isMore ? "worse" : "better";
  return { name, old, next, worth: isShareBeyondChance(old, next) ? beyond : "chance" };
}

function orderOf({ old, next, worth }: ComparedFinding): number {
  if (worth !== "chance") return 0;
  return old.seen === 0 || next.seen === 0 ? 1 : 2;
}
