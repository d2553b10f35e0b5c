import { fieldsOf } from "../../base/json.ts";
import type { Op } from "../../history/history.ts";
import { majorityIn } from "./excuses.ts";
import type { LoadClock } from "./load-clock.ts";

/** Ops `from` (included) to `to` (excluded): the system owed service again. Times are those of the `LoadClock`. */
export type OwedStretch = {
  readonly from: number;
  to: number;
  readonly startNs: number;
  /** When that ended, or the history did. */
  endNs: number;
  /** The first op at which a fault was active. */
  healthyTo: number;
  /** Whether the system has roles, shards or `needs`. */
  readonly hasGroups: boolean;
};

export function findStretches(ops: readonly Op[]): OwedStretch[] {
  const stretches: OwedStretch[] = [];
  const active = new Set<unknown>();
  let hasQuorums = true;
  let hasGroups = false;
  let healedIndex = 0;
  /** The first lasts until the quorums are lost, and the second until the next fault. */
  let sinceQuorums: OwedStretch | undefined;
  let sinceFaults: OwedStretch | undefined;

  function begin({ index, time }: Op): OwedStretch | undefined {
    const healthyTo = active.size === 0 ? ops.length : index;
    const endNs = ops.at(-1)?.time ?? time;
    stretches.push({
      from: index,
      to: ops.length,
      startNs: time,
      endNs,
      healthyTo,
      hasGroups,
    });
    return stretches.at(-1);
  }
  function end(stretch: OwedStretch | undefined, { index, time }: Op): void {
    if (stretch?.to === ops.length) Object.assign(stretch, { to: index, endNs: time });
  }

  for (const op of ops) {
    if (op.process !== "nemesis") continue;
    const { id, groups, error, healed } = fieldsOf(op.value);
    if (majorityIn(op) === !hasQuorums) {
      hasQuorums = !hasQuorums;
      if (hasQuorums) sinceQuorums = begin(op);
      else end(sinceQuorums, op);
    } else if (op.f === "inject") {
      active.add(id);
      hasGroups ||= groups !== undefined;
      end(sinceFaults, op);
      if (sinceQuorums?.healthyTo === ops.length) sinceQuorums.healthyTo = op.index;
    } else if (op.f === "healed" && error === undefined) {
      active.delete(id);
      healedIndex = op.index;
    } else if (op.f === "judge" && healed === true && hasGroups && hasQuorums) {
      const isCovered = (stretches.at(-1)?.from ?? 0) > healedIndex;
      if (active.size === 0 && !isCovered) sinceFaults = begin(op);
    }
  }
  return stretches;
}

/**
 * Service may return unseen while the clock is stopped, and later faults may end it again. Returns the part of the stretch
 * that follows such faults: the stretch itself if there are none, and `undefined` if they outlast it.
 */
export function afterLaterFaults(
  ops: readonly Op[],
  stretch: OwedStretch,
  withinNs: number,
  clock: LoadClock,
): OwedStretch | undefined {
  const since = ops[stretch.from]?.time ?? 0;
  const active = new Set<unknown>();
  let rest = stretch;
  let seenNs = since;
  for (const { index, process, type, f, time, value } of ops.slice(stretch.from, stretch.to)) {
    const nowNs = clock.at(time);
    if (active.size === 0 && nowNs >= rest.startNs + withinNs) break;
    if (process !== "nemesis") {
      if (type !== "invoke") seenNs = time;
      continue;
    }
    const { id } = fieldsOf(value);
    if (f === "inject") {
      const unseenNs = time - seenNs - (nowNs - clock.at(seenNs));
      // A phase that ends at once also stops the clock, but it hides no recovery.
      if (active.size > 0 || time > since + withinNs || unseenNs >= withinNs / 10) active.add(id);
    } else if (f === "judge" && active.delete(id)) {
      // At the earlier `healed` line, a restarted node may not be ready yet.
      rest = { ...stretch, from: index, startNs: nowNs };
    }
  }
  return active.size === 0 ? rest : undefined;
}
