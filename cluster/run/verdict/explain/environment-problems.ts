import { traitsOf } from "../../../../nemesis/known-faults.ts";
import type { FaultRecord } from "../../../../nemesis/verdict/fault-records.ts";
import { isOfRestarts } from "../../../../reports/explanation/nodes/node-checks.ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { formatMoment } from "../../../../reports/wording/describe.ts";
import type { Load } from "../../run-request.ts";
import { commandErrors } from "../checks/check-commands.ts";
import { damagedNodes, silentIn } from "../checks/failed-restarts.ts";

/** What went wrong in a run through no fault of the system, one sentence each. */
export function environmentProblems(
  load: Load,
  checks: readonly CheckerResult[],
  hasEpisodes: boolean,
): string[] {
  // A system may refuse a membership change of a search. The claims report that.
  const records = load.records.filter(({ effect }) => !(hasEpisodes && effect.joined));
  return [
    ...endedByMachine(load),
    ...outlivedHeal({ ...load, records }, checks),
    ...failedOrders(load),
    ...commandErrors(checks, "environment"),
    ...expiredCertificates(load),
  ];
}

/** It is unknown whether a node that the host killed would have kept running. */
function endedByMachine({ exits }: Load): string[] {
  const lost = exits.filter(({ cause }) => cause === "lost-runtime");
  const ended = exits.filter((exit) => exit.blame === "host" && !lost.includes(exit));
  return [
    ...ended.map(({ node, reason }) => `${node} was killed by the host, not by a fault: ${reason}`),
    // The reason is the same for all nodes, so report it once.
    ...lost.slice(0, 1).map(({ node, reason }) => `${node}: ${reason}`),
  ];
}

/**
 * The faults that were still in effect after their heal. A node that crashed, failed to restart or has damaged files is silent
 * for its own reasons, so its fault does not count.
 */
function outlivedHeal({ records, exits }: Load, checks: readonly CheckerResult[]): string[] {
  const notRestarted = checks.find(isOfRestarts)?.stats?.["nodes"];
  const ended = new Set([...exits.map(({ node }) => node), ...[notRestarted].flat()]);
  const isExplained = ({ targets, healedAt }: FaultRecord): boolean =>
    targets.some((node) => ended.has(node) || damagedNodes(records, healedAt ?? -1).has(node));
  // A broken system may have hung before the fault. Without a violation, a hung node must still fail the run.
  const isBroken = checks.some(({ verdict }) => verdict === "invalid");
  const hungBefore = ({ looks }: FaultRecord): boolean => {
    const [before, after] = [silentIn(looks.before), silentIn(looks.after)];
    return isBroken && after.length > 0 && after.every((node) => before.includes(node));
  };
  return records
    .filter((record) => record.healed === false && !isExplained(record) && !hungBefore(record))
    .map((record) => `${record.id} was still in effect after it was healed: ${record.evidence}`);
}

/** A failed admin command, such as a promotion, is a setup mistake, which a longer run would not fix. */
function failedOrders({ records }: Load): string[] {
  return records
    .filter(({ fault, failure }) => traitsOf(fault).failsBySetup && typeof failure === "string")
    .map(({ id, failure }) => `${id} could not be injected: ${failure}`);
}

/** After a certificate expires, no request can succeed, whatever the store does. */
function expiredCertificates({ ops }: Load): string[] {
  const first = ops.find(({ error }) => error?.includes("certificate has expired"));
  if (first === undefined) return [];
  return [
    `a certificate had expired by ${formatMoment(first.time)}. Give the nodes new certificates.`,
  ];
}
