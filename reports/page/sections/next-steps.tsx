import type { VNode } from "preact";
import { type Diagnosis, nextSteps } from "../../wording/next-steps.ts";
import { Section } from "../shared/table.tsx";
import { Command } from "./sections.tsx";

/** Shown near the top, because a shrunk run is much easier to read than this one. */
export function DiagnosisResults({ diagnosis }: { diagnosis: Diagnosis }): VNode | null {
  const { rate, shrunk } = diagnosis;
  if (rate === null && shrunk === null) return null;
  return (
    <Section id="diagnosis" title="Diagnosis">
      <p>
        {rate} {shrunk} {shrunk && <a href="shrunk/report.html">Open the shrunk run's report</a>}
      </p>
    </Section>
  );
}

export function NextSteps({ diagnosis }: { diagnosis: Diagnosis }): VNode {
  const steps = nextSteps({ ...diagnosis, runDir: pageFolder() ?? diagnosis.runDir });
  return (
    <Section id="next" title="Next steps">
      {steps.map(({ label, command }) => (
        <div key={label}>
          <p class="hint">{label}</p>
          <Command command={command} />
        </div>
      ))}
    </Section>
  );
}

/** Where a page that was opened from disk is now. Its run may come from a worker or from CI, where it had another path. */
function pageFolder(): string | null {
  const [, folder] = /^file:\/\/(\/[^:?#]+)\/report\.html(?:$|[?#])/.exec(location.href) ?? [];
  try {
    return folder === undefined ? null : decodeURIComponent(folder);
  } catch {
    return null; // the path is not UTF-8
  }
}
