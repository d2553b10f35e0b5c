import type { VNode } from "preact";
import type { TrialDiff } from "../../explanation/by-checker/trial-diff.ts";
import { prose } from "../shared/prose.tsx";
import { DataTable } from "../shared/table.tsx";

/** The wrong values and the remedy come first, because the calls can fill a screen. */
export function TrialEvidence({ diff }: { readonly diff: TrialDiff }): VNode {
  const { calls, schedule, rows, head, caption, pattern, fix } = diff;
  return (
    <>
      {rows[0] && (
        <DataTable
          class="records differences"
          head={head}
          rows={rows.map(([field, observed, expected, read]) => [
            field,
            <mark>{observed}</mark>,
            expected,
            <code>{read}</code>,
          ])}
        />
      )}
      {caption && <p class="hint">{caption}</p>}
      {fix.map(({ label, text }) => (
        <p key={label} class="fix">
          <b>{label}:</b> {label === "Remedy" ? prose(text) : text}
        </p>
      ))}
      {pattern?.remedies && (
        <details class="response remedies">
          <summary>More about this cause and its remedies</summary>
          {pattern.remedies.split(/\n+/).map((line) => (
            <p key={line}>{prose(line.replace(/^-/, "•"))}</p>
          ))}
        </details>
      )}
      {calls[0] && <Calls calls={calls} />}
      {schedule && (
        <p>
          In a schedule: <code>{schedule}</code>
        </p>
      )}
    </>
  );
}

function Calls({ calls }: Pick<TrialDiff, "calls">): VNode {
  const columns = [...new Set(calls.map(({ who }) => who))];
  const rows = calls.map(({ who, text, remark, code, isCulprit }) => {
    const cell = [
      <code>{isCulprit ? <mark>{text}</mark> : text}</code>,
      <small> {remark}</small>,
      code[0] && <pre>{code.join("\n")}</pre>,
    ];
    return columns.map((column) => column === who && cell);
  });
  const caption = "The calls that matter, in their order";
  return <DataTable class="records calls" caption={caption} head={columns} rows={rows} />;
}
