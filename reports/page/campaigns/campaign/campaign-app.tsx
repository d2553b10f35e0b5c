import type { VNode } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { gapsOf } from "../../../campaign/alerts.ts";
import { compareBuilds } from "../../../campaign/builds/compare-builds.ts";
import type { CampaignResult } from "../../../campaign/campaign.ts";
import { cellsOverCampaigns, summaryOf } from "../../../campaign/campaign-summary.ts";
import { cellsOf, gridOf } from "../../../campaign/cells.ts";
import { claimColumns, claimRows, claimsInWords } from "../../../campaign/claims-in-words.ts";
import { coverageGrid } from "../../../campaign/coverage-grid.ts";
import type { CampaignStatus } from "../../../campaign/files/status-file.ts";
import { findingsByCampaign } from "../../../campaign/findings/findings-over.ts";
import { listFindings } from "../../../campaign/findings/list-findings.ts";
import type { CampaignData, CampaignNews } from "../../../campaign/page-data.ts";
import { timeInWords } from "../../../campaign/spent-time.ts";
import { tallyStates } from "../../../campaign/states.ts";
import { eventsBySystem } from "../../../campaign/unreached-events.ts";
import { untestedRuns } from "../../../campaign/untested-runs.ts";
import { variantValues } from "../../../campaign/variants.ts";
import { campaignHead } from "../../../html/campaign-header.ts";
import { formatDuration } from "../../../wording/campaign-format.ts";
import { commandPlace } from "../../shared/page-folder.ts";
import { prose } from "../../shared/prose.tsx";
import { DataTable, Section } from "../../shared/table.tsx";
import { ComparisonSection } from "../comparison.tsx";
import { type HashState, useHashState } from "../hash-state.ts";
import { ConnectionMark, StatusPanel } from "../live.tsx";
import { type Connection, useNews } from "../news.ts";
import { comparedRuns, RunsSection } from "../runs.tsx";
import { TrendSection } from "../trend.tsx";
import { BuildsSection } from "./builds.tsx";
import { FlakySection, SlowSection } from "./cells.tsx";
import { CoverageSection, EventsSection } from "./coverage.tsx";
import { FindingsSection } from "./findings.tsx";
import { GridSection } from "./grid.tsx";
import { NotTestedSection } from "./not-tested.tsx";
import { SearchSection } from "./search.tsx";
import { StatesSection } from "./states.tsx";
import { VariantsSection } from "./variants.tsx";

/** The page of a campaign. */
export function CampaignApp({ data }: { data: CampaignData }): VNode {
  const { result, now, connection } = useLive(data);
  const { runs } = result;
  const durationMs = useDuration(data.result.durationMs, now);
  const [state, change] = useHashState();
  const analysis = useMemo(() => analyse(result, data.earlier), [result]);
  const runsFold = useRef<HTMLDetailsElement>(null);
  useLayoutEffect(() => {
    // The URL's fields all describe the list of runs. Clearing them must not fold the list away.
    if (runsFold.current && Object.keys(state).length > 0) runsFold.current.open = true;
  }, [state]);
  useLayoutEffect(() => addEventListener("beforeprint", unfold), []);
  const showRuns = (filter: HashState) => {
    change({ cell: "", finding: "", ...filter });
    requestAnimationFrame(() => runsFold.current?.scrollIntoView({ block: "nearest" }));
  };
  const chooseCell = (key: string | null) => showRuns({ cell: key ?? "" });
  const elapsed = formatDuration(durationMs);
  useLayoutEffect(() => {
    // The header is in the static markup for the first paint, and updates in the same frame as the runs below it.
    const isAsWritten = result === data.result && durationMs === data.result.durationMs;
    const head = document.querySelector("#head");
    if (isAsWritten || head === null) return;
    const { title, header } = campaignHead({ ...result, durationMs }, data.earlier);
    head.innerHTML = header;
    document.title = title;
  }, [result, elapsed]);
  const place = data.place && commandPlace(data.place, data);
  const [left, right] = comparedRuns(state).map((at) => runs[Number(at)]);
  return (
    <main>
      {data.server !== null && (
        <nav class="crumbs">
          <a href={data.server.home}>All runs</a>
          {now === null && <ConnectionMark connection={connection} />}
        </nav>
      )}
      {now !== null && <StatusPanel now={now} connection={connection} />}
      {(["new", "known", "absent"] as const).map((list) => (
        <FindingsSection
          key={list}
          {...analysis}
          list={list}
          baseline={result.baseline}
          place={place}
          onChoose={(finding) => showRuns({ finding })}
        />
      ))}
      <NotTestedSection runs={analysis.untested} gaps={analysis.gaps} />
      <GridSection grid={analysis.grid} chosen={state["cell"] ?? null} onChoose={chooseCell} />
      <StatesSection states={analysis.states} />
      <SearchSection searches={result.searches ?? []} />
      {timeInWords(result).map((parts) => (
        <Section key="time" id="time" title="Time">
          <p>The time went to {parts}.</p>
        </Section>
      ))}
      {analysis.tally && (
        <details class="fold" id="claims">
          <summary>{analysis.tally}</summary>
          <DataTable head={claimColumns} rows={analysis.claims} />
        </details>
      )}
      <details class="fold" id="all-runs" ref={runsFold}>
        <summary>List of runs</summary>
        <RunsSection runs={runs} place={place} state={state} onChange={change} />
        {left !== undefined && right !== undefined && (
          <ComparisonSection left={left} right={right} onClose={() => change({ compare: "" })} />
        )}
      </details>
      <details class="fold" id="statistics">
        <summary>Comparisons, trends and coverage</summary>
        <BuildsSection comparisons={analysis.builds} />
        <VariantsSection values={analysis.variants} />
        <TrendSection nights={analysis.nights} />
        <div class="pair">
          <FlakySection cells={analysis.overNights} onChoose={chooseCell} />
          <SlowSection cells={analysis.cells} onChoose={chooseCell} />
        </div>
        <EventsSection systems={analysis.events} />
        <CoverageSection grid={analysis.coverage} />
      </details>
    </main>
  );
}

/** Computes the data of all sections. `nights` has the summaries of the earlier campaigns with this name, and of this one. */
function analyse(result: CampaignResult, earlier: CampaignData["earlier"]) {
  const { runs, planned = [] } = result;
  const nights = [...earlier, summaryOf(result, "")];
  return {
    nights,
    lists: listFindings(result, earlier),
    history: findingsByCampaign(nights),
    untested: untestedRuns(result),
    gaps: gapsOf(result, earlier),
    grid: gridOf(planned, runs),
    cells: cellsOf(runs),
    overNights: [...cellsOverCampaigns(nights).values()],
    coverage: coverageGrid(runs),
    events: eventsBySystem(result),
    states: tallyStates(result),
    tally: claimsInWords(result, nights),
    claims: claimRows(result, nights).map((row) => row.map((cell) => prose(cell))),
    variants: variantValues(result),
    builds: compareBuilds(result),
  };
}

/** A printout would omit the folded parts. */
function unfold(): void {
  for (const fold of document.querySelectorAll<HTMLDetailsElement>(".fold")) fold.open = true;
}

/** The campaign's elapsed milliseconds. The live status takes precedence over the last written duration. */
function useDuration(writtenMs: number, now: CampaignStatus | null): number {
  const longest = useRef(writtenMs);
  if (now !== null) {
    const elapsedMs = Date.parse(now.updatedAt) - Date.parse(now.startedAt);
    if (elapsedMs > longest.current) longest.current = elapsedMs;
  }
  return longest.current;
}

/** The result so far, with the runs that end while the page is open. */
function useLive(data: CampaignData): {
  result: CampaignResult;
  now: CampaignStatus | null;
  connection: Connection;
} {
  const [result, setResult] = useState(data.result);
  const lastHeader = useRef("");
  const [now, setNow] = useState(data.now);
  const address = data.server && `${data.server.news}&from=${result.runs.length}`;
  const connection = useNews<CampaignNews>(address, (news) => {
    const header = JSON.stringify(news.header);
    if (news.runs.length > 0 || header !== lastHeader.current) {
      setResult({ ...(news.header ?? result), runs: [...result.runs, ...news.runs] });
    }
    lastHeader.current = header;
    setNow(news.now);
  });
  return { result, now, connection };
}
