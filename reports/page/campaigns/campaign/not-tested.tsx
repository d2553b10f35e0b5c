import type { VNode } from "preact";
import type { Gap } from "../../../campaign/alerts.ts";
import { runInWords } from "../../../campaign/cells.ts";
import type { UntestedRuns } from "../../../campaign/untested-runs.ts";
import { fileHref } from "../../../wording/campaign-format.ts";
import { asSentence, plural } from "../../../wording/describe.ts";
import { prose } from "../../shared/prose.tsx";
import { Section } from "../../shared/table.tsx";

const reasonsMax = 3;

/** What the campaign's result does not cover. */
export function NotTestedSection(props: {
  readonly runs: readonly (readonly UntestedRuns[])[];
  readonly gaps: readonly Gap[];
}): VNode | null {
  const shown = props.runs.flatMap((reasons) => reasons.slice(0, reasonsMax));
  const more = props.runs.flat().length - shown.length;
  if (shown.length + props.gaps.length === 0) return null;
  return (
    <Section id="not-tested" title="Not tested">
      <ul class="rows">
        {shown.map(({ title, reason, count, example }) => (
          <li key={title + reason} class="gap">
            <p>
              <b>{title}</b> <small>{plural(count, "run")}</small>
            </p>
            <p>
              {prose(asSentence(reason))}
              <small class="where">
                {count > 1 && "For example, "}
                {example.runDir === null ? (
                  runInWords(example)
                ) : (
                  <a href={fileHref("", example.runDir, "report.html")}>{runInWords(example)}</a>
                )}
              </small>
            </p>
          </li>
        ))}
        {props.gaps.map(({ title, text }) => (
          <li key={text} class="gap">
            <b>{title}</b>
            <p>{prose(text)}</p>
          </li>
        ))}
      </ul>
      {more > 0 && <p class="hint">The list of runs has {plural(more, "more reason")}.</p>}
    </Section>
  );
}
