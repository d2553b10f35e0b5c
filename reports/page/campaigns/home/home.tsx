import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { outcomes } from "../../../campaign/campaign.ts";
import { namesIn, subjectName } from "../../../campaign/cells.ts";
import type { HomeData, ListedCampaign, ListedRun } from "../../../campaign/page-data.ts";
import { trendsOf } from "../../../campaign/trend.ts";
import { classNamed } from "../../../explanation/anomaly-classes.ts";
import { formatDay, formatRunDuration } from "../../../wording/campaign-format.ts";
import { plural } from "../../../wording/describe.ts";
import { matches, NameFilters, OutcomeFilter, SearchBox } from "../filters.tsx";
import { type HashProps, useHashState } from "../hash-state.ts";
import { ConnectionMark, StatusPanel } from "../live.tsx";
import { OutcomeChip } from "../marks.tsx";
import { useNews } from "../news.ts";
import { countOf, Summary, toggled } from "../runs.tsx";
import { type Column, SortedTable, sortRows } from "../sorted-table.tsx";
import { CampaignList, LatestCampaigns } from "./campaign-list.tsx";

const unreadableMax = 5;

/** The contents of a store: campaigns, single runs, and work in progress. */
export function HomeApp({ data }: { data: HomeData }): VNode {
  const [listing, setListing] = useState(data.listing);
  const connection = useNews("/listing.json", setListing);
  const [state, change] = useHashState();
  const isFound = (row: ListedCampaign | ListedRun) => matches(state, ...factsOf(row));
  const campaigns = listing.campaigns.filter(isFound);
  const runs = listing.runs.filter(isFound);
  const facts = [...listing.campaigns, ...listing.runs].map(factsOf);
  const hash = { state, onChange: change };
  const isEmpty = Object.values(listing).every(({ length }) => length === 0);
  return (
    <main>
      <LatestCampaigns trends={trendsOf(listing.campaigns)} />
      <div class="bar home-bar">
        <OutcomeFilter {...hash} occurring={facts.flatMap(([own]) => own)} />
        <NameFilters {...hash} names={facts.map(([, names]) => names)} />
        <SearchBox {...hash} label="Search campaigns and runs" />
        <ConnectionMark connection={connection} />
      </div>
      {listing.now.map(({ path, href, now }) => (
        <a key={path} class="plain" href={href}>
          <StatusPanel now={now} connection="off" />
        </a>
      ))}
      {isEmpty && (
        <p class="hint">
          No runs yet. Start one with <code>npx whitewater run quickstart</code>
        </p>
      )}
      {listing.unreadable.length > 0 && (
        <p class="hint">
          {plural(listing.unreadable.length, "folder")} skipped, because the result is truncated,
          damaged or from another version: {listing.unreadable.slice(0, unreadableMax).join(", ")}
          {listing.unreadable.length > unreadableMax && ", ..."}
        </p>
      )}
      {listing.campaigns.length > 0 && (
        <CampaignList
          campaigns={campaigns}
          count={countOf(campaigns.length, listing.campaigns.length)}
          order={state["order"] ?? "-began"}
          onOrder={(order) => change({ order })}
        />
      )}
      <RunList runs={runs} all={listing.runs.length} {...hash} />
    </main>
  );
}

const runsMax = 500;

function RunList(
  props: HashProps & { readonly runs: readonly ListedRun[]; readonly all: number },
): VNode | null {
  const { runs, state, onChange } = props;
  const [chosen, setChosen] = useState<readonly string[]>([]);
  if (props.all === 0) return null;
  const columns = runColumns(chosen, (path) => setChosen((before) => toggled(before, path)));
  const order = state["sort"] ?? "-started";
  const [a, b] = chosen;
  return (
    <section id="single-runs" aria-labelledby="single-title">
      <div class="bar">
        <h2 id="single-title">
          Single runs <small>{countOf(runs.length, props.all)}</small>
        </h2>
        {a !== undefined && b !== undefined && (
          <a class="button" href={`/compare?${new URLSearchParams({ a, b })}`}>
            Compare selected runs
          </a>
        )}
      </div>
      <SortedTable
        rows={sortRows(runs, columns, order).slice(0, runsMax)}
        columns={columns}
        order={order}
        onOrder={(sort) => onChange({ sort })}
        keyOf={({ path }) => path}
        classOf={({ path }) => (chosen.includes(path) ? "compared" : "")}
      />
      {runs.length > runsMax && (
        <p class="hint">Showing the first {runsMax} runs. Search or filter to find the others.</p>
      )}
    </section>
  );
}

function runColumns(
  chosen: readonly string[],
  onChoose: (path: string) => void,
): Column<ListedRun>[] {
  return [
    {
      id: "compare",
      title: "Compare",
      show: ({ path }) => (
        <input
          type="checkbox"
          aria-label={`compare ${path}`}
          checked={chosen.includes(path)}
          onChange={() => onChoose(path)}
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
      show: ({ workload, href }) => <a href={href}>{workload}</a>,
    },
    { id: "subject", title: "System", by: subjectName },
    { id: "driver", title: "Driver", by: ({ driver }) => driver },
    { id: "seed", title: "Seed", isNumber: true, by: ({ seed }) => seed },
    { id: "sentence", title: "What happened", show: Summary },
    {
      id: "started",
      title: "Started",
      by: ({ startedAt }) => startedAt,
      show: ({ startedAt }) => formatDay(startedAt),
    },
    {
      id: "duration",
      title: "Duration",
      isNumber: true,
      by: ({ durationMs }) => durationMs,
      show: formatRunDuration,
    },
  ];
}

/** What the filters and the search look at. */
function factsOf(
  row: ListedCampaign | ListedRun,
): [outcomes: string[], names: Record<string, readonly string[]>, text: string] {
  if ("outcome" in row) {
    const { outcome, workload, subject, bug, path, sentence, seed } = row;
    const names = { campaign: [], workload: [workload], subject: [subject], bug: bug ? [bug] : [] };
    return [[outcome], names, [path, sentence, workload, subjectName(row), seed].join(" ")];
  }
  const { name, path, counts, workloads, subjects, bugs, sightings } = row;
  const found = sightings.flatMap(({ cell, symptoms }) => [
    ...namesIn(cell, symptoms),
    ...symptoms.map((symptom) => classNamed(symptom.class).title),
  ]);
  const names = { campaign: [name], workload: workloads, subject: subjects, bug: bugs };
  return [Object.keys(counts), names, [path, ...Object.values(names).flat(), ...found].join(" ")];
}
