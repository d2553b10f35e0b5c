import type { VNode } from "preact";
import { useEffect, useLayoutEffect, useMemo, useState } from "preact/hooks";
import { explorationIn } from "../explanation/by-checker/trial-view.ts";
import { followAddress } from "./address/address.ts";
import { stateOfHash } from "./address/hash.ts";
import { type Links, linksOf, PageLinks } from "./address/links.tsx";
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
import { Contents } from "./sections/contents.tsx";
import { Logs } from "./sections/logs.tsx";
import { DiagnosisResults, NextSteps, Repeat } from "./sections/next-steps.tsx";
import { Phases } from "./sections/phases.tsx";
import { Checks, Environment, Exercised, Faults } from "./sections/sections.tsx";
import { observable, useObserved } from "./shared/observable.ts";
import type { PageData } from "./shared/page-data.ts";
import { commandPlace } from "./shared/page-folder.ts";
import { createTimeline, type Timeline as TimelineModel } from "./timeline/model/timeline-model.ts";
import { type Moves, movesOf } from "./timeline/model/timeline-moves.ts";
import { initialState } from "./timeline/model/timeline-state.ts";
import { Timeline } from "./timeline-section.tsx";
import { TrafficSection } from "./traffic/traffic-section.tsx";

/** A history with fewer time windows than this is too short for plots. */
const plottedMin = 10;

/** Everything below the verdict, in the order in which a reader needs it. */
export function App({ data }: { data: PageData }): VNode {
  const { view } = data;
  const [state] = useState(() =>
    observable(stateOfHash(location.hash, view) ?? initialState(view)),
  );
  const timeline = useMemo(() => createTimeline(data, state), [data]);
  const moves = useMemo(() => movesOf(timeline), [timeline]);
  const links = useMemo(() => linksOf(timeline), [timeline]);

  useEffect(() => timeline.end, [timeline]);
  // A hash cannot be applied until the operations are loaded. After that, no click may be missed.
  useLayoutEffect(() => (data.isRead ? followAddress(timeline, moves) : undefined), [timeline]);
  return (
    <PageLinks.Provider value={links}>
      <Contents timeline={timeline} links={links} />
      <Sections timeline={timeline} moves={moves} links={links} />
    </PageLinks.Provider>
  );
}

function Sections(props: { timeline: TimelineModel; moves: Moves; links: Links }): VNode {
  const { timeline, moves, links } = props;
  const { data, state } = timeline;
  const { view } = data;
  const { result } = view;
  // `view.focuses` has the explained anomalies, and `position` selects the one that is shown.
  const position = useObserved(state, ({ anomaly }) => anomaly);
  const selected = useObserved(state, (now) => now.selected);
  const anomaly = view.focuses[position] !== undefined && (
    <AnomalySection
      focuses={view.focuses}
      position={position}
      bands={view.bands}
      nodes={lanesIn(view, view.focuses[position].shards)}
      selected={selected}
      onPosition={moves.showAnomaly}
      onSelect={links.toOperation}
    />
  );
  const linearization = (
    <LinearizationSection
      data={data}
      keyAtFirst={view.focuses[position]?.key ?? null}
      onSelect={links.toOperation}
    />
  );
  const [{ history, explored }, stats] = [view, explorationIn(result.checks)];
  const hasLoad = explored === undefined;
  // The commands of an exploration as a whole work on its first finding.
  const isOfRun = hasLoad || position === 0;
  if (history !== undefined) {
    const isDrawn = view.laneCount > 0;
    return (
      <main>
        <Inconclusive result={result} />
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
          place={view.diagnosis && commandPlace(view.diagnosis, view)}
          position={position}
          onPosition={links.toAnomaly}
          details={anomaly}
        />
      )}
      {hasLoad && anomaly}
      <AffectedCalls data={data} />
      {view.diagnosis && <DiagnosisResults diagnosis={view.diagnosis} />}
      <Claims view={view} />
      {view.hasTraffic && <TrafficSection view={view} focus={view.focuses[position]} />}
      {stats?.faults && <CallCoverage stats={stats} />}
      {hasLoad ? <Services result={result} /> : <Starts checks={result.checks} />}
      {hasLoad && <Exercised result={result} />}
      <Timeline timeline={timeline} moves={moves} />
      <Phases phases={view.phases} />
      {hasLoad && <Faults view={view} />}
      {isOfRun && <Repeat view={view} />}
      <Logs timeline={timeline} moves={moves} />
      <Plots timeline={timeline} moves={moves} />
      {linearization}
      <Checks result={result} />
      <Assertions checks={result.checks} />
      <Environment result={result} />
      {isOfRun && <NextSteps view={view} />}
    </main>
  );
}

/** The lanes with the nodes' roles in these shards, since a node can lead one shard and follow in another. */
function lanesIn({ nodes, electorates }: PageData["view"], shards: readonly string[]) {
  const own = electorates.filter(({ shard }) => shard !== null && shards.includes(shard));
  const members = own.flatMap((one) => one.members);
  return nodes.map((lane) => ({ ...lane, ...members.find(({ node }) => node === lane.node) }));
}
