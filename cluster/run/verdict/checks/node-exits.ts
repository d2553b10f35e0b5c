import type { Anomaly } from "porcupine-ts";
import type { FaultRecord } from "../../../../nemesis/verdict/fault-records.ts";
import { exitDetail } from "../../../../reports/explanation/anomaly-detail.ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import type { Edge } from "../../../interfaces/calls.ts";
import type { Exit, ProcessExit } from "../../../interfaces/exits.ts";
import type { NodeName } from "../../../interfaces/node-env.ts";
import { labelOf } from "../../../interfaces/topology.ts";
import type { PlanTerms } from "../run-terms.ts";

/** Raft relies on this: see figure 2, State. */
const goesOn = "a node recovers from its state on disk";

/** During startup there is not even a fault to recover from. */
const comesUp = "a node starts successfully";

/** False if the host killed the process, or if the system expects to be started again. */
export function isCrash({ isEnvironment, isStartedAgain }: ProcessExit): boolean {
  return !isEnvironment && !isStartedAgain;
}

/** Reports node crashes. A node that fails the same way on every start is reported once, at the first. */
export function exitsResult(
  exits: readonly (Exit & Partial<Pick<ProcessExit, "lastLines">>)[],
  { isUp }: { readonly isUp: boolean } = { isUp: true },
): CheckerResult {
  const first = new Map<string, Anomaly>();
  const lastLines: Record<NodeName, readonly string[]> = {};
  for (const { node, reason, atNs, isFatal, lastLines: lines } of exits) {
    const when = isUp ? "" : " during startup";
    const observed = `${node} crashed${when}: ${firstLine(reason)}`;
    if (first.has(observed)) continue;
    const expected = isFatal ? (isUp ? goesOn : comesUp) : "a node does not crash";
    const where = { time: atNs, nodes: [node] };
    const detail = exitDetail(firstLine(reason));
    first.set(observed, { kind: "gave-up", related: [], ...where, expected, observed, detail });
    if (lines !== undefined) lastLines[node] ??= lines;
  }
  const anomalies = [...first.values()];
  const summary = anomalies.map(({ observed }) => observed).join("; ");
  const stats = Object.keys(lastLines).length === 0 ? {} : { stats: { lastLines } };
  return { checker: "exits", verdict: "invalid", summary, anomalies, ...stats, tookMs: 0 };
}

/** How often nodes crashed and were restarted, for the run's statistics. */
export function startsAgain(exits: readonly ProcessExit[]): Readonly<Record<string, string>> {
  const counts = new Map<NodeName, number>();
  for (const { node, isStartedAgain } of exits) {
    if (isStartedAgain) counts.set(node, (counts.get(node) ?? 0) + 1);
  }
  if (counts.size === 0) return {};
  const parts = [...counts].map(([node, count]) => `${node} ${count} times`);
  return { "ended by themselves, started again": parts.join(", ") };
}

/** The exits in this time after which Kubernetes started the container again, such as those that a liveness probe caused. */
export function kubeletRestarts(
  {
    hasPods,
    load,
  }: Pick<PlanTerms, "hasPods"> & { readonly load: { readonly exits: readonly ProcessExit[] } },
  fromNs: number,
  toNs: number,
): ProcessExit[] {
  if (!hasPods) return [];
  return load.exits.filter(
    ({ isStartedAgain, atNs }) => isStartedAgain && fromNs <= atNs && atNs <= toNs,
  );
}

function firstLine(text: string): string {
  return text.split("\n", 1)[0] ?? "";
}

/** A service may notice a missing dependency only after that has returned. */
const graceNs = 10e9;
const togetherNs = 1e8;

/**
 * Whether the node lacked something at the exit or just before, under a fault that allows an outage: all nodes of another role or
 * service, or any node or link while it was starting. The node is then started again. `edges` are the calls of an application.
 */
export function lackedDependency(
  { node, atNs }: ProcessExit,
  records: readonly FaultRecord[],
  { topology, recoveryMs }: Pick<PlanTerms, "topology" | "recoveryMs">,
  edges: readonly Edge[] = [],
): boolean {
  const { roles = {}, application } = topology;
  // A service without a health check counts as ready while it still starts.
  const afterHealNs = Math.max(graceNs, application ? recoveryMs * 1e6 : 0);
  const own = labelOf(roles, node) ?? "";
  const mayNeed = (role: string, seen: readonly string[] = [own]): boolean => {
    if (application === undefined) return true;
    const from = seen.at(-1) ?? "";
    const called = edges.flatMap(({ caller, callee }) => (caller === from ? callee : []));
    return [...called, ...(application.dependsOn?.[from] ?? [])].some(
      (next) => next === role || (!seen.includes(next) && mayNeed(role, [...seen, next])),
    );
  };
  const start = records.findLast(
    ({ effect, healBeganAt }) => effect.down?.includes(node) && (healBeganAt ?? Infinity) <= atNs,
  );
  const startedNs = start?.healBeganAt ?? -Infinity;
  return records.some(({ effect, situation, injectedAt, healBeganAt, healedAt, healed }) => {
    const { excused, cut = [], degraded = [] } = effect;
    const down = [...(effect.down ?? []), ...(effect.paused ?? [])].filter((one) => one !== node);
    if (excused === undefined || (injectedAt ?? Infinity) > atNs || healed === false) return false;
    // The next fault may give the node another reason to exit.
    const isNext = (one: FaultRecord): boolean =>
      Number(one.injectedAt) > Number(healedAt) && Number(one.injectedAt) <= atNs;
    if (healed && (atNs > Number(healedAt) + afterHealNs || records.some(isNext))) return false;
    // Faults that are healed together, such as its own kill, do not count.
    const isStarting =
      situation === start?.situation &&
      Number(injectedAt) < startedNs + graceNs &&
      startedNs + togetherNs < (healBeganAt ?? Infinity);
    const isCutOff = [...cut, ...degraded].some(({ from, to }) => from === node || to === node);
    if (isStarting && (isCutOff || down.some((one) => mayNeed(labelOf(roles, one) ?? ""))))
      return true;
    return Object.entries(roles).some(
      ([role, nodes]) => role !== own && nodes.every((one) => down.includes(one)) && mayNeed(role),
    );
  });
}
