import { claimsOf } from "./claims/claims-of.ts";
import { type WordedClaims, wordClaims } from "./claims/word-claims.ts";
import { lookupOf } from "./explanation/anomaly-analysis.ts";
import { dataSoundIn, insideOf, raftHeldIn } from "./explanation/anomaly-sentence.ts";
import { type Focus, focuses } from "./explanation/anomaly-view.ts";
import { isOfTrials, trialResults } from "./explanation/by-checker/trial-view.ts";
import { type Evidence, evidenceOf, missingTraces } from "./explanation/missing-evidence.ts";
import type { RunFacts } from "./explanation/run-facts.ts";
import type { HistorySource } from "./history/history-source.ts";
import { type KubernetesView, kubernetesView } from "./kubernetes/kubernetes-view.ts";
import { type ElectorateLane, electorateLanes } from "./nodes/electorate-lanes.ts";
import { type FaultBand, faultBands } from "./nodes/fault-bands.ts";
import { asFelt, livesOf } from "./nodes/fault-holds.ts";
import { groupNodes } from "./nodes/group-nodes.ts";
import { type NodeLane, nodeLanes } from "./nodes/node-lanes.ts";
import { type LoadStructure, plainLoad } from "./operations/load-structure.ts";
import { locator } from "./operations/locate.ts";
import type { OperationTable } from "./operations/operation-table.ts";
import { type Series, seriesOf } from "./operations/series.ts";
import type { RunResult } from "./result.ts";
import type { RunFiles } from "./run-files.ts";
import type { Diagnosis } from "./wording/next-steps.ts";

/** Everything that a run's report shows, as JSON values only. */
export type ViewModel = LoadStructure & {
  readonly result: RunResult;
  readonly claims: WordedClaims;
  /** Where the time axis ends, nanoseconds. */
  readonly endNs: number;
  /** The anomalies that the report shows, each with its explanation, the worst first. */
  readonly focuses: readonly Focus[];
  /** The injected faults, each as a range on the time axis. */
  readonly bands: readonly FaultBand[];
  /** How many operations were invoked while a fault was active, by its id. */
  readonly operationsDuring: Readonly<Record<string, number>>;
  readonly nodes: readonly NodeLane[];
  /** One lane for each shard or role that has its own leader. */
  readonly electorates: readonly ElectorateLane[];
  /** How many shards are missing from `electorates`. */
  readonly hiddenShards: number;
  readonly kubernetes?: KubernetesView;
  readonly laneCount: number;
  readonly series: Series;
  readonly evidence: Evidence;
  /** How many bytes of its log the page omits, for each node whose log is too long. */
  readonly omittedLogBytes: Readonly<Record<string, number>>;
  /** Present for a stored run that is invalid. */
  readonly diagnosis?: Diagnosis;
  /** Absolute paths, with which the commands work from any folder. Absent in a page for someone else. */
  readonly home?: Pick<Diagnosis, "launcher" | "runDir">;
  /** Present for an exploration. */
  readonly explored?: {
    readonly results: ReturnType<typeof trialResults>;
  };
  /** Whether the page has a message diagram. */
  readonly hasTraffic?: true;
  /** Present if the page shows a plain history instead of a run. */
  readonly history?: HistorySource;
};

/** Pure: the same files give the same view. The operations are passed separately, in their table. */
export function viewModel(files: RunFiles): ViewModel {
  const { result, table, trace, around } = files;
  const endNs = endOf(files);
  const facts = factsOf(files, endNs);
  const { bands, reportedRoles } = facts;
  const lives = livesOf(around.traces);
  const lanes = nodeLanes(result.nodes, trace, bands, endNs, result.checks, lives, reportedRoles);
  const found = focuses(result.checks, facts);
  const shards = found.flatMap((focus) => focus.shards);
  const nodes = groupNodes(lanes, result, reportedRoles);
  const run = { nodes: nodes.map(({ node }) => node), endNs, firstFaultNs: bands[0]?.from };
  return {
    ...(files.load ?? plainLoad),
    result,
    claims: wordClaims(claimsOf(result)),
    endNs,
    focuses: found,
    ...(result.checks.some(isOfTrials) && {
      explored: { results: trialResults(result) },
    }),
    bands,
    operationsDuring: Object.fromEntries(
      bands.map(({ id, from, to }) => [id, invokedBetween(table, from, to)]),
    ),
    nodes,
    ...(files.kubernetes && { kubernetes: kubernetesView(files.kubernetes, run) }),
    ...electorateLanes(lanes, endNs, shards, reportedRoles),
    laneCount: table.laneCount,
    series: seriesOf(table, endNs),
    evidence: evidenceOf(files),
    omittedLogBytes: files.omittedLogBytes ?? {},
  };
}

/** The facts that the explanations of a stored run are built from. */
export function factsOf(files: RunFiles, endNs: number = endOf(files)): RunFacts {
  const { result, table, trace, around } = files;
  const locate = locator(result, files.reportedRoles, files.keyShards);
  return {
    lookup: { ...lookupOf(table, locate), hasInitial: files.hasInitial === true },
    bands: asFelt(faultBands(result.faults, endNs, result), {
      table,
      lives: livesOf(around.traces),
      endNs,
    }),
    traces: trace,
    groups: files.load?.groups ?? {},
    reportedRoles: files.reportedRoles,
    exercised: result.exercised,
    clockErrorNs: result.clockErrorNs ?? 0,
    lines: Object.fromEntries(
      Object.entries(around.traces).map(([node, { window }]) => [node, window]),
    ),
    nodes: result.nodes,
    missing: missingTraces(result.nodes, trace),
    inside: insideOf(result.checks),
    raftHeld: raftHeldIn(result.checks),
    isDataSound: dataSoundIn(result.checks),
    ...(files.copies === undefined ? {} : { copies: files.copies }),
  };
}

/** How many operations were invoked from `from` to `to`, both included. */
function invokedBetween(table: OperationTable, from: number, to: number): number {
  let after = table.firstCallAt(to);
  while (table.call[after] === to) after++;
  return after - table.firstCallAt(from);
}

/** The latest time of anything shown. It is at least a millisecond, so that the axis has a length. */
function endOf({ result, table, load }: RunFiles): number {
  let endNs = Math.max(1e6, load?.phases.at(-1)?.to ?? 0);
  for (let row = 0; row < table.size; row++) {
    endNs = Math.max(endNs, (table.call[row] as number) + Math.max(0, table.took[row] as number));
  }
  for (const { injectedAt, healedAt } of result.faults) {
    endNs = Math.max(endNs, injectedAt ?? 0, healedAt ?? 0);
  }
  for (const { time = 0 } of result.checks.flatMap(({ anomalies }) => anomalies)) {
    endNs = Math.max(endNs, time);
  }
  return endNs;
}
