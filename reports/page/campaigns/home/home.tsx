import type { VNode } from "preact";
import { useMemo, useState } from "preact/hooks";
import { missingInWords } from "../../../campaign/alerts.ts";
import { outcomes } from "../../../campaign/campaign.ts";
import { namesIn, subjectName } from "../../../campaign/cells.ts";
import { campaignsOverdue } from "../../../campaign/missed-campaigns.ts";
import type { HomeData, ListedCampaign, ListedRun, Listing } from "../../../campaign/page-data.ts";
import { campaignsByPath, type Trend, trendsOf } from "../../../campaign/trend.ts";
import { classNamed } from "../../../explanation/anomaly-classes.ts";
import { formatDay, formatRunDuration } from "../../../wording/campaign-format.ts";
import { plural } from "../../../wording/describe.ts";
import { type HashProps, type HashState, useHashState } from "../hash-state.ts";
import { ConnectionMark, StatusPanel } from "../live.tsx";
import { OutcomeChip } from "../marks.tsx";
import { useNews } from "../news.ts";
import { countOf, hasWords, OutcomeFilter, Summary, toggled } from "../runs.tsx";
import { type Column, SortedTable, sortRows } from "../sorted-table.tsx";
import { CampaignList, TrendList } from "./campaign-list.tsx";

const unreadableMax = 5;

/** The contents of a store: campaigns, single runs, and work in progress. */
export function HomeApp({ data }: { data: HomeData }): VNode {
  const [listing, setListing] = useState(data.listing);
  const connection = useNews("/listing.json", setListing);
  const [state, change] = useHashState();
  // Ignore the filter, because what is new in a campaign depends on the earlier campaigns.
  const trends = useMemo(() => trendsOf(listing.campaigns), [listing]);
  const isFound = (campaign: ListedCampaign) => matchesCampaign(campaign, state);
  const campaigns = listing.campaigns.filter(isFound);
  const runs = listing.runs.filter((run) => matchesRun(run, state));
  const isEmpty = Object.values(listing).every(({ length }) => length === 0);
  return (
    <main>
      {trends.map((trend) => (
        <Overdue key={`${trend.folder}/${trend.name}`} {...trend} />
      ))}
      <div class="bar home-bar">
        <HomeFilters listing={listing} state={state} onChange={change} />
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
      <TrendList
        trends={trends.filter(({ nights }) => nights.some(({ campaign }) => isFound(campaign)))}
        chosen={state["campaign"]}
        onChoose={(campaign) => change({ campaign })}
      />
      {listing.campaigns.length > 0 && (
        <CampaignList
          campaigns={campaigns}
          nights={campaignsByPath(trends)}
          count={countOf(campaigns.length, listing.campaigns.length)}
          order={state["order"] ?? "-began"}
          onOrder={(order) => change({ order })}
        />
      )}
      <RunList runs={runs} all={listing.runs.length} state={state} onChange={change} />
    </main>
  );
}

/** An overdue campaign has no page that could report this. */
function Overdue({ name, nights }: Trend): VNode | null {
  const starts = nights.map(({ campaign }) => campaign.startedAt);
  const missing = campaignsOverdue(starts, Date.now());
  return missing.length === 0 ? null : <p class="alarm">{`${name}: ${missingInWords(missing)}`}</p>;
}

function HomeFilters(props: HashProps & { readonly listing: Listing }): VNode {
  const { listing, state, onChange } = props;
  const { campaigns, runs } = listing;
  const occurring = outcomes.filter(
    (outcome) =>
      runs.some((run) => run.outcome === outcome) ||
      campaigns.some(({ counts }) => counts[outcome] !== undefined),
  );
  const names = {
    campaign: campaigns.map(({ name }) => name),
    workload: [...campaigns.flatMap(({ workloads }) => workloads), ...runs.map((r) => r.workload)],
    subject: [...campaigns.flatMap(({ subjects }) => subjects), ...runs.map((r) => r.subject)],
    bug: [...campaigns.flatMap(({ bugs }) => bugs), ...runs.flatMap((r) => r.bug ?? [])],
  };
  return (
    <>
      <OutcomeFilter outcomes={occurring} state={state} onChange={onChange} />
      {Object.entries(names).map(([name, values]) => (
        <select
          key={name}
          aria-label={name}
          value={state[name] ?? ""}
          onChange={(event) => onChange({ [name]: event.currentTarget.value })}
        >
          <option value="">any {name}</option>
          {[...new Set(values)].sort().map((value) => (
            <option key={value} value={value}>
              {value}
            </option>
          ))}
        </select>
      ))}
      <input
        type="search"
        placeholder="Search"
        aria-label="Search campaigns and runs"
        value={state["q"] ?? ""}
        onInput={(event) => onChange({ q: event.currentTarget.value })}
      />
    </>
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

function matchesCampaign(campaign: ListedCampaign, state: HashState): boolean {
  const { outcome, workload, subject, bug } = state as Partial<Record<string, string>>;
  const { name, path, counts, workloads, subjects, bugs, sightings } = campaign;
  const found = sightings.flatMap(({ cell, symptoms }) => [
    ...namesIn(cell, symptoms),
    ...symptoms.map((symptom) => classNamed(symptom.class).title),
  ]);
  return (
    (state["campaign"] ?? name) === name &&
    (outcome === undefined || Object.keys(counts).includes(outcome)) &&
    (workload === undefined || workloads.includes(workload)) &&
    (subject === undefined || subjects.includes(subject)) &&
    (bug === undefined || bugs.includes(bug)) &&
    hasWords([name, path, ...workloads, ...subjects, ...bugs, ...found].join(" "), state)
  );
}

function matchesRun(run: ListedRun, state: HashState): boolean {
  const { outcome, workload, subject, bug } = state as Partial<Record<string, string>>;
  return (
    state["campaign"] === undefined &&
    (outcome === undefined || run.outcome === outcome) &&
    (workload === undefined || run.workload === workload) &&
    (subject === undefined || run.subject === subject) &&
    (bug === undefined || run.bug === bug) &&
    hasWords([run.path, run.sentence, run.workload, subjectName(run), run.seed].join(" "), state)
  );
}
