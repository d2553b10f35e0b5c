import type { ExplorationStats } from "porcupine-ts";
import type { VNode } from "preact";
import { howToAccept, type ResultView, tallyOf } from "../../explanation/by-checker/trial-view.ts";
import type { ViewModel } from "../../view-model.ts";
import { plural } from "../../wording/describe.ts";
import { prose } from "../shared/prose.tsx";
import { numeric, Section, Table } from "../shared/table.tsx";
import { Matrix } from "./pair-matrix.tsx";
import { Status, tones } from "./status.tsx";

type Explored = NonNullable<ViewModel["explored"]>;
type OnFinding = (number: number) => void;

const whyIgnored = [
  ["unread", "Reads without a usable response"],
  ["varying", "Fields that vary among the controls"],
  ["times", "Fields whose times were masked"],
  ["declared", "Fields in `explore.ignore`"],
] as const;

/** How the report of an exploration opens. `details` shows the finding at `position`. */
export function Exploration(props: {
  readonly explored: Explored;
  readonly stats: ExplorationStats | undefined;
  readonly position: number;
  readonly onPosition: (position: number) => void;
  readonly details: VNode | false;
}): VNode {
  const { explored, stats, position, details } = props;
  const [[, first = []] = []] = explored.results;
  const onFinding = (number: number) => {
    props.onPosition(number - 1);
    document.querySelector("#anomaly")?.scrollIntoView();
  };
  return (
    <>
      {first[0]?.number && <Findings all={first} position={position} onFinding={onFinding} />}
      {details}
      {stats && <Pairs stats={stats} matrix={explored.matrix} onFinding={onFinding} />}
      <TrialResults results={explored.results} />
    </>
  );
}

/** All findings, the worst first. The one at `position` is shown in detail. */
function Findings(props: {
  readonly all: readonly ResultView[];
  readonly position: number;
  readonly onFinding: OnFinding;
}): VNode {
  return (
    <Section id="findings" title="Findings" note={`${props.all.length}, the worst first`}>
      <Table class="findings" head={["No.", "Code", "What happened", "Pattern"]}>
        {props.all.map(({ code, headline, pattern }, at) => (
          <tr key={at} aria-current={at === props.position}>
            <td>
              <button
                type="button"
                title="Show its details"
                onClick={() => props.onFinding(at + 1)}
              >
                {at + 1}
              </button>
            </td>
            <td>
              <code class="nowrap">{code}</code>
            </td>
            <td>{headline}</td>
            <td class="nowrap">{pattern}</td>
          </tr>
        ))}
      </Table>
    </Section>
  );
}

/** The findings, the undecided results and the warnings, each with the line that accepts it. */
function TrialResults({ results: sections }: Pick<Explored, "results">): VNode | null {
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
          {all.map(({ number, code, text, line, replay }, at) => (
            <tr key={at}>
              <td class="nowrap">
                {number && `${number}. `}
                <code>{code}</code>
              </td>
              <td>{prose(replay ? `${text} To repeat it: \`${replay}\`` : text)}</td>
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
function Pairs({
  stats: { pairs, trials, controls, ignored, guesses = [] },
  matrix,
  onFinding,
}: Pick<Explored, "matrix"> & {
  readonly stats: ExplorationStats;
  readonly onFinding: OnFinding;
}): VNode {
  const rows = Object.keys(tones).flatMap((status) => pairs.filter((one) => one.status === status));
  return (
    <Section
      id="pairs"
      title="Pairs"
      note={`${plural(trials, "trial")} and ${plural(controls, "control")}`}
    >
      {rows[0] && <Matrix matrix={matrix} onFinding={onFinding} />}
      {rows[0] && (
        <details class="response">
          <summary>All pairs: {tallyOf(pairs)}</summary>
          <Table head={["Status", "Pair", numeric("Trials"), numeric("Differing"), "Notes"]}>
            {rows.map(({ status, name, trials, differing, reason, notes }) => (
              <tr key={name}>
                <td>
                  <Status status={status} />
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
        </details>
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
