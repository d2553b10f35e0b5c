import type { ComponentChildren, VNode } from "preact";
import { cellInWords } from "../../../campaign/cells.ts";
import type { CampaignFinding } from "../../../campaign/findings/campaign-findings.ts";
import { type CampaignPlace, findingSteps } from "../../../campaign/findings/finding-steps.ts";
import { isSeen, rateOf, type SeenAt } from "../../../campaign/findings/findings-over.ts";
import { shrunkDir } from "../../../campaign/findings/shrinks.ts";
import { type VariantValue, variantsOfFinding } from "../../../campaign/variants.ts";
import { type AnomalyClass, classNamed } from "../../../explanation/anomaly-classes.ts";
import { fileHref, formatDay } from "../../../wording/campaign-format.ts";
import { plural } from "../../../wording/describe.ts";
import { prose } from "../../shared/prose.tsx";
import { Command } from "../runs.tsx";

export type DetailsProps = {
  readonly place: CampaignPlace | undefined;
  readonly variants: readonly VariantValue[];
  readonly onChoose: (name: string) => void;
};

/** How reliably a finding reproduces, and the faults that it needs. */
export function Cause({ finding: { shrink } }: { finding: CampaignFinding }): VNode | null {
  if (shrink === undefined) return null;
  const { shrunk, error = "" } = shrink;
  return (
    <div class="cause">
      <p>
        <b>{shrunk ? "Shrunk:" : "Not shrunk:"}</b> {prose(shrunk?.summary ?? error)}
      </p>
      <ol>
        {shrunk?.steps.map((step, at) => (
          <li key={at}>{prose(step)}</li>
        ))}
      </ol>
    </div>
  );
}

/** A finding's history, and the commands that lead to a bug report. */
export function FindingDetails(
  props: DetailsProps & { readonly finding: CampaignFinding; readonly children: ComponentChildren },
): VNode {
  const { finding, place, variants, onChoose } = props;
  // `nights` is the number of campaigns that saw the finding. `base` is the URL of a campaign's folder, or null if it was
  // deleted.
  const { name, state, nights, first, last } = finding;
  const { base = null } = finding.shrink ?? {};
  const folder = finding.shrink ? shrunkDir(finding.shrink) : null;
  const steps = place === undefined || state === "gone" ? [] : findingSteps(finding, place);
  const otherNames = otherNamesOf(finding);
  return (
    <details class="fold">
      <summary>Details</summary>
      {props.children}
      <p>
        Seen in {plural(rateOf(finding).seen, "run")} over {plural(nights, "campaign")}.{" "}
        {isSeen(finding) && (
          <button type="button" class="link" onClick={() => onChoose(name)}>
            List its runs
          </button>
        )}
      </p>
      <Seen label="First seen" seen={first} />
      {nights > 1 && <Seen label="Last seen" seen={last} />}
      {otherNames.length > 0 && <p>Also seen as {prose(otherNames.join(", "))}.</p>}
      {variantsOfFinding(variants, name).map((rates) => (
        <p key={rates}>Variants: {rates}.</p>
      ))}
      {base !== null && folder !== null && (
        <p>
          <a href={fileHref(base, folder, "workload.yaml")}>Shrunk workload</a> ·{" "}
          <a href={fileHref(base, folder, "report.html")}>Report of the shrunk run</a>
        </p>
      )}
      {steps.map((step) => (
        <Command key={step.label} {...step} />
      ))}
    </details>
  );
}

function Seen({ label, seen }: { label: string; seen: SeenAt }): VNode {
  const { base, startedAt, run, version } = seen;
  const text = cellInWords(run.cell, run.seed);
  return (
    <p>
      {label} {formatDay(startedAt)}:{" "}
      {run.runDir === null || base === null ? (
        text
      ) : (
        <a href={fileHref(base, run.runDir, "report.html")}>{text}</a>
      )}{" "}
      <small>{version}</small>
    </p>
  );
}

/** A finding's anomaly classes and its runs' other findings. Those first seen in this campaign are marked. */
function otherNamesOf({ classes: shown, beside, first, last }: CampaignFinding): string[] {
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
