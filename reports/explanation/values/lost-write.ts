import { describeState, formatTook, isRead } from "../../wording/describe.ts";
import {
  type AnomalyAnalysis,
  endOf,
  fromNode,
  type Lookup,
  momentOf,
  named,
  nodeOf,
  who,
} from "../anomaly-analysis.ts";
import { isDeposed, type Serving, servingOf, type Traces } from "../nodes/serving-role.ts";
import type { RunFacts } from "../run-facts.ts";
import { lostWritesIn } from "../totals.ts";
import { isRollback } from "./rollback.ts";
import { isSame, valueKnown } from "./versions.ts";

// Decides whether an anomaly is a lost write or only a stale read. The culprit is the operation that cannot be ordered, and the
// rival is the one that contradicts it. `storedAs` is the class by which results and baselines know the anomaly, if it differs.

/** After leading for this long, a leader is assumed to know the current state. */
const settledNs = 2e9;

/** Calls a finding a lost write if the later operations or the nodes' roles show that writes are gone. */
export function withLoss(
  finding: AnomalyAnalysis,
  facts: Pick<RunFacts, "lookup" | "traces" | "bands" | "nodes">,
  check?: Parameters<typeof lostWritesIn>[0][number],
): AnomalyAnalysis {
  const byRoles = lostAtElection(finding, facts.lookup, facts.traces);
  const [then, now] = servingsOf(finding, facts.traces);
  const hasTwoLeaders =
    [then, now].some((one) => one != null && isDeposed(one)) ||
    (then?.role === "leader" &&
      now?.role === "leader" &&
      then.node !== now.node &&
      then.term === now.term);
  const hasLosses = check !== undefined && lostWritesIn([check]) !== undefined;
  if (finding.mayLag && !hasLosses)
    return { ...finding, class: "stale-read", storedAs: "lagging-read" };
  if (hasTwoLeaders || !isRollback(byRoles, { ...facts, hasLosses })) return byRoles;
  const storedAs = finding.class === "split-brain" ? undefined : "rollback";
  return { ...finding, class: "lost-write", storedAs };
}

function servingsOf({ rival, culprit }: AnomalyAnalysis, traces: Traces): (Serving | null)[] {
  return [rival, culprit].map((one) =>
    one?.node == null ? null : servingOf(traces, one.node, one.call, endOf(one)),
  );
}

/**
 * Upgrades a stale read to a lost write if a settled leader of a later term lacks an acknowledged write, and no client saw the
 * write afterwards. Other findings are returned unchanged.
 */
function lostAtElection(finding: AnomalyAnalysis, lookup: Lookup, traces: Traces): AnomalyAnalysis {
  const { class: kind, culprit, rival } = finding;
  if (kind !== "stale-read" || culprit === null || rival === null) return finding;
  if (!isRead(culprit) || isRead(rival) || rival.outcome !== "ok") return finding;
  const [then, now] = servingsOf(finding, traces);
  if (then == null || now == null || !isSettled(now, culprit.call) || now.term <= then.term) {
    return finding;
  }
  const value = valueKnown(rival);
  const isSeen = lookup
    .onKey(culprit.key ?? "")
    .some((read) => isRead(read) && read.call > culprit.call && isSame(valueKnown(read), value));
  if (value === undefined || isSeen) return finding;
  const later = formatTook(endOf(culprit) - endOf(rival));
  return {
    ...finding,
    class: "lost-write",
    text:
      `${named(rival)}, acknowledged by ${nodeOf(rival)} at ${momentOf(rival, culprit)}, was lost; ` +
      `${later} later ${who(culprit)} read ${describeState(culprit.output)}${fromNode(culprit)}, the leader of term ${now.term}, at ${momentOf(culprit, rival)}`,
  };
}

function isSettled({ role, since, successor, committedAt }: Serving, at: number): boolean {
  const isLeader = role === "leader" && successor === null;
  return isLeader && at - since >= settledNs && committedAt !== null && committedAt <= at;
}
