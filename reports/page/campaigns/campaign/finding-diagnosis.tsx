import type { VNode } from "preact";
import type { CampaignFinding } from "../../../campaign/findings/campaign-findings.ts";
import { type CampaignPlace, findingSteps } from "../../../campaign/findings/finding-steps.ts";
import { fileHref } from "../../../wording/campaign-format.ts";
import { Command } from "../runs.tsx";

/** A finding's shrunk test, and the commands that lead to a bug report. */
export function FindingDiagnosis(props: {
  readonly finding: CampaignFinding;
  readonly place: CampaignPlace | undefined;
}): VNode {
  const { finding, place } = props;
  const { shrunk, error, base = null, runDir = null } = finding.shrink ?? {};
  const steps = place === undefined ? [] : findingSteps(finding, place);
  return (
    <>
      {error !== undefined && <p class="hint">Not shrunk: {error}</p>}
      {shrunk !== undefined && (
        <div class="shrunk">
          <b>Shrunk.</b> {shrunk.summary}
          <ol>
            {shrunk.steps.map((step, at) => (
              <li key={at}>{step}</li>
            ))}
          </ol>
          {base !== null && runDir !== null && (
            <p>
              <a href={fileHref(base, `${runDir}/shrunk`, "workload.yaml")}>Shrunk workload</a> ·{" "}
              <a href={fileHref(base, `${runDir}/shrunk`, "report.html")}>
                Report of the shrunk run
              </a>
            </p>
          )}
        </div>
      )}
      {steps.length > 0 && (
        <div class="next">
          <b>Next steps</b>
          {steps.map(({ label, command }) => (
            <div key={label}>
              <p class="hint">{label}</p>
              <Command command={command} title={label} />
            </div>
          ))}
        </div>
      )}
    </>
  );
}
