import { fieldsOf } from "../base/json.ts";
import { isReadOnly } from "../checkers.ts";
import { withSkipped } from "../contracts/accounting.ts";
import type { CheckOptions, CheckResult } from "../contracts/checker.ts";
import type { Op } from "./history.ts";

const hidden = "read-of-other-group";

/** The client groups to whose reads a check is limited. The `groups` of a partitioned log is another option, and no list. */
export function groupsOfCheck({ groups }: CheckOptions): readonly string[] | undefined {
  return Array.isArray(groups) ? groups : undefined;
}

/**
 * Returns a function that takes a history's lines in order, and hides what clients outside `groups` only observed. Their reads
 * stay in place as non-client lines. Their rejected writes become plain failures, because a rejection is a read too.
 */
export function hideOtherGroups(groups: readonly string[] | undefined): (op: Op) => Op {
  if (groups === undefined) return (op) => op;
  const members = new Set<unknown>();
  const reading = new Set<Op["process"]>();
  return (op) => {
    if (op.process === "nemesis" && op.f === "group") {
      const { name, process } = fieldsOf(op.value);
      if (groups.includes(String(name))) members.add(process);
    }
    if (op.process === "nemesis" || members.has(op.process)) return op;
    const isRead =
      op.type === "invoke" ? isReadOnly(op) && reading.add(op.process) : reading.delete(op.process);
    if (isRead) return { ...op, process: "nemesis", f: hidden };
    const { rejected: _, ...plain } = op;
    return op.type === "fail" ? { ...plain, error: "failed in another group" } : op;
  };
}

/** Runs a check without the reads of the groups that its options leave out, and counts them as skipped. */
export function checkForGroups(
  ops: readonly Op[],
  options: CheckOptions,
  check: (ops: readonly Op[]) => CheckResult,
): CheckResult {
  const groups = groupsOfCheck(options);
  if (groups === undefined) return check(ops);
  const own = ops.map(hideOtherGroups(groups));
  const count = own.filter(({ type, f }) => type === "invoke" && f === hidden).length;
  const result = withSkipped(check(own), "in-other-groups", count);
  return { ...result, stats: { ...result.stats, groups } };
}
