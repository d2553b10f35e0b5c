import { isReadOnly, type Outage, Outages, quorumLossesIn, stallsIn } from "porcupine-ts";
import type { LongestOutage } from "../../../../reports/result.ts";
import { checkOption } from "../../../../workloads/check-option.ts";
import type { Load } from "../../run-request.ts";
import type { RunEvidence } from "../run-evidence.ts";

const shownNsMin = 1e8;

const lengthOf = ({ fromNs, toNs }: Outage): number => toNs - fromNs;

/** The longest outage of writes and of reads, in each shard and in the whole system, longest first. They decide no verdict. */
export function longestOutages({
  workload,
  load,
}: Pick<RunEvidence, "workload" | "load">): LongestOutage[] {
  const hasLimit = workload.check.some(({ checker }) => checker === "recovery");
  const limitMs = hasLimit ? checkOption(workload, "recovery", "withinMs", 10_000) : Infinity;
  const all = new Outages(isReadOnly).read(load.ops).filter((one) => lengthOf(one) >= shownNsMin);
  const excused = [...quorumLossesIn(load.ops), ...stallsIn(load.ops)];
  const longest = new Map<string, LongestOutage>();
  for (const outage of all.sort((a, b) => lengthOf(b) - lengthOf(a))) {
    const { of, shard, fromNs, toNs } = outage;
    const lane = JSON.stringify([of, shard]);
    if (longest.has(lane)) continue;
    const fault = faultAt(outage, load);
    const owedMs = Math.round(longestOwedNs(outage, excused) / 1e6);
    longest.set(lane, {
      of,
      ...(shard !== undefined && { shard }),
      fromNs,
      toNs,
      ...(fault !== undefined && { fault }),
      ...(outage.next === undefined && { unended: true }),
      ...(owedMs > limitMs && { overLimit: { owedMs, limitMs } }),
    });
  }
  return [...longest.values()];
}

/** The fault that overlaps the outage and began closest to its start. A request may be sent just before the fault that stops it. */
function faultAt({ fromNs, toNs }: Outage, { records }: Load): string | undefined {
  const during = records.flatMap(({ id, injectedAt, healedAt }) =>
    injectedAt !== null && injectedAt <= toNs && (healedAt ?? Infinity) >= fromNs
      ? { id, distanceNs: Math.abs(injectedAt - fromNs) }
      : [],
  );
  return during.sort((a, b) => a.distanceNs - b.distanceNs)[0]?.id;
}

/** The longest part of the outage that no excuse interrupts. */
function longestOwedNs({ fromNs, toNs }: Outage, excused: ReturnType<typeof stallsIn>): number {
  const starts = [fromNs, ...excused.map((one) => Math.max(fromNs, one.toNs))];
  const endAfter = (startNs: number): number =>
    Math.min(toNs, ...excused.filter((one) => one.toNs > startNs).map((one) => one.fromNs));
  return Math.max(...starts.map((startNs) => endAfter(startNs) - startNs));
}
