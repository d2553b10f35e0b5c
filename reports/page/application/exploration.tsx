import type { ExplorationStats } from "porcupine-ts";
import type { VNode } from "preact";
import {
  howToAccept,
  type TrialDiff,
  trialResults,
} from "../../explanation/by-checker/trial-view.ts";
import type { RunResult } from "../../result.ts";
import { plural } from "../../wording/describe.ts";
import { prose } from "../shared/prose.tsx";
import { numeric, Section, Table } from "../shared/table.tsx";

/** In the order of the table. */
export const tones = {
  broken: "invalid",
  undecided: "unknown",
  untested: "vacuous",
  held: "valid",
} as const;

const whyIgnored = [
  ["unread", "Reads without a usable response"],
  ["varying", "Fields that vary among the controls"],
  ["times", "Fields whose times were masked"],
  ["declared", "Fields in `explore.ignore`"],
] as const;

export function TrialEvidence({ diff }: { readonly diff: TrialDiff }): VNode {
  const { calls, schedule, rows, caption } = diff;
  const columns = [...new Set(calls.map(({ who }) => who))];
  return (
    <>
      {calls[0] && (
        <Table
          class="records"
          caption="The calls between services, without most reads"
          head={columns}
        >
          {calls.map(({ who, text, note }, at) => (
            <tr key={at}>
              {columns.map((column) => (
                <td key={column}>
                  {column === who && <code>{text}</code>}{" "}
                  {column === who && note && <mark>{note}</mark>}
                </td>
              ))}
            </tr>
          ))}
        </Table>
      )}
      {rows[0] ? <DiffTable diff={diff} /> : caption && <p>{caption}</p>}
      {schedule && (
        <p>
          In a schedule: <code>{schedule}</code>
        </p>
      )}
    </>
  );
}

function DiffTable({ diff: { caption, head, rows } }: { readonly diff: TrialDiff }): VNode {
  return (
    <Table class="records" caption={caption} head={head}>
      {rows.map(([field, observed, expected, read], at) => (
        <tr key={at}>
          <td>{field}</td>
          <td>
            <mark>{observed}</mark>
          </td>
          <td>{expected}</td>
          <td>
            <code>{read}</code>
          </td>
        </tr>
      ))}
    </Table>
  );
}

/** The findings, the undecided results and the warnings, each with the line that accepts it. */
export function TrialResults({ result }: { readonly result: RunResult }): VNode | null {
  const sections = trialResults(result);
  if (sections.length === 0) return null;
  const counts = sections.map(([title, { length }]) => `${title}: ${length}`);
  return (
    <Section id="results" title="Results" note={counts.join(" · ")}>
      {sections.map(([title, all]) => (
        <Table
          key={title}
          class="records"
          caption={title}
          head={["Code", "What happened", "Line for a baseline"]}
        >
          {all.map(({ code, text, line }) => (
            <tr key={line}>
              <td>
                <code class="nowrap">{code}</code>
              </td>
              <td>{prose(text)}</td>
              <td>
                <code>{line}</code>
              </td>
            </tr>
          ))}
        </Table>
      ))}
      <p>{prose(howToAccept)}</p>
    </Section>
  );
}

/** What an exploration tested, and what it left out of its comparisons. */
export function Pairs({
  stats: { pairs, trials, controls, ignored, guesses = [] },
}: {
  readonly stats: ExplorationStats;
}): VNode {
  const rows = Object.keys(tones).flatMap((status) => pairs.filter((one) => one.status === status));
  return (
    <Section
      id="pairs"
      title="Pairs"
      note={`${plural(trials, "trial")} and ${plural(controls, "control")}`}
    >
      {rows[0] && (
        <Table head={["Status", "Pair", numeric("Trials"), numeric("Differing"), "Notes"]}>
          {rows.map(({ status, name, trials, differing, reason, notes }) => (
            <tr key={name}>
              <td>
                <span class={`chip ${tones[status]}`}>{status}</span>
              </td>
              <td>
                <code class="nowrap">{name}</code>
              </td>
              <td class="number">{trials}</td>
              <td class="number">{differing}</td>
              <td>{prose([reason ?? [], notes].flat().join("; "))}</td>
            </tr>
          ))}
        </Table>
      )}
      {whyIgnored.map(([kind, title]) => (
        <FoldedList key={kind} title={title} lines={ignored[kind]} />
      ))}
      <FoldedList title="Guesses from names" lines={guesses} />
    </Section>
  );
}

export function FoldedList({
  title,
  lines,
}: {
  readonly title: string;
  readonly lines: readonly string[];
}): VNode | null {
  if (lines.length === 0) return null;
  return (
    <details class="response">
      <summary>{prose(`${title} (${lines.length})`)}</summary>
      <pre>{lines.join("\n")}</pre>
    </details>
  );
}
