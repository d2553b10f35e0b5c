import type { VNode } from "preact";
import { useEffect, useLayoutEffect, useMemo, useState } from "preact/hooks";
import { explorationIn } from "../explanation/by-checker/trial-view.ts";
import type { Phase } from "../operations/load-structure.ts";
import { followAddress } from "./address/address.ts";
import { stateOfHash } from "./address/hash.ts";
import { AffectedCalls } from "./application/affected-calls.tsx";
import { CallCoverage } from "./application/call-coverage.tsx";
import { Exploration } from "./application/exploration.tsx";
import { Services } from "./application/service-graph.tsx";
import { Starts } from "./application/starts.tsx";
import { AnomalySection } from "./core/anomaly.tsx";
import { Inconclusive, Levels, Reading, UndrawnCore } from "./history/history-sections.tsx";
import { LinearizationSection } from "./orders/linearization.tsx";
import { Plots } from "./plots/plots.tsx";
import { Assertions } from "./sections/assertions.tsx";
import { Claims } from "./sections/claims.tsx";
import { Logs } from "./sections/logs.tsx";
import { DiagnosisResults, NextSteps, Repeat } from "./sections/next-steps.tsx";
import { Phases } from "./sections/phases.tsx";
import { Checks, Environment, Exercised, Faults } from "./sections/sections.tsx";
import { observable, useObserved } from "./shared/observable.ts";
import type { PageData } from "./shared/page-data.ts";
import { createTimeline } from "./timeline/model/timeline-model.ts";
import { type Moves, movesOf } from "./timeline/model/timeline-moves.ts";
import { initialState } from "./timeline/model/timeline-state.ts";
import { Timeline } from "./timeline-section.tsx";
import { TrafficSection } from "./traffic/traffic-section.tsx";

/** A history with fewer time windows than this is too short for plots. */
const plottedMin = 10;

/** Everything below the verdict, in the order in which a reader needs it. */
export function App({ data }: { data: PageData }): VNode {
  const { view } = data;
  const { result } = view;
  const [state] = useState(() =>
    observable(stateOfHash(location.hash, view) ?? initialState(view)),
  );
  const timeline = useMemo(() => createTimeline(data, state), [data]);
  const moves = useMemo(() => movesOf(timeline), [timeline]);
  const position = useObserved(state, ({ anomaly }) => anomaly);
  const selected = useObserved(state, (now) => now.selected);

  useEffect(() => timeline.end, [timeline]);
  // A hash cannot be applied until the operations are loaded. After that, no click may be missed.
  useLayoutEffect(() => (data.isRead ? followAddress(timeline, moves) : undefined), [timeline]);
  useEffect(() => scrollToSelected(timeline), []);

  const anomaly = view.focuses[position] !== undefined && (
    <AnomalySection
      focuses={view.focuses}
      position={position}
      bands={view.bands}
      nodes={lanesIn(view, view.focuses[position].shards)}
      selected={selected}
      manual={view.manual}
      onPosition={moves.showAnomaly}
      onSelect={moves.select}
    />
  );
  const linearization = (
    <LinearizationSection
      data={data}
      keyAtFirst={view.focuses[position]?.key ?? null}
      onSelect={moves.select}
    />
  );
  const [{ history, explored }, stats] = [view, explorationIn(result.checks)];
  const hasLoad = explored === undefined;
  if (history !== undefined) {
    const isDrawn = view.laneCount > 0;
    return (
      <main>
        <Inconclusive result={result} onSelect={moves.select} />
        {anomaly}
        {!isDrawn && <UndrawnCore check={result.checks[0]} />}
        <Levels check={result.checks[0]} />
        <Reading history={history} result={result} />
        {isDrawn && <Timeline timeline={timeline} moves={moves} />}
        {linearization}
        {!history.isByPosition && view.series.at.length >= plottedMin && (
          <Plots timeline={timeline} moves={moves} />
        )}
        <Checks result={result} />
      </main>
    );
  }
  return (
    <main>
      {explored && (
        <Exploration
          explored={explored}
          stats={stats}
          position={position}
          onPosition={moves.showAnomaly}
          details={anomaly}
        />
      )}
      {hasLoad && anomaly}
      <AffectedCalls data={data} onSelect={moves.select} />
      {view.diagnosis && <DiagnosisResults diagnosis={view.diagnosis} />}
      <Claims view={view} />
      {view.hasTraffic && <TrafficSection view={view} focus={view.focuses[position]} />}
      {stats?.faults && <CallCoverage stats={stats} />}
      {hasLoad ? <Services result={result} /> : <Starts checks={result.checks} />}
      {hasLoad && <Exercised result={result} />}
      <Timeline timeline={timeline} moves={moves} />
      <Phases phases={view.phases} onShow={(phase) => showPhase(phase, moves)} />
      {hasLoad && <Faults view={view} />}
      <Repeat repeat={result.repeat} diagnosis={view.diagnosis} />
      <Logs view={view} inside={data.inside} />
      <Plots timeline={timeline} moves={moves} />
      {linearization}
      <Checks result={result} />
      <Assertions checks={result.checks} />
      <Environment result={result} />
      {view.diagnosis && <NextSteps diagnosis={view.diagnosis} />}
    </main>
  );
}

/** The lanes with the nodes' roles in these shards, since a node can lead one shard and follow in another. */
function lanesIn({ nodes, electorates }: PageData["view"], shards: readonly string[]) {
  const own = electorates.filter(({ shard }) => shard !== null && shards.includes(shard));
  const members = own.flatMap((one) => one.members);
  return nodes.map((lane) => ({ ...lane, ...members.find(({ node }) => node === lane.node) }));
}

function showPhase({ from, to }: Phase, moves: Moves): void {
  moves.show({ from, to: Math.max(to, from + 1e6) });
  document.querySelector("#timeline")?.scrollIntoView();
}

/** Shows the timeline whenever the URL selects an operation. Returns a function that stops this. */
function scrollToSelected({ state }: ReturnType<typeof createTimeline>): () => void {
  const toTimeline = () => {
    if (state.get().selected !== null) document.querySelector("#timeline")?.scrollIntoView();
  };
  toTimeline();
  addEventListener("hashchange", toTimeline);
  return () => removeEventListener("hashchange", toTimeline);
}
