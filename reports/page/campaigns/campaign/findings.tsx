import type { VNode } from "preact";
import type { CampaignFinding } from "../../../campaign/findings/campaign-findings.ts";
import type { CampaignPlace } from "../../../campaign/findings/finding-steps.ts";
import { isSeen, rateOf, type SeenAt } from "../../../campaign/findings/findings-over.ts";
import type { NotedFinding } from "../../../campaign/findings/notes.ts";
import { type VariantValue, variantsOfFinding } from "../../../campaign/variants.ts";
import { type AnomalyClass, classNamed } from "../../../explanation/anomaly-classes.ts";
import { fileHref, formatDay } from "../../../wording/campaign-format.ts";
import { formatCount, plural } from "../../../wording/describe.ts";
import { numeric, Section, Table } from "../../shared/table.tsx";
import { StateTag, titleOfFinding } from "../marks.tsx";
import { FindingDiagnosis } from "./finding-diagnosis.tsx";

/** The main findings of runs, across all campaigns that the page knows. */
export function FindingsSection(props: {
  readonly findings: readonly CampaignFinding[];
  readonly place: CampaignPlace | undefined;
  readonly variants: readonly VariantValue[];
  readonly nights: number;
  readonly chosen: string | null;
  readonly onChoose: (name: string | null) => void;
}): VNode | null {
  const { findings, nights, chosen, onChoose } = props;
  if (findings.length === 0) return null;
  return (
    <Section
      id="findings"
      title={findings.some(isSeen) ? "Findings" : "Earlier findings"}
      note={formatCount(findings.length)}
    >
      <Table
        head={[
          "Finding",
          "System",
          numeric("Runs", "in this campaign"),
          numeric("Rate", "where it occurs"),
          numeric("Campaigns"),
          "First seen",
          "Last seen",
        ]}
      >
        {findings.map((finding) => (
          <tr key={finding.name} class={isSeen(finding) ? undefined : "past"}>
            <th scope="row">
              <FindingCell finding={finding} chosen={chosen} onChoose={onChoose} />
              {variantsOfFinding(props.variants, finding.name).map((rates) => (
                <p key={rates} class="hint">
                  {rates}
                </p>
              ))}
              {finding.state !== "gone" && (
                <FindingDiagnosis finding={finding} place={props.place} />
              )}
            </th>
            <td>{finding.name.split(", ", 1)[0]}</td>
            <td class="number">{formatCount(finding.runsNow)}</td>
            <td class="number">
              <Rate finding={finding} />
            </td>
            <td class="number">
              {formatCount(finding.nights)} of {formatCount(nights)}
            </td>
            <td>
              <Seen seen={finding.first} />
            </td>
            <td>
              <Seen seen={finding.last} />
            </td>
          </tr>
        ))}
      </Table>
      <p class="hint">
        The rate counts only the cells (workload, schedule and build) in which the finding has
        occurred, over all campaigns since then. It excludes inconclusive runs and runs with other
        findings.
      </p>
    </Section>
  );
}

function FindingCell(props: {
  readonly finding: NotedFinding;
  readonly chosen: string | null;
  readonly onChoose: (name: string | null) => void;
}): VNode {
  const { finding, chosen, onChoose } = props;
  const { name, note, last } = finding;
  const isChosen = chosen === name;
  const otherNames = otherNamesOf(finding);
  return (
    <>
      <button
        type="button"
        class="link finding"
        aria-pressed={isChosen}
        disabled={finding.runsNow === 0}
        title={`${name}: show its runs`}
        onClick={() => onChoose(isChosen ? null : name)}
      >
        {titleOfFinding(finding)}
      </button>{" "}
      <StateTag finding={finding} />
      {note !== null && <p class="note">{note || "known"}</p>}
      <p class="sentence">{last.run.sentence}</p>
      {otherNames.length > 0 && <p class="hint">also seen as {otherNames.join(", ")}</p>}
    </>
  );
}

/** A finding's anomaly classes and its runs' other findings. Those first seen in this campaign are marked. */
function otherNamesOf({ classes: shown, beside, first, last }: NotedFinding): string[] {
  const shapes = Object.entries(shown) as [AnomalyClass, string][];
  const isNewShape = (since: string) => since === last.startedAt && since !== first.startedAt;
  return [
    ...(shapes.length < 2 ? [] : shapes).map(
      ([one, since]) =>
        `${classNamed(one).title.toLowerCase()}${isNewShape(since) ? " (new)" : ""}`,
    ),
    // The last part of a finding's name is enough here.
    ...Object.keys(beside).map((other) => other.slice(other.lastIndexOf(", ") + 2)),
  ];
}

function Rate({ finding }: { finding: NotedFinding }): VNode {
  const { seen, runs } = rateOf(finding);
  return (
    <span>
      {Math.round((100 * seen) / Math.max(1, runs))}%<br />
      <small>
        {formatCount(seen)} of {plural(runs, "run")}
        <br />
        in {plural(Object.keys(finding.cells).length, "cell")}
      </small>
    </span>
  );
}

function Seen({ seen }: { seen: SeenAt }): VNode {
  const { base, startedAt, run, version } = seen;
  const text = `${run.cell.workload}, seed ${run.seed}`;
  return (
    <>
      {formatDay(startedAt)}
      <br />
      {run.runDir === null || base === null ? (
        <small>{text}</small>
      ) : (
        <a href={fileHref(base, run.runDir, "report.html")}>
          <small>{text}</small>
        </a>
      )}
      {version !== null && <small class="version">{version}</small>}
    </>
  );
}
