import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { type CampaignRun, type Outcome, outcomeOf, outcomes } from "../../campaign/campaign.ts";
import {
  anomalyClassOf,
  cellInWords,
  cellKey,
  cellName,
  findingsIn,
  runInWords,
  scheduleName,
  subjectName,
} from "../../campaign/cells.ts";
import { mayBe } from "../../campaign/findings/name-finding.ts";
import {
  type AnomalyClass,
  classNamed,
  withAnomalyName,
} from "../../explanation/anomaly-classes.ts";
import { fileHref, formatRunDuration } from "../../wording/campaign-format.ts";
import { formatCount, plural } from "../../wording/describe.ts";
import { withVariantName } from "../../wording/variant.ts";
import { outcomeMarks } from "../../wording/verdict-mark.ts";
import { prose } from "../shared/prose.tsx";
import type { HashProps, HashState } from "./hash-state.ts";
import { OutcomeChip } from "./marks.tsx";
import { type Column, SortedTable, sortRows } from "./sorted-table.tsx";

/** A run with its position in the campaign. */
type PlacedRun = { readonly run: CampaignRun; readonly at: number };

const shownFirst = 25;

/** All runs of the campaign: filtered, searched, sorted, and two of them chosen for comparison. */
export function RunsSection(props: HashProps & { readonly runs: readonly CampaignRun[] }): VNode {
  const { runs, state, onChange } = props;
  const [shownMax, setShownMax] = useState(shownFirst);
  const compared = comparedRuns(state);
  const columns = columnsOf({
    compared,
    onCompare: (at) => onChange({ compare: toggled(compared, at).join(",") }),
  });
  const found = findRuns(runs, state);
  const order = state["sort"] ?? "outcome";
  const sorted = sortRows(found, columns, order);
  return (
    <section id="runs" aria-labelledby="runs-title">
      <div class="bar">
        <h2 id="runs-title">
          Runs <small>{countOf(found.length, runs.length)}</small>
        </h2>
        <Filters runs={runs} state={state} onChange={onChange} />
      </div>
      {found.length === 0 ? (
        <p class="hint">No run matches.</p>
      ) : (
        <SortedTable
          rows={sorted.slice(0, shownMax)}
          columns={columns}
          order={order}
          onOrder={(sort) => onChange({ sort })}
          keyOf={({ at }) => String(at)}
          classOf={({ at }) => (compared.includes(at) ? "compared" : "")}
        />
      )}
      {sorted.length > shownMax && (
        <p class="hint">
          and {plural(sorted.length - shownMax, "more run")}{" "}
          <button type="button" class="more" onClick={() => setShownMax(shownMax * 8)}>
            Show more
          </button>
        </p>
      )}
    </section>
  );
}

/** The positions of the two most recently selected runs. */
export function comparedRuns(state: HashState): number[] {
  const places = (state["compare"] ?? "").split(",").filter((text) => /^\d+$/.test(text));
  return places.map(Number).slice(-2);
}

/** Selects or deselects an item. At most two stay selected. */
export function toggled<Item>(chosen: readonly Item[], item: Item): Item[] {
  return chosen.includes(item) ? chosen.filter((one) => one !== item) : [...chosen, item].slice(-2);
}

export function countOf(found: number, all: number): string {
  return found === all ? formatCount(all) : `${formatCount(found)} of ${formatCount(all)}`;
}

/** Whether the text contains every word in the search box. */
export function hasWords(text: string, state: HashState): boolean {
  const words = (state["q"] ?? "").toLowerCase().split(/\s+/);
  return words.every((word) => text.toLowerCase().includes(word));
}

function findRuns(runs: readonly CampaignRun[], state: HashState): PlacedRun[] {
  const { outcome, cell, finding } = state as Partial<Record<string, string>>;
  return runs
    .map((run, at) => ({ run, at }))
    .filter(({ run }) => outcome === undefined || outcomeOf(run) === outcome)
    .filter(({ run }) => cell === undefined || cellKey(cellName(run)) === cell)
    .filter(
      ({ run }) => finding === undefined || findingsIn(run).some((name) => mayBe(name, finding)),
    )
    .filter(({ run }) => hasWords(textOf(run), state));
}

function subjectOf(run: CampaignRun): string {
  return withVariantName(subjectName(cellName(run)), run.variant);
}

function textOf(run: CampaignRun): string {
  const { workload, schedule, seed, sentence, skipped, environment } = run;
  const shown = run.digest?.symptoms.map((one) => classNamed(one.class).title) ?? [];
  return [workload, schedule, subjectOf(run), seed, sentence, skipped, environment]
    .concat(scheduleName(schedule), shown, findingsIn(run))
    .join(" ");
}

function Filters(props: HashProps & { readonly runs: readonly CampaignRun[] }): VNode {
  const { runs, state, onChange } = props;
  const occurring = outcomes.filter((outcome) => runs.some((run) => outcomeOf(run) === outcome));
  const active = { cell: state["cell"] && describeCell(state["cell"]), finding: state["finding"] };
  return (
    <div class="tools">
      {Object.entries(active).map(
        ([name, text]) =>
          text && (
            <button
              key={name}
              type="button"
              class="active"
              onClick={() => onChange({ [name]: "" })}
            >
              {text} <span aria-hidden="true">✕</span>
              <span class="unseen">remove this filter</span>
            </button>
          ),
      )}
      <OutcomeFilter outcomes={occurring} state={state} onChange={onChange} />
      <input
        type="search"
        placeholder="Search runs"
        aria-label="Search runs"
        value={state["q"] ?? ""}
        onInput={(event) => onChange({ q: event.currentTarget.value })}
      />
    </div>
  );
}

/** One button per outcome. Pressing it again clears the filter. */
export function OutcomeFilter(props: HashProps & { readonly outcomes: readonly Outcome[] }): VNode {
  return (
    <>
      {props.outcomes.map((outcome) => {
        const isChosen = props.state["outcome"] === outcome;
        return (
          <button
            key={outcome}
            type="button"
            class={`outcome ${outcome}`}
            aria-pressed={isChosen}
            onClick={() => props.onChange({ outcome: isChosen ? "" : outcome })}
          >
            <span aria-hidden="true">{outcomeMarks[outcome]}</span> {outcome}
          </button>
        );
      })}
    </>
  );
}

function describeCell(key: string): string {
  try {
    const [workload = "", schedule = "", subject = "", bug = null, image] = JSON.parse(
      key,
    ) as string[];
    const tested = { subject, bug, ...(image === undefined ? {} : { image }) };
    return cellInWords({ workload, schedule, ...tested });
  } catch {
    // The URL was edited by hand.
    return key;
  }
}

function columnsOf(options: {
  readonly compared: readonly number[];
  readonly onCompare: (at: number) => void;
}): Column<PlacedRun>[] {
  return [
    {
      id: "compare",
      title: "Compare",
      show: ({ at, run }) => (
        <input
          type="checkbox"
          aria-label={`compare ${runInWords(run)}`}
          checked={options.compared.includes(at)}
          onChange={() => options.onCompare(at)}
        />
      ),
    },
    {
      id: "outcome",
      title: "Outcome",
      by: ({ run }) => outcomes.indexOf(outcomeOf(run)),
      show: ({ run }) => <OutcomeChip outcome={outcomeOf(run)} />,
    },
    {
      id: "workload",
      title: "Workload",
      isHead: true,
      by: ({ run }) => run.workload,
      show: ({ run }) => runLink(run),
    },
    { id: "subject", title: "System", by: ({ run }) => subjectOf(run) },
    { id: "schedule", title: "Schedule", by: ({ run }) => scheduleName(run.schedule) },
    { id: "seed", title: "Seed", isNumber: true, by: ({ run }) => run.seed },
    {
      id: "sentence",
      title: "What happened",
      show: ({ run }) => <WhatHappened run={run} />,
    },
    {
      id: "operations",
      title: "Operations",
      isNumber: true,
      by: ({ run }) => operationCount(run),
      show: ({ run }) => formatCount(operationCount(run)),
    },
    {
      id: "p99",
      title: "p99, ms",
      isNumber: true,
      by: ({ run }) => run.digest?.latencyMs?.p99 ?? -1,
      show: ({ run }) => run.digest?.latencyMs?.p99 ?? "–",
    },
    {
      id: "duration",
      title: "Duration",
      isNumber: true,
      by: ({ run }) => run.durationMs,
      show: ({ run }) => formatRunDuration(run),
    },
  ];
}

/** Shows two lines of the summary, with the full text as a tooltip. For a finding, adds the reproduce command. */
function WhatHappened({ run }: { run: CampaignRun }): VNode {
  const found = anomalyClassOf(run);
  const reason = found === null ? (run.skipped ?? run.environment) : undefined;
  const { failedBefore, disturbedBefore } = run;
  return (
    <>
      <Summary anomaly={found} sentence={reason ?? run.sentence} />
      {failedBefore !== undefined && (
        <small title={failedBefore}>retried after an environment failure</small>
      )}
      {disturbedBefore !== undefined && (
        <small title={disturbedBefore}>rerun on its own after a CPU shortage</small>
      )}
      {outcomeOf(run) === "invalid" && run.digest !== undefined && (
        <Command command={run.digest.repeat} title="reproduces this run" />
      )}
    </>
  );
}

export function Command({ command, title }: { command: string; title: string }): VNode {
  return (
    <code class="repeat" title={title}>
      {/* A browser would also break the line at the hyphens of a flag. */}
      {command.split(/(?<= )/).map((word, at) => (
        <span key={at}>{word}</span>
      ))}
    </code>
  );
}

/** Starts with the anomaly's name in bold. */
export function Summary(props: { anomaly: AnomalyClass | null; sentence: string }): VNode {
  const text = withAnomalyName(props.anomaly, props.sentence);
  const title = props.anomaly === null ? "" : classNamed(props.anomaly).title;
  return (
    <span class="sentence" title={text}>
      <b>{title}</b>
      {prose(text.slice(title.length))}
    </span>
  );
}

function runLink(run: CampaignRun): VNode | string {
  if (run.runDir === null) return run.workload;
  return <a href={fileHref("", run.runDir, "report.html")}>{run.workload}</a>;
}

function operationCount({ operations: { ok, fail, info } }: CampaignRun): number {
  return ok + fail + info;
}
