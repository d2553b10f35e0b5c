import { isReadOnly } from "porcupine-ts/internal";
import { traitsOf } from "../../../../nemesis/known-faults.ts";
import { callsOf } from "../../../../nemesis/plan/fault-kinds.ts";
import { aimsAtLeader } from "../../../../nemesis/plan/leader-use.ts";
import type { FaultSpec } from "../../../../nemesis/plan/nemesis-spec.ts";
import { isEpisode } from "../../../../nemesis/plan/sequence.ts";
import { callersOf } from "../../../../nemesis/targets/edges.ts";
import { mappingsIn } from "../../../../nemesis/targets/roles.ts";
import { faultLines, whyExcluded } from "../../../../nemesis/verdict/fault-records.ts";
import { plural } from "../../../../reports/wording/describe.ts";
import { observedEdges } from "../evidence/coverage.ts";
import type { FaultWindow } from "../evidence/timeline.ts";
import {
  type ClaimPlan,
  type ClaimRun,
  type Entry,
  type Evidence,
  type Family,
  moreLoad,
  requiredIf,
} from "./family.ts";

// A situation is a named combination of faults, such as killing the new leader right after a failover. A search generates its
// own, which are called episodes. In `evidenceOf`, an episode is one occurrence of either.

/** One claim for each entry with a `situation`: all its faults took effect, and clients sent writes meanwhile. */
export const situationClaims: Family = {
  list(plan) {
    const { nemesis } = plan.workload;
    const named = nemesis.faults.filter(
      (entry) => entry.situation !== undefined && !isEpisode(nemesis, entry),
    );
    return [
      ...(nemesis.episodes ? [episodes] : []),
      ...named
        .filter((entry) => hasCallers(entry, plan))
        .map((entry) => ({
          id: `situation/${entry.situation}`,
          text: String(entry.situation).replaceAll("-", " "),
          need: requiredIf(isArranged(entry, plan)),
          source: "`nemesis`",
          settle: (run: ClaimRun) => evidenceOf(entry, run),
        })),
    ];
  },
};

/** A search cannot know which of its episodes will find their targets, so they form one claim. */
const episodes: Entry = {
  id: "situation/episodes",
  text: "fault sequences",
  need: "required",
  source: "`episodes`",
  settle(run) {
    const begun = begunEpisodes(run);
    const witnesses = begun.filter(({ isTested }) => isTested).length;
    const isLimited = run.workload.nemesis.faults.some(({ unless }) => unless === "unavailable");
    const hasRecovered = run.records.every(({ skipCode }) => skipCode !== "too-late");
    const whyNone = isLimited
      ? "each would take more nodes than `needs` allows. Declare `needs` for all roles and shards, or set `restartAll: true`"
      : "none found its targets";
    const excluded = run.records.find((record) => record.excluded)?.excluded;
    const text = `no fault sequence began, because ${hasRecovered ? (excluded ?? whyNone) : "the load ended first"}`;
    return {
      witnesses,
      shown: `${witnesses} of ${plural(begun.length, "fault sequence")} took full effect during writes`,
      lacking:
        begun.length === 0
          ? text
          : "no fault sequence took full effect during writes. See the evidence of the faults in the report",
      gaps: begun.length === 0 && hasRecovered ? [{ code: "no-episode", text, isFirst: true }] : [],
    };
  },
};

/** The episodes whose first fault was injected, and whether each held as a situation would. */
export function begunEpisodes(run: ClaimRun): { situation: string; isTested: boolean }[] {
  const { nemesis } = run.workload;
  const begun = new Set(run.records.map(({ situation, excluded }) => !excluded && situation));
  return nemesis.faults
    .filter((entry) => isEpisode(nemesis, entry) && begun.has(entry.situation))
    .map((entry) => ({
      situation: String(entry.situation),
      isTested: evidenceOf(entry, run).witnesses > 0,
    }));
}

/** Only the warm-up shows whether any service depends on another. */
function hasCallers(entry: FaultSpec, { topology, beforeFaults }: ClaimPlan): boolean {
  const callees = callsOf(entry)
    .flatMap(mappingsIn)
    .flatMap(({ callers }) => callers ?? []);
  const view = { topology, edges: callees.length > 0 ? observedEdges({ ops: beforeFaults }) : [] };
  return callees.every((callee) => callersOf(String(callee), view).length > 0);
}

type Terms = Pick<ClaimPlan, "workload" | "hasOwnChecks"> &
  Partial<Pick<ClaimPlan, "mayExceedLimits">>;

/** A random edge may have no call at that moment. */
function isArranged({ optional, unless, fault }: FaultSpec, plan: Terms): boolean {
  const { workload, hasOwnChecks, mayExceedLimits } = plan;
  const mayBeLeftOut = optional ?? unless ?? traitsOf(fault).onEdge;
  return workload.endsWithSchedule === true && !mayBeLeftOut && !hasOwnChecks && !mayExceedLimits;
}

function evidenceOf(entry: FaultSpec, run: ClaimRun): Evidence {
  const { situation, optional } = entry;
  const own = run.timeline.windows.filter(({ record }) => record.situation === situation);
  const episodes = own
    .filter(({ record }) => record.partOf === undefined)
    .map((first) => [first, ...own.filter(({ record }) => record.partOf === first.record.id)]);
  const verified = episodes.filter(
    (all) => all.length === callsOf(entry).length && all.every(({ record }) => record.effective),
  );
  // Any other entry on an unknown leader hits each node in turn.
  const needsLeader =
    optional &&
    !run.workload.nemesis.episodes &&
    aimsAtLeader(entry) &&
    run.leadership.source !== "several";
  const aimed = verified.filter(([first]) => !needsLeader || first?.record.leader !== undefined);
  const unwritten = faultLines.named(run.ops, "unwritten").map(({ value }) => value.during);
  const served = aimed.filter((all) => !all.some(({ record }) => unwritten.includes(record.id)));
  const writeCounts = served.map((all) => writesDuring(all, run)).filter((count) => count > 0);
  const stages: [number, string][] = [
    [episodes.length, whyLeftOut(entry, run)],
    [verified.length, "not all of its faults took effect. See their evidence in the report"],
    [aimed.length, "they hit a random node, because the leader is not known"],
    [served.length, "the other nodes acknowledged no write in time"],
    [
      writeCounts.length,
      `no client sent a write meanwhile. ${moreLoad(run, "Add `clients`, or raise `rate`")}`,
    ],
  ];
  const writes = writeCounts.reduce((sum, count) => sum + count, 0);
  const why = stages.find(([count]) => count === 0)?.[1] ?? "";
  return {
    witnesses: writeCounts.length,
    excluded: whyExcluded(run.records.filter((record) => record.situation === situation)),
    shown: `happened ${plural(writeCounts.length, "time")}, during ${plural(writes, "write")}`,
    lacking: isArranged(entry, run) ? `the situation ${situation} was not tested: ${why}` : why,
  };
}

function whyLeftOut({ optional, until }: FaultSpec, { workload }: ClaimRun): string {
  if (!workload.endsWithSchedule && (optional || until === "end")) return "left out by `duration`";
  return optional
    ? "no time or target in this run; seeds take turns"
    : "its first fault never began";
}

/** A write that is still waiting counts too, because all clients may be waiting for the node that the first fault hit. */
function writesDuring(windows: readonly FaultWindow[], { timeline }: ClaimRun): number {
  const fromNs = Math.min(...windows.map(({ from }) => from));
  const toNs = Math.max(...windows.map(({ to }) => to));
  return timeline.exchanges.filter(
    ({ call, end }) => !isReadOnly(call) && call.time <= toNs && (end?.time ?? toNs) >= fromNs,
  ).length;
}
