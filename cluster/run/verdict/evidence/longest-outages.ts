import {
  askedNs,
  checkedLines,
  isReadOnly,
  type Outage,
  Outages,
  owedBetween,
  owedNs,
  Stalls,
  type Stretch,
} from "porcupine-ts/internal";
import type { FaultRecord } from "../../../../nemesis/verdict/fault-records.ts";
import type { Seat } from "../../../../nemesis/verdict/seat.ts";
import { reportedRoles, reportsAt } from "../../../../reports/nodes/reported-roles.ts";
import type { LongestOutage } from "../../../../reports/result.ts";
import { checkOption } from "../../../../workloads/src/check-option.ts";
import type { Load } from "../../run-request.ts";
import { type Excusable, excusesIn } from "./outage-excuses.ts";

// Measures outages against the `recovery` limit. Only the time in which the system owes service counts, which excludes a lost
// quorum. `askedNs` leaves out the times in which no client sent a request. A seat lists the nodes that share one leader.

/** Under a fault, a few requests in a row may all have come from clients of the affected node. */
const requestsMin = 10;

/** The worst outage of writes and of reads, in each shard and in the whole system, longest first. One over the limit is worse than any other. */
export function longestOutages(run: Excusable, seats: readonly Seat[] = []): LongestOutage[] {
  const { workload, load } = run;
  const limitMs = hasLimit(workload) ? checkOption(workload, "recovery", "withinMs") : Infinity;
  const all = Outages.of(load.ops, isReadOnly, hasLimit(workload) ? limitMs / 2 : undefined);
  const shown = all.filter((one) => askedNs(one) >= 1e8).sort((a, b) => askedNs(b) - askedNs(a));
  // Most runs have no outage that needs an excuse.
  const long = shown.filter((one) => askedNs(one) > limitMs * 1e6);
  const owed = long.length === 0 ? [] : owedBetween(excusesIn(run));
  const owedMs = (outage: Outage) => owedMsOf(outage, owed, run, seats);
  const late = long.filter(
    (one) => owedMs(one) > limitMs && (one.waits.length >= requestsMin || !faultAt(one, load)),
  );
  const worst = new Map(
    [...late, ...shown].reverse().map((one) => [`${one.of} ${one.shard}`, one]),
  );
  return shown.flatMap((outage) => {
    const { of, shard, fromNs, toNs, quiet, next } = outage;
    if (worst.get(`${of} ${shard}`) !== outage) return [];
    const fault = faultAt(outage, load) ?? livenessAt(outage, load);
    return {
      of,
      ...(shard !== undefined && { shard }),
      fromNs,
      toNs,
      ...(quiet.length > 0 && { askedNs: askedNs(outage) }),
      ...(fault !== undefined && { fault }),
      ...(next === undefined && { unended: true }),
      ...(late.includes(outage) && {
        overLimit: { owedMs: owedMs(outage), limitMs },
        roles: reportsAt(reportedRoles(load.ops), (fromNs + toNs) / 2, shard),
      }),
    };
  });
}

export function hasLimit({ check }: Excusable["workload"]): boolean {
  return check.some(({ checker }) => checker === "recovery");
}

/** How much of the outage counts towards the limit, if service is `owed` at these times. */
export function owedMsOf(
  outage: Outage,
  owed: readonly Stretch[],
  { workload, load }: Excusable,
  seats: readonly Seat[],
): number {
  // Faults on other shards pause the limit of this one, and do not restart it.
  const isPaused = faultsDuring(outage, load).every((one) => isElsewhere(one, outage.shard, seats));
  const parts = isPaused && outage.shard !== undefined ? owed.map((one) => [one]) : [owed];
  const msOf = (one: Outage) => parts.reduce((ns, part) => ns + owedNs(one, part), 0) / 1e6;
  const limitMs = checkOption(workload, "recovery", "withinMs");
  // As in a wait, stalls at most double the limit. Otherwise a starved machine would pass every outage.
  return Math.floor(
    Math.max(msOf(new Stalls(load.ops).deductFrom(outage)), msOf(outage) - limitMs),
  );
}

/** Whether the fault hit only the nodes of other shards. */
function isElsewhere(
  { targets }: FaultRecord,
  shard: string | undefined,
  seats: readonly Seat[],
): boolean {
  const shards = seats.filter((seat) => seat.shard !== undefined);
  const own = shards.find((seat) => seat.shard === shard);
  const isOther = (node: string) =>
    !own?.nodes.includes(node) && shards.some(({ nodes }) => nodes.includes(node));
  return own !== undefined && targets.every(isOther);
}

function faultsDuring({ fromNs, toNs }: Outage, { records }: Load): FaultRecord[] {
  return records.filter(
    ({ injectedAt, healedAt }) =>
      injectedAt !== null && injectedAt <= toNs && (healedAt ?? Infinity) >= fromNs,
  );
}

/** The fault that overlaps the outage and began closest to its start. A request may be sent just before the fault that stops it. */
function faultAt(outage: Outage, load: Load): string | undefined {
  const distanceOf = ({ injectedAt }: FaultRecord) => Math.abs((injectedAt ?? 0) - outage.fromNs);
  return faultsDuring(outage, load).sort((a, b) => distanceOf(a) - distanceOf(b))[0]?.id;
}

/** The liveness check keeps some nodes out by itself, so no fault record shows that. */
function livenessAt({ fromNs, toNs }: Outage, { ops }: Load): string | undefined {
  const isKeptOut = checkedLines
    .named(ops, "liveness")
    .some(
      ({ time, value: { others, tookMs } }) =>
        others !== null && time - tookMs * 1e6 <= toNs && time >= fromNs,
    );
  return isKeptOut ? "liveness" : undefined;
}
