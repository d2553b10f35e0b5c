import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { namesIn, systemName } from "../../../campaign/cells.ts";
import type { HomeData, ListedCampaign, ListedRun } from "../../../campaign/page-data.ts";
import { trendsOf } from "../../../campaign/trend.ts";
import { classNamed } from "../../../explanation/anomaly-classes.ts";
import { formatDay } from "../../../wording/campaign-format.ts";
import { plural } from "../../../wording/describe.ts";
import { Section } from "../../shared/table.tsx";
import { matches, NameFilters, OutcomeFilter, SearchBox } from "../filters.tsx";
import { type HashProps, useHashState } from "../hash-state.ts";
import { ConnectionMark, StatusPanel } from "../live.tsx";
import { useNews } from "../news.ts";
import { comparedRuns, countOf, RunTable, Summary } from "../runs.tsx";
import { type Column, SortedTable } from "../sorted-table.tsx";
import { campaignColumns, LatestCampaigns } from "./campaign-list.tsx";

const unreadableMax = 5;
const rowsMax = 500;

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
        <Section
          id="campaigns"
          title="All campaigns"
          note={countOf(campaigns.length, listing.campaigns.length)}
        >
          <SortedTable
            {...hash}
            rows={campaigns}
            columns={campaignColumns}
            sortField="order"
            usualOrder="-began"
            usualCount={rowsMax}
            keyOf={({ path }) => path}
          />
        </Section>
      )}
      <RunList runs={runs} all={listing.runs.length} {...hash} />
    </main>
  );
}

function RunList(
  props: HashProps & { readonly runs: readonly ListedRun[]; readonly all: number },
): VNode | null {
  const { runs, state } = props;
  if (props.all === 0) return null;
  const rows = runs.map((run) => ({ ...run, id: run.path, label: run.path }));
  const [a, b] = comparedRuns(state);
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
      <RunTable<(typeof rows)[number]>
        {...props}
        rows={rows}
        columns={runColumns}
        usualOrder="-started"
        usualCount={rowsMax}
      />
    </section>
  );
}

const runColumns: readonly Column<ListedRun>[] = [
  { id: "subject", title: "System", by: systemName },
  { id: "driver", title: "Driver", by: ({ driver }) => driver },
  { id: "seed", title: "Seed", isNumber: true, by: ({ seed }) => seed },
  { id: "sentence", title: "What happened", show: Summary },
  {
    id: "started",
    title: "Started",
    by: ({ startedAt }) => startedAt,
    show: ({ startedAt }) => formatDay(startedAt),
  },
];

/** What the filters and the search look at. */
function factsOf(
  row: ListedCampaign | ListedRun,
): [outcomes: string[], names: Record<string, readonly string[]>, text: string] {
  if ("outcome" in row) {
    const { outcome, workload, subject, bug, path, sentence, seed } = row;
    const names = { campaign: [], workload: [workload], subject: [subject], bug: bug ? [bug] : [] };
    return [[outcome], names, [path, sentence, workload, systemName(row), seed].join(" ")];
  }
  const { name, path, counts, workloads, subjects, bugs, sightings } = row;
  const found = sightings.flatMap(({ cell, symptoms }) => [
    ...namesIn(cell, symptoms),
    ...symptoms.map((symptom) => classNamed(symptom.class).title),
  ]);
  const names = { campaign: [name], workload: workloads, subject: subjects, bug: bugs };
  return [Object.keys(counts), names, [path, ...Object.values(names).flat(), ...found].join(" ")];
}
