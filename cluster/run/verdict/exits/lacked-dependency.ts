import { traitsOf } from "../../../../nemesis/known-faults.ts";
import type { FaultRecord } from "../../../../nemesis/verdict/fault-records.ts";
import type { Edge } from "../../../interfaces/calls.ts";
import { type Exit, hitBug, type NodeStart, type ProcessExit } from "../../../interfaces/exits.ts";
import { labelOf } from "../../../interfaces/topology.ts";
import type { PlanTerms } from "../run-terms.ts";

// Tells a crash from an exit that a fault provoked, as when a service gives up because its database is down. After `yes` or
// `maybe`, the node is started again instead of blamed. `effect.excused` marks a fault with `outage: allowed`.

export type FaultSoFar = Pick<
  FaultRecord,
  "fault" | "effect" | "injectedAt" | "healedAt" | "healed"
>;

/** What a run knows at the time of an exit. */
export type RunSoFar = Pick<PlanTerms, "topology" | "recoveryMs"> & {
  readonly records: readonly FaultSoFar[];
  /** The calls between the services of an application. */
  readonly edges?: readonly Edge[] | undefined;
  readonly starts?: readonly NodeStart[];
};

/** A service may notice a missing dependency only after that has returned. */
const graceNs = 10e9;
const programmingError =
  /^panic|Assertion|NullPointer|(Type|Reference|Range|Index|Key|Attribute)Error/;
const networkError =
  /dns|look ?up|resolv|resolution|addrinfo|ENOTFOUND|EAI_|gaierror|host|not known|connect|unreachable|unavailable|timed? ?out/i;
/** A single word such as "peer" may only be the name of a file or a table, so these say what failed. */
const peerError =
  /connection (refused|reset|timed out)|(cannot|could not|failed to|unable to) (connect|reach|resolve)\b|\bno (quorum|leader|route to host|such host)|unreachable|name resolution|ECONN|ENOTFOUND|EAI_AGAIN/i;

/**
 * Whether the node lacked something at the exit or just before, under a fault that allows an outage: all nodes of another role or
 * service, DNS, or any node or link while it was starting.
 *
 * Where faults overlap, most restarts meet one. So for a store's node that does not say what it lacks, the answer is only `maybe`.
 */
export function lackedDependency(
  exit: Exit,
  { records, topology, recoveryMs, edges = [], starts = [] }: RunSoFar,
): "yes" | "maybe" | "no" {
  const { node, atNs } = exit;
  const { roles = {}, application } = topology;
  // A service without a health check counts as ready while it still starts.
  const afterHealNs = Math.max(graceNs, application ? recoveryMs * 1e6 : 0);
  const isBug = !application && isOwnBug(exit);
  const own = labelOf(roles, node) ?? "";
  const mayNeed = (role: string, seen: readonly string[] = [own]): boolean => {
    if (application === undefined) return true;
    const from = seen.at(-1) ?? "";
    const called = edges.flatMap(({ caller, callee }) => (caller === from ? callee : []));
    return [...called, ...(application.dependsOn?.[from] ?? [])].some(
      (next) => next === role || (!seen.includes(next) && mayNeed(role, [...seen, next])),
    );
  };
  const startedNs =
    starts.findLast((one) => one.node === node && one.atNs <= atNs)?.atNs ?? -Infinity;
  const restart = records.findLast(({ effect }) => effect.down?.includes(node));
  const wasReady = restart?.healed === true && Number(restart.healedAt) >= startedNs;
  const recent = records.filter(({ effect, injectedAt, healedAt, healed }) => {
    if (effect.excused === undefined || (injectedAt ?? Infinity) > atNs || healed === false)
      return false;
    // The next fault may expose a bug. In an application, any exit may be one.
    const isNext = (one: FaultSoFar): boolean =>
      Number(one.injectedAt) > Number(healedAt) && Number(one.injectedAt) <= atNs;
    const isSuspect = (isBug || application) && records.some(isNext);
    return !(healed && (atNs > Number(healedAt) + afterHealNs || isSuspect));
  });
  const downBy = ({ effect }: FaultSoFar): string[] =>
    [...(effect.down ?? []), ...(effect.paused ?? [])].filter((one) => one !== node);
  const tookDependency = (record: FaultSoFar): boolean =>
    traitsOf(record.fault).failsLookups && record.effect.impaired?.includes(node)
      ? mayLackLookups(exit)
      : Object.entries(roles).some(
          ([role, nodes]) =>
            role !== own && nodes.every((one) => downBy(record).includes(one)) && mayNeed(role),
        );
  // Its own kill does not count. Any other fault does, if it overlaps the first seconds after the start.
  const hinderedStart = (record: FaultSoFar): boolean => {
    const { effect, injectedAt, healedAt, healed } = record;
    const { down = [], cut = [], degraded = [] } = effect;
    const overlaps =
      Number(injectedAt) < startedNs + graceNs && (!healed || startedNs < Number(healedAt));
    const isCutOff = [...cut, ...degraded].some(({ from, to }) => from === node || to === node);
    const lacksNode = downBy(record).some((one) => mayNeed(labelOf(roles, one) ?? ""));
    return overlaps && !down.includes(node) && (isCutOff || lacksNode);
  };
  if (recent.some(tookDependency)) return "yes";
  if (isBug || !recent.some(hinderedStart)) return "no";
  if (application || peerError.test(lastErrorOf(exit))) return "yes";
  // The very last line often says only that the program gives up.
  const isHinted = !exit.report && peerError.test(errorLines(exit).at(-2) ?? "");
  return wasReady && !isHinted ? "no" : "maybe";
}

/** A program may give up with any message. But a panic or a failed assertion must mention the network. */
function mayLackLookups(exit: Exit): boolean {
  const isPlain = !exit.isPanic && !programmingError.test(exit.message ?? "");
  return isPlain || [exit.message ?? "", ...errorLines(exit)].some((one) => networkError.test(one));
}

/** A store is built to start without its peers, so only a panic about the network can be on purpose. */
function isOwnBug(exit: Exit): boolean {
  if (exit.report?.kind !== "panic")
    return hitBug(exit) || programmingError.test(exit.message ?? "");
  return !networkError.test(lastErrorOf(exit));
}

/** A wrapped error has its cause in other lines, but the names in a stack trace say nothing. */
function errorLines({ lastLines = [] }: Partial<ProcessExit>): string[] {
  return lastLines.filter((line) =>
    /error|warn|fatal|no such host|exception|cause|panic|Err\b/i.test(line),
  );
}

/** Under a partition, every node logs errors about its peers. Only the last error says why it exited. */
function lastErrorOf(exit: Exit): string {
  // The names of files and functions say nothing.
  const reported = exit.report?.signature.replace(/panicked at \S+| in \S+$/g, "");
  const { lastLines = [] }: Partial<ProcessExit> = exit;
  const logged = errorLines({ lastLines: lastLines.slice(-3) }).at(-1) ?? "";
  return reported ?? exit.message ?? (/warn/i.test(logged) ? "" : logged);
}
