import type { VNode } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { compareBuilds } from "../../../campaign/builds/compare-builds.ts";
import { type CampaignRun, campaignVerdict } from "../../../campaign/campaign.ts";
import { cellsOverCampaigns, summaryOf } from "../../../campaign/campaign-summary.ts";
import { cellsOf, gridOf } from "../../../campaign/cells.ts";
import { coverageGrid } from "../../../campaign/coverage-grid.ts";
import type { CampaignStatus } from "../../../campaign/files/status-file.ts";
import { campaignFindings } from "../../../campaign/findings/campaign-findings.ts";
import type { CampaignData, CampaignNews } from "../../../campaign/page-data.ts";
import { eventsBySystem } from "../../../campaign/unreached-events.ts";
import { untestedAssertions } from "../../../campaign/untested-assertions.ts";
import { variantValues } from "../../../campaign/variants.ts";
import { campaignHeader } from "../../../html/campaign-header.ts";
import { formatDuration } from "../../../wording/campaign-format.ts";
import { ComparisonSection } from "../comparison.tsx";
import { useHashState } from "../hash-state.ts";
import { ConnectionMark, StatusPanel } from "../live.tsx";
import { type Connection, useNews } from "../news.ts";
import { comparedRuns, RunsSection } from "../runs.tsx";
import { TrendSection } from "../trend.tsx";
import { AssertionsSection } from "./assertions.tsx";
import { BuildsSection } from "./builds.tsx";
import { FlakySection, SlowSection } from "./cells.tsx";
import { CoverageSection, EventsSection } from "./coverage.tsx";
import { FindingsSection } from "./findings.tsx";
import { GridSection } from "./grid.tsx";
import { VariantsSection } from "./variants.tsx";

/** The page of a campaign. */
export function CampaignApp({ data }: { data: CampaignData }): VNode {
  const { runs, now, connection } = useLive(data);
  const durationMs = useDuration(data.result.durationMs, now);
  const [state, change] = useHashState();
  const analysis = useMemo(() => {
    const result = { ...data.result, runs };
    const nights = [...data.earlier, summaryOf(result, "")];
    const findings = campaignFindings(result, data.earlier);
    return {
      nights,
      grid: gridOf(data.result.planned ?? [], runs),
      cells: cellsOf(runs),
      findings: findings.filter((finding) => finding.runs > 0),
      overNights: [...cellsOverCampaigns(nights).values()],
      coverage: coverageGrid(runs),
      events: eventsBySystem(result),
      assertions: untestedAssertions(result),
      variants: variantValues(result),
      builds: compareBuilds(result),
    };
  }, [runs]);
  const chooseCell = (key: string | null) => {
    change({ cell: key ?? "" });
    if (key !== null) document.querySelector("#runs")?.scrollIntoView({ block: "nearest" });
  };
  const elapsed = formatDuration(durationMs);
  useLayoutEffect(() => {
    // The header is in the static markup for the first paint, and updates in the same frame as the runs below it.
    const isAsWritten = runs === data.result.runs && durationMs === data.result.durationMs;
    const head = document.querySelector("#head");
    if (isAsWritten || head === null) return;
    const result = { ...data.result, runs, durationMs };
    head.innerHTML = campaignHeader(result, data.earlier);
    document.title = `${campaignVerdict(result)}: campaign ${result.name}`;
    // Update only when the text changes, because a link that is replaced during a click does nothing.
  }, [runs, elapsed]);
  const [left, right] = comparedRuns(state).map((at) => runs[at]);
  return (
    <main>
      {data.server !== null && (
        <nav class="crumbs">
          <a href={data.server.home}>All runs</a>
          {now === null && <ConnectionMark connection={connection} />}
        </nav>
      )}
      {now !== null && <StatusPanel now={now} connection={connection} />}
      <FindingsSection
        findings={analysis.findings}
        place={data.place}
        variants={analysis.variants}
        nights={analysis.nights.length}
        chosen={state["finding"] ?? null}
        onChoose={(name) => change({ finding: name ?? "" })}
      />
      <VariantsSection values={analysis.variants} />
      <BuildsSection comparisons={analysis.builds} />
      <GridSection grid={analysis.grid} chosen={state["cell"] ?? null} onChoose={chooseCell} />
      <RunsSection runs={runs} state={state} onChange={change} />
      {left !== undefined && right !== undefined && (
        <ComparisonSection left={left} right={right} onClose={() => change({ compare: "" })} />
      )}
      <TrendSection nights={analysis.nights} />
      <div class="pair">
        <FlakySection cells={analysis.overNights} onChoose={chooseCell} />
        <SlowSection cells={analysis.cells} onChoose={chooseCell} />
      </div>
      <AssertionsSection systems={analysis.assertions} />
      <EventsSection systems={analysis.events} />
      <CoverageSection grid={analysis.coverage} />
    </main>
  );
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

/** The runs so far, with those that end while the page is open. */
function useLive(data: CampaignData): {
  runs: readonly CampaignRun[];
  now: CampaignStatus | null;
  connection: Connection;
} {
  const [runs, setRuns] = useState(data.result.runs);
  const [now, setNow] = useState(data.now);
  const address = data.server && `${data.server.news}&from=${runs.length}`;
  const connection = useNews<CampaignNews>(address, (news) => {
    if (news.runs.length > 0) setRuns([...runs, ...news.runs]);
    setNow(news.now);
  });
  return { runs, now, connection };
}
