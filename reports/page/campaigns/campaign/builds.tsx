import type { VNode } from "preact";
import type {
  BuildComparison,
  ComparedFigure,
  ComparedFinding,
  Significance,
} from "../../../campaign/builds/compare-builds.ts";
import {
  comparisonInWords,
  formatFigure,
  formatShareOf,
} from "../../../campaign/builds/comparison-in-words.ts";
import { plural } from "../../../wording/describe.ts";
import { DataTable, numeric, Section } from "../../shared/table.tsx";

/** Compares a system's images, or a system with and without a planted bug. Renders nothing for a single build. */
export function BuildsSection(props: {
  readonly comparisons: readonly BuildComparison[];
}): VNode | null {
  const { comparisons } = props;
  if (comparisons.length === 0) return null;
  return (
    <Section id="builds" title="Build comparison">
      {comparisons.map((comparison) => (
        <details key={`${comparison.old} ${comparison.next}`} open={comparisons.length === 1}>
          <summary>{comparisonInWords(comparison)}</summary>
          <ComparisonTable comparison={comparison} />
          <p class="hint builds-note">
            A finding's rate counts the valid and invalid runs of each build in this campaign, in{" "}
            {plural(comparison.cells, "combination")}. One violation is a defect, whatever its rate.
          </p>
        </details>
      ))}
    </Section>
  );
}

function ComparisonTable({ comparison }: { comparison: BuildComparison }): VNode {
  const { old, next, figures, findings } = comparison;
  const rows = [
    ...findings.map((finding) => [
      finding.name,
      formatShareOf(finding.old),
      formatShareOf(finding.next),
      <FindingMark finding={finding} comparison={comparison} />,
    ]),
    ...figures.map((figure) => [
      [figure.label, " ", <small>median across {plural(figure.pairs, "run")}</small>],
      ...(["old", "next"] as const).map((side) => [
        formatFigure(figure[side], figure.unit),
        <br />,
        <small>worst run {formatFigure(figure.worst[side], figure.unit)}</small>,
      ]),
      [<SignificanceMark worth={figure.worth} />, ": ", <small>{directionOf(figure)}</small>],
    ]),
  ];
  const head = ["", numeric(old), numeric(next), "Significance"];
  return <DataTable class="builds" head={head} rowHead={0} rows={rows} />;
}

const worths: Readonly<Record<Significance, { readonly words: string; readonly tone: string }>> = {
  worse: { words: "worse", tone: "tone invalid" },
  better: { words: "better", tone: "tone valid" },
  slight: { words: "below 1%", tone: "hint" },
  chance: { words: "not significant", tone: "hint" },
  few: { words: "too few pairs", tone: "hint" },
};

function SignificanceMark({ worth }: { worth: Significance }): VNode {
  return <span class={worths[worth].tone}>{worths[worth].words}</span>;
}

function FindingMark(props: { finding: ComparedFinding; comparison: BuildComparison }): VNode {
  const { finding, comparison } = props;
  const where = seenIn(finding, comparison);
  if (finding.worth !== "chance") {
    return (
      <>
        <SignificanceMark worth={finding.worth} />: <small>{where}</small>
      </>
    );
  }
  return (
    <>
      <span class="tone invalid">{where}</span>;{" "}
      <small>the difference in rate is not statistically significant</small>
    </>
  );
}

function directionOf({ higher, lower, pairs }: ComparedFigure): string {
  if (higher === 0 && lower === 0) return "the same in each pair";
  const [most, direction] = higher >= lower ? [higher, "higher"] : [lower, "lower"];
  return `${direction} in ${most} of ${plural(pairs, "pair")}`;
}

function seenIn({ old, next }: ComparedFinding, builds: BuildComparison): string {
  if (old.seen > 0 && next.seen > 0) return "seen in both";
  return `seen only in ${next.seen > 0 ? builds.next : builds.old}`;
}
