import type { ExplorationStats } from "porcupine-ts/internal";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { pairInWords, pairMatrix } from "../../explanation/by-checker/pair-matrix.ts";
import {
  howToAccept,
  type ResultView,
  shownStatus,
  statusWords,
  tallyOf,
} from "../../explanation/by-checker/trial-view.ts";
import type { ViewModel } from "../../view-model.ts";
import { plural } from "../../wording/describe.ts";
import { findingCommands } from "../../wording/finding-commands.ts";
import type { NextStep, NextTarget } from "../../wording/next-steps.ts";
import { shellWord } from "../../wording/pasteable.ts";
import { Steps } from "../sections/next-steps.tsx";
import { prose } from "../shared/prose.tsx";
import { DataTable, numeric, Section, Table } from "../shared/table.tsx";
import { Matrix } from "./pair-matrix.tsx";
import { Status } from "./status.tsx";

// The main sections in the report of `whitewater explore`. A pair is two requests or background jobs that ran at the same time. A
// trial is one such experiment, and a control sends the same requests one after the other to show the correct result.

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
  readonly place: NextTarget | undefined;
  readonly position: number;
  readonly onPosition: (position: number) => void;
  readonly details: VNode | false;
}): VNode {
  const { explored, stats, position, details } = props;
  const findings = explored.results[0]?.[1].filter(({ number }) => number) ?? [];
  const shown = findings[position];
  const onFinding = (number: number) => {
    props.onPosition(number - 1);
    document.querySelector("#anomaly")?.scrollIntoView();
  };
  return (
    <>
      {findings[0] && <Findings all={findings} position={position} onFinding={onFinding} />}
      {details}
      {shown && (
        <Section id="commands" title={`Commands for finding ${shown.number}`}>
          {shown.elsewhere && <p>{shown.elsewhere}</p>}
          <Steps steps={stepsOf(shown, props.place)} />
        </Section>
      )}
      {stats && <Pairs stats={stats} findings={findings} onFinding={onFinding} />}
      <OtherResults results={explored.results.filter(([, [first]]) => !first?.number)} />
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
      <Table class="findings" head={["No.", "Finding", "What happened", "Cause"]}>
        {props.all.map(({ name, headline, pattern }, at) => (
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
            <td class="nowrap">{name}</td>
            <td>{headline}</td>
            <td class="nowrap">{pattern}</td>
          </tr>
        ))}
      </Table>
    </Section>
  );
}

function stepsOf(finding: ResultView, place: NextTarget | undefined): NextStep[] {
  const texts = {
    "After a fix, pass these flags to `explore`": finding.replay,
    "If it is intended, add this line to the file of `--baseline`": finding.line,
  };
  return [
    ...(place ? findingCommands(finding, place) : []),
    ...Object.entries(texts).flatMap(([label, command]) => (command ? { label, command } : [])),
  ];
}

/** The undecided results and the warnings, each with the line that accepts it. */
function OtherResults({ results: sections }: Pick<Explored, "results">): VNode | null {
  if (sections.length === 0) return null;
  const counts = sections.map(([title, { length }]) => `${title}: ${length}`);
  return (
    <Section id="results" title="Other results" note={counts.join(" · ")}>
      {sections.map(([title, all]) => (
        <DataTable
          key={title}
          class="records"
          caption={title}
          head={["Code", "What happened", "Line for a baseline"]}
          rows={all.map(({ name, text, line }) => [
            <code class="nowrap">{name}</code>,
            prose(text),
            <code>{line}</code>,
          ])}
        />
      ))}
      <p>{prose(howToAccept)}</p>
    </Section>
  );
}

/** What an exploration tested, and what it left out of its comparisons. */
function Pairs({
  stats: { pairs: all, operations = {}, trials, controls, ignored, guesses = [] },
  findings,
  onFinding,
}: {
  readonly stats: ExplorationStats;
  readonly findings: readonly ResultView[];
  readonly onFinding: OnFinding;
}): VNode {
  const [search, setSearch] = useState("");
  const pairs = all.filter((pair) => {
    const text = [statusWords[shownStatus(pair)], pair.name, pair.text].join(" ").toLowerCase();
    return text.includes(search.trim().toLowerCase());
  });
  // A cell stands for all its scenarios, including those that the filter leaves out of the list.
  const cellOf = (pair: (typeof all)[number]): string => pair.operations.toSorted().join();
  const cells = new Set(pairs.map(cellOf));
  const inCells = all.filter((pair) => cells.has(cellOf(pair)));
  const rows = Object.keys(statusWords).flatMap((status) =>
    pairs.filter((one) => shownStatus(one) === status),
  );
  return (
    <Section
      id="pairs"
      title="Pairs of requests"
      note={`${plural(trials, "trial")} and ${plural(controls, "control")}`}
    >
      {all[0] && (
        <input
          type="search"
          placeholder="Operation or status"
          aria-label="Filter the pairs"
          value={search}
          onInput={(event) => setSearch(event.currentTarget.value)}
        />
      )}
      {rows[0] && (
        <Matrix
          matrix={pairMatrix({ pairs: inCells, operations }, findings)}
          onFinding={onFinding}
        />
      )}
      {rows[0] && (
        <details class="response" open={search !== ""}>
          <summary>List of pairs: {tallyOf(pairs)}</summary>
          <DataTable
            head={["Status", "Race", numeric("Trials"), numeric("Differing"), "Notes"]}
            rows={rows.map((pair) => [
              <Status status={shownStatus(pair)} />,
              [pairInWords(pair), <br />, <code>--only {shellWord(pair.name)}</code>],
              pair.trials,
              pair.differing,
              prose([pair.reason ?? [], pair.notes].flat().join("; ")),
            ])}
          />
        </details>
      )}
      {all[0] && (
        <p>
          Not checked: whether background work undoes a value in every order of two requests, or one
          that both set.
        </p>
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
