import type { VNode } from "preact";
import type { ViewModel } from "../../view-model.ts";
import { type Diagnosis, type NextStep, nextSteps } from "../../wording/next-steps.ts";
import { reproduceCommands } from "../../wording/reproduce.ts";
import { commandPlace, whereabouts } from "../shared/page-folder.ts";
import { prose } from "../shared/prose.tsx";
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

export function Repeat({ view }: { view: ViewModel }): VNode {
  const { result, diagnosis, home } = view;
  const { here, folder } = whereabouts(view);
  const known = here ?? diagnosis ?? (home && { ...home, launcher: ["npx", "whitewater"] });
  const place = known && { ...known, access: result.access };
  // The command that works from any folder comes first.
  const commands = reproduceCommands(result.repeat, place, folder).toReversed();
  return (
    <Section id="repeat" title="Reproduce this run">
      {commands.map(({ hint, command }) => (
        <div key={command}>
          {hint && <p class="hint">{hint}</p>}
          <Command command={command} />
        </div>
      ))}
    </Section>
  );
}

export function NextSteps({ view }: { view: ViewModel }): VNode | null {
  const { diagnosis } = view;
  if (diagnosis === undefined) return null;
  const steps = nextSteps(commandPlace(diagnosis, view));
  return (
    <Section id="next" title="Next steps">
      <Steps steps={steps} />
    </Section>
  );
}

export function Steps({ steps }: { readonly steps: readonly NextStep[] }): VNode {
  return (
    <>
      {steps.map(({ label, command }) => (
        <div key={label}>
          <p class="hint">{prose(label)}</p>
          <Command command={command} />
        </div>
      ))}
    </>
  );
}
