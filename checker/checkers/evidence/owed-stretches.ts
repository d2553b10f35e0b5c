import type { Op } from "../../history/history.ts";
import { checkedLines } from "../../history/nemesis-lines.ts";
import { askedNs, type Period, type Stretch } from "../../history/outages.ts";
import { majorityIn } from "./excuses.ts";

// Finds the times in which a system owes service, so that an outage counts against it. An excuse is a time in which it does not,
// such as the loss of a majority. The nemesis lines `inject`, `healed` and `judge` mark the start of a fault, its removal, and
// the final report on whether it was effective and has healed.

/** The times that no excuse covers. */
export function owedBetween(excused: readonly Stretch[]): Stretch[] {
  return [...new Set([0, ...excused.map(({ toNs }) => toNs)])].flatMap((fromNs) => {
    const toNs = Math.min(...excused.flatMap((one) => (one.toNs > fromNs ? one.fromNs : [])));
    return toNs > fromNs ? { fromNs, toNs } : [];
  });
}

/** The longest time for which the outage was owed without a break. A request that was sent earlier may have been lost. */
export function owedNs(outage: Period, owed: readonly Stretch[]): number {
  const endNs = outage.waits.reduce((ns, wait) => Math.max(ns, wait.endNs), 0);
  return owed.reduce((longestNs, { fromNs, toNs: owedToNs }) => {
    const toNs = Math.min(endNs, owedToNs);
    const first = outage.waits.find(({ request }) => request.time >= fromNs);
    return Math.max(longestNs, askedNs(outage, { fromNs: first?.request.time ?? toNs, toNs }));
  }, 0);
}

/** From the line `start` until `toNs`, the system owed service again. */
export type Recovery = {
  readonly start: Op;
  toNs: number;
  /** The lines from which no fault was active, up to the next injection. */
  readonly calms: Op[];
  /** Whether the system has roles, shards or `needs`. */
  readonly hasGroups: boolean;
};

/** A recovery starts when the quorums return. With groups, one also starts when the last fault ends, and lasts until the next. */
export function recoveriesIn(ops: readonly Op[]): Recovery[] {
  const recoveries: Recovery[] = [];
  const [unhealed, unready] = [new Set<unknown>(), new Set<unknown>()];
  let [hasQuorums, hasGroups, healedIndex] = [true, false, 0];
  let sinceQuorums: Recovery | undefined;
  let sinceFaults: Recovery | undefined;

  function begin(start: Op): Recovery | undefined {
    const calms = unhealed.size === 0 ? [start] : [];
    recoveries.push({ start, toNs: ops.at(-1)?.time ?? 0, calms, hasGroups });
    return recoveries.at(-1);
  }
  function end(recovery: Recovery | undefined, { time }: Op): undefined {
    if (recovery !== undefined) recovery.toNs = time;
  }

  for (const op of ops) {
    const line = checkedLines.read(op);
    if (majorityIn(op) === !hasQuorums) {
      hasQuorums = !hasQuorums;
      sinceQuorums = hasQuorums ? begin(op) : end(sinceQuorums, op);
    } else if (line?.f === "inject") {
      for (const active of [unhealed, unready]) active.add(line.value.id);
      hasGroups ||= line.value.groups !== undefined;
      sinceFaults = end(sinceFaults, op);
    } else if (line?.f === "healed" && line.value.error === undefined) {
      unhealed.delete(line.value.id);
      healedIndex = op.index;
    } else if (line?.f === "judge" && unready.delete(line.value.id) && line.value.healed) {
      // At the earlier `healed` line, a restarted node may not be ready yet.
      if (unhealed.size + unready.size > 0 || !hasQuorums) continue;
      sinceQuorums?.calms.push(op);
      if (hasGroups && (recoveries.at(-1)?.start.index ?? 0) < healedIndex) sinceFaults = begin(op);
    }
  }
  return recoveries;
}
