import type { ExplorationStats } from "porcupine-ts";
import type { VNode } from "preact";
import type { TrialDiff } from "../../explanation/by-checker/trial-view.ts";
import { plural } from "../../wording/describe.ts";
import { prose } from "../shared/prose.tsx";
import { numeric, Section, Table } from "../shared/table.tsx";

/** In the order of the table. */
const tones = {
  broken: "invalid",
  undecided: "unknown",
  untested: "vacuous",
  held: "valid",
} as const;

const whyIgnored = [
  ["unread", "Reads without a usable response"],
  ["varying", "Fields that vary without a race"],
  ["times", "Fields whose times were masked"],
  ["declared", "Fields in `explore.ignore`"],
] as const;

export function DiffTable({ diff: { caption, head, rows } }: { readonly diff: TrialDiff }): VNode {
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

/** What an exploration tested, and what it left out of its comparisons. */
export function Pairs({
  stats: { pairs, trials, controls, ignored },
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
      <Table head={["Status", "Pair", numeric("Trials"), numeric("Differing"), "Notes"]}>
        {rows.map(({ status, name, trials, differing, reason, notes }) => (
          <tr key={name}>
            <td>
              <span class={`chip ${tones[status]}`}>{status}</span>
            </td>
            <td>
              <code>{name}</code>
            </td>
            <td class="number">{trials}</td>
            <td class="number">{differing}</td>
            <td>{prose([reason ?? [], notes].flat().join("; "))}</td>
          </tr>
        ))}
      </Table>
      {whyIgnored
        .filter(([kind]) => ignored[kind].length > 0)
        .map(([kind, title]) => (
          <details key={kind} class="response">
            <summary>{prose(`${title} (${ignored[kind].length})`)}</summary>
            <pre>{ignored[kind].join("\n")}</pre>
          </details>
        ))}
    </Section>
  );
}
