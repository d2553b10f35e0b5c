import { formatCount, plural } from "../../wording/describe.ts";
import type { CampaignResult } from "../campaign.ts";
import {
  type BuildComparison,
  type ComparedFigure,
  type ComparedFinding,
  compareBuilds,
  type Significance,
} from "./compare-builds.ts";
import { pairsMin, type Share } from "./significance.ts";

const shownMax = 3;

/** A sentence or two for each pair of builds, limited to the first few pairs. */
export function buildsInWords(campaign: Pick<CampaignResult, "planned" | "runs">): string[] {
  const comparisons = compareBuilds(campaign);
  const more = comparisons.length - shownMax;
  return [
    ...comparisons.slice(0, shownMax).map(comparisonInWords),
    ...(more > 0 ? [`${plural(more, "more comparison")}: see index.html.`] : []),
  ];
}

/** `store:2.4 compared with store:2.3: 20 pairs of runs in 2 cells. Worse: ...`. Every finding is named, significant or not. */
export function comparisonInWords(comparison: BuildComparison): string {
  const { old, next, pairs, cells, figures, findings } = comparison;
  const listed = (title: string, worth: Significance, end = ""): string[] => {
    const found = findings.filter((one) => one.worth === worth);
    const more = found.length - shownMax;
    const parts = [
      ...found.slice(0, shownMax).map((finding) => findingInWords(finding, comparison)),
      ...(more > 0 ? [plural(more, "more finding")] : []),
      ...figures.filter((one) => one.worth === worth && worth !== "chance").map(figureInWords),
    ];
    return parts.length === 0 ? [] : [`${title}: ${parts.join("; ")}${end}.`];
  };
  const other = figures.some(({ worth }) => worth === "worse" || worth === "better")
    ? "other "
    : "";
  const size = figures.some(({ worth }) => worth === "slight") ? " of 1% or more" : "";
  return [
    `${next} compared with ${old}: ${plural(pairs, "pair")} of runs in ${plural(cells, "combination")}.`,
    ...listed("Worse", "worse"),
    ...listed("Better", "better"),
    ...listed("Violations", "chance", " (the difference in rate is not statistically significant)"),
    pairs < pairsMin
      ? `A performance comparison needs at least ${pairsMin} pairs.`
      : `No ${other}difference${size} in performance is statistically significant.`,
  ].join(" ");
}

function findingInWords({ name, old, next }: ComparedFinding, builds: BuildComparison): string {
  return `${name} in ${formatShareOf(next)} of ${builds.next} and ${formatShareOf(old)} of ${builds.old}`;
}

function figureInWords({ label, old, next, unit }: ComparedFigure): string {
  return `${label} ${formatFigure(next, unit)} instead of ${formatFigure(old, unit)} (median across runs)`;
}

/** `3 of 20 runs`. */
export function formatShareOf({ seen, runs }: Share): string {
  return `${formatCount(seen)} of ${plural(runs, "run")}`;
}

/** Three significant digits: `4.12 ms`, `1,230 ms`, `412/s`. */
export function formatFigure(value: number, unit: ComparedFigure["unit"]): string {
  const shown = value.toLocaleString("en-US", { maximumSignificantDigits: 3 });
  return `${shown}${unit === "ms" ? " ms" : unit}`;
}
