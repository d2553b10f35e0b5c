import type { VNode } from "preact";
import { cellInWords } from "../../campaign/cells.ts";
import type { CampaignStatus, RunStatus } from "../../campaign/files/status-file.ts";
import { plural } from "../../wording/describe.ts";
import type { Connection } from "./news.ts";

/** Later violations are usually the same defect on other keys. */
const violationsMax = 3;

/** The runs in progress, their progress, and the violations found so far. */
export function StatusPanel({
  now,
  connection,
}: {
  now: CampaignStatus;
  connection: Connection;
}): VNode {
  const violations = now.runs.flatMap((run) => run.violations);
  const isBroken = violations.length > 0;
  const { done, total, spentMs = 0, endsAfterMs } = now;
  const share = endsAfterMs ? spentMs / endsAfterMs : done / Math.max(1, total);
  const count = endsAfterMs ? plural(done, "run") : `${done} of ${plural(total, "run")}`;
  return (
    <section
      class={`now ${isBroken ? "invalid" : ""}`}
      aria-labelledby="now-title"
      aria-live="polite"
    >
      <div class="bar">
        <h2 id="now-title">
          <span class="pulse" aria-hidden="true" /> Running {now.kind === "run" ? "" : now.name}
          {isBroken ? <b class="tone"> ✕ anomaly found</b> : ""}
          <small> {now.kind === "run" ? "one run" : `${count} done`}</small>
        </h2>
        <ConnectionMark connection={connection} />
      </div>
      {now.kind === "campaign" && (
        <progress max={1} value={share} aria-label="runs done">
          {count}
        </progress>
      )}
      {/* Also rendered between runs, so that nothing below it shifts. */}
      {now.runs.length === 0 && <p class="now-run">Waiting for the next run.</p>}
      {now.runs.map((run) => (
        <p key={run.startedAt + run.seed} class="now-run">
          <RunLine run={run} />
        </p>
      ))}
      {violations.slice(0, violationsMax).map((violation) => (
        <p key={violation} class="found invalid">
          <span aria-hidden="true">✕</span> {violation}
        </p>
      ))}
      {violations.length > violationsMax && (
        <p class="hint">
          and {violations.length - violationsMax} more, which the run report will list
        </p>
      )}
    </section>
  );
}

function RunLine({ run }: { run: RunStatus }): VNode {
  return (
    <>
      {cellInWords(run, run.seed)}, {run.driver}:{" "}
      <span class="progress-line">{run.progress || "starting"}</span>
    </>
  );
}

export function ConnectionMark({ connection }: { connection: Connection }): VNode | null {
  if (connection === "off") return null;
  return (
    <span class={`connection ${connection}`} role="status">
      {connection === "live" ? "● live" : "○ connection lost, retrying"}
    </span>
  );
}
