import type { VNode } from "preact";
import { type CampaignRun, outcomeOf, outcomes } from "../../campaign/campaign.ts";
import {
  anomalyClassOf,
  cellInWords,
  cellKey,
  cellName,
  findingsIn,
  runInWords,
  scheduleName,
  showsFinding,
  systemName,
} from "../../campaign/cells.ts";
import { type CampaignPlace, reproduceCommand } from "../../campaign/findings/finding-steps.ts";
import type { ListedRun } from "../../campaign/page-data.ts";
import {
  type AnomalyClass,
  classNamed,
  withAnomalyName,
} from "../../explanation/anomaly-classes.ts";
import { fileHref, formatRunDuration } from "../../wording/campaign-format.ts";
import { formatCount } from "../../wording/describe.ts";
import { operationCount } from "../../wording/load.ts";
import type { NextStep } from "../../wording/next-steps.ts";
import { withVariantName } from "../../wording/variant.ts";
import { CopyButton } from "../shared/copy-button.tsx";
import { prose } from "../shared/prose.tsx";
import { matches, NameFilters, OutcomeFilter, SearchBox } from "./filters.tsx";
import type { HashProps, HashState } from "./hash-state.ts";
import { OutcomeChip } from "./marks.tsx";
import { type Column, SortedTable } from "./sorted-table.tsx";

/** `id` is the run's position in its campaign, or its path on the home page. */
type RunRow = Pick<ListedRun, "outcome" | "workload" | "seed" | "durationMs"> & {
  readonly id: string;
  readonly label: string;
  readonly href: string | null;
  readonly driver?: string;
};

type PlacedRun = RunRow & { readonly run: CampaignRun };

type RunsProps = HashProps & {
  readonly runs: readonly CampaignRun[];
  readonly place: CampaignPlace | undefined;
};

/** All runs of the campaign: filtered, searched, sorted, and two of them chosen for comparison. */
export function RunsSection(props: RunsProps): VNode {
  const { runs, state, place } = props;
  const found = findRuns(runs, state);
  return (
    <section id="runs" aria-labelledby="runs-title">
      <div class="bar">
        <h2 id="runs-title">
          Runs <small>{countOf(found.length, runs.length)}</small>
        </h2>
        <Filters {...props} />
      </div>
      {found.length === 0 ? (
        <p class="hint">No run matches.</p>
      ) : (
        <RunTable
          {...props}
          rows={found}
          columns={columnsOf(place)}
          usualOrder="outcome"
          usualCount={25}
        />
      )}
    </section>
  );
}

/** A table of runs, two of which can be selected for comparison. `columns` follow the workload. */
export function RunTable<Row extends RunRow>(
  props: Omit<Parameters<typeof SortedTable<Row>>[0], "keyOf">,
): VNode {
  const compared = comparedRuns(props.state);
  const toggle = (id: string) => {
    const others = compared.filter((one) => one !== id);
    const next = others.length < compared.length ? others : [...others, id];
    props.onChange({
      compare: next
        .slice(-2)
        .map((one) => one.replaceAll(",", "%2C"))
        .join(","),
    });
  };
  const columns: Column<Row>[] = [
    {
      id: "compare",
      title: "Compare",
      show: ({ id, label }) => (
        <input
          type="checkbox"
          aria-label={`compare ${label}`}
          checked={compared.includes(id)}
          onChange={() => toggle(id)}
        />
      ),
    },
    {
      id: "outcome",
      title: "Outcome",
      by: ({ outcome }) => outcomes.indexOf(outcome),
      show: ({ outcome }) => <OutcomeChip outcome={outcome} />,
    },
    {
      id: "workload",
      title: "Workload",
      isHead: true,
      by: ({ workload }) => workload,
      show: ({ workload, href }) => (href === null ? workload : <a href={href}>{workload}</a>),
    },
    ...props.columns,
    {
      id: "duration",
      title: "Duration",
      isNumber: true,
      by: ({ durationMs }) => durationMs,
      show: formatRunDuration,
    },
  ];
  return <SortedTable {...props} columns={columns} keyOf={({ id }) => id} compared={compared} />;
}

/** The ids of the two most recently selected runs. */
export function comparedRuns(state: HashState): string[] {
  return (state["compare"]?.split(",") ?? []).slice(-2).map((id) => id.replaceAll("%2C", ","));
}

export function countOf(found: number, all: number): string {
  return found === all ? formatCount(all) : `${formatCount(found)} of ${formatCount(all)}`;
}

function findRuns(runs: readonly CampaignRun[], state: HashState): PlacedRun[] {
  const { cell, finding } = state as Partial<Record<string, string>>;
  return runs
    .map((run, at) => {
      const href = run.runDir === null ? null : fileHref("", run.runDir, "report.html");
      return { ...run, run, id: `${at}`, label: runInWords(run), outcome: outcomeOf(run), href };
    })
    .filter(({ run }) => cell === undefined || cellKey(cellName(run)) === cell)
    .filter(({ run }) => finding === undefined || showsFinding(run, finding))
    .filter(({ run }) => matches(state, [outcomeOf(run)], namesOf(run), textOf(run)));
}

function namesOf(run: CampaignRun): Record<string, string[]> {
  const schedule = [scheduleName(run.schedule)];
  return { workload: [run.workload], system: [systemName(cellName(run))], schedule };
}

function subjectOf(run: CampaignRun): string {
  return withVariantName(systemName(cellName(run)), run.variant);
}

function textOf(run: CampaignRun): string {
  const { workload, schedule, seed, sentence, skipped, environment } = run;
  const shown = run.digest?.symptoms.map((one) => classNamed(one.class).title) ?? [];
  return [workload, schedule, subjectOf(run), seed, sentence, skipped, environment]
    .concat(scheduleName(schedule), shown, findingsIn(run))
    .join(" ");
}

function Filters(props: RunsProps): VNode {
  const { runs, state, onChange } = props;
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
      <OutcomeFilter {...props} occurring={runs.map(outcomeOf)} />
      <NameFilters {...props} names={runs.map(namesOf)} />
      <SearchBox {...props} label="Search runs" />
    </div>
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

function columnsOf(place: CampaignPlace | undefined): Column<PlacedRun>[] {
  return [
    { id: "subject", title: "System", by: ({ run }) => subjectOf(run) },
    { id: "schedule", title: "Schedule", by: ({ run }) => scheduleName(run.schedule) },
    { id: "seed", title: "Seed", isNumber: true, by: ({ run }) => run.seed },
    {
      id: "sentence",
      title: "What happened",
      show: ({ run }) => <WhatHappened run={run} place={place} />,
    },
    {
      id: "operations",
      title: "Operations",
      isNumber: true,
      by: ({ run }) => operationCount(run.operations),
      show: ({ run }) => formatCount(operationCount(run.operations)),
    },
    {
      id: "p99",
      title: "p99, ms",
      isNumber: true,
      by: ({ run }) => run.digest?.latencyMs?.p99 ?? -1,
      show: ({ run }) => run.digest?.latencyMs?.p99 ?? "–",
    },
  ];
}

/** Shows two lines of the summary, with the full text as a tooltip. For a finding, adds the reproduce command. */
function WhatHappened({
  run,
  place,
}: {
  run: CampaignRun;
  place: CampaignPlace | undefined;
}): VNode {
  const found = anomalyClassOf(run);
  const reason = found === null ? (run.skipped ?? run.environment) : undefined;
  const { failedBefore, disturbedBefore, runDir, digest } = run;
  const command = reproduceCommand(place, "", runDir, digest?.access) ?? digest?.repeat;
  return (
    <>
      <Summary anomaly={found} sentence={reason ?? run.sentence} />
      {failedBefore !== undefined && (
        <small title={failedBefore}>retried after an environment failure</small>
      )}
      {disturbedBefore !== undefined && (
        <small title={disturbedBefore}>rerun on its own after a CPU shortage</small>
      )}
      {outcomeOf(run) === "invalid" && command && <Command label="Reproduce" command={command} />}
    </>
  );
}

export function Command({ command, label }: NextStep): VNode {
  return (
    <div class="repeat">
      <small>{label}</small>
      <code>
        {/* A browser would also break the line at the hyphens of a flag. */}
        {command.split(/(?<= )/).map((word, at) => (
          <span key={at}>{word}</span>
        ))}
      </code>
      <CopyButton text={() => command}>Copy</CopyButton>
    </div>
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
