import {
  type Exchange,
  owedBetween,
  quorumLossesIn,
  Stalls,
  type Stretch,
} from "porcupine-ts/internal";
import { failoverLimitMs } from "../../../../nemesis/plan/sequence.ts";
import { hitsAll, hitsLeader, type Strike } from "../../../../nemesis/verdict/excusing-faults.ts";
import { Leadership } from "../../../../nemesis/verdict/leadership.ts";
import { lastingOf } from "../../../../nemesis/verdict/survivable.ts";
import { checkOption } from "../../../../workloads/src/check-option.ts";
import { runLines } from "../../../../workloads/src/clients/run-lines.ts";
import { followsRole, groupsOf } from "../../../../workloads/src/groups-and-phases.ts";
import { nodesBehind } from "../../../interfaces/topology.ts";
import { owesService } from "../checks/availability.ts";
import { kubeletRestarts } from "../checks/node-exits.ts";
import type { RunEvidence } from "../run-evidence.ts";
import type { RunTerms } from "../run-terms.ts";

// Decides when service is owed, which means that the system must serve requests. An excuse is a period in which it need not. A
// strike is a fault with what it met: its targets, the leaders at that time, and the effects of the faults that overlap it.

export type Excusable = RunTerms & Pick<RunEvidence, "workload" | "load">;

/** A fault that waits for a failover lasts a little longer than its limit, because injecting and healing take time. */
const slackMs = 5000;

/** The times at which no fault is active and service is owed. */
export function calmIn(run: Excusable): Stretch[] {
  const faults = faultsIn(run).map(({ fromNs, ended }) => ({ fromNs, toNs: ended }));
  return owedBetween([...excusesIn(run), ...faults]);
}

/** The requests whose failure nothing would excuse: they began and ended in one calm time, and the machine did not stall. */
export function whileCalm(exchanges: readonly Exchange[], run: Excusable): Exchange[] {
  const [calm, stalls] = [calmIn(run), new Stalls(run.load.ops)];
  return exchanges.filter(({ call: { time }, end }) => {
    const endNs = end?.time ?? time;
    const isStalled = stalls.touch({ fromNs: time, toNs: endNs });
    return !isStalled && calm.some(({ fromNs, toNs }) => fromNs <= time && endNs <= toNs);
  });
}

/** The times at which an outage does not count towards the `recovery` limit. */
export function excusesIn(run: Excusable): Stretch[] {
  const { ops, records } = run.load;
  const timeOf = (f: "warm-up" | "round") => runLines.named(ops, f)[0]?.time;
  return [
    ...quorumLossesIn(ops),
    ...(owesService(run, records)
      ? excusesOfFaults(run)
      : faultsIn(run).map(({ fromNs }) => ({ fromNs, toNs: Infinity }))),
    { fromNs: 0, toNs: timeOf("warm-up") ?? 0 },
    // The reads that compare replicas go to every node, also to a standby that no client would use.
    { fromNs: timeOf("round") ?? Infinity, toNs: Infinity },
  ];
}

/** A fault that cuts a group of clients off excuses an outage while it lasts. One on a leader does until the failover is due. */
function excusesOfFaults(run: Excusable): Stretch[] {
  const { workload, topology, load } = run;
  const limitMs = checkOption(workload, "recovery", "withinMs");
  const failoverMs = Math.max(run.failoverMs ?? 0, failoverLimitMs(workload.nemesis) ?? 0);
  const leadership = new Leadership(load.nodes.length, topology);
  const leadersAt = new Map<number, Strike["leaders"]>();
  for (const op of load.ops) {
    if (op.f === "inject") leadersAt.set(op.time, leadership.leadersAt(op.time));
    leadership.push(op);
  }
  const faults = faultsIn(run);
  // The time for a failover starts after the pod's grace period.
  const injected = run.hasPods ? runLines.named(load.ops, "injected") : [];
  return faults.flatMap(
    ({ id, fromNs, toNs, ended, targets, healBeganAt, groups = topology.groups }) => {
      const effects = faults.flatMap((one) =>
        one.fromNs < toNs && one.toNs > fromNs ? one.effect : [],
      );
      const strike = { groups, targets, effects, leaders: leadersAt.get(fromNs) ?? [] };
      if (ended === Infinity || homesOf(run).some((nodes) => hitsAll(strike, nodes)))
        return { fromNs, toNs };
      // A failed probe may take away more nodes than the fault did.
      const restarts = kubeletRestarts(run, fromNs, ended)
        .filter(({ node, cause }) => cause === "failed-probe" && !targets.includes(node))
        .map(({ atNs }) => ({ fromNs: atNs, toNs: ended }));
      if (!hitsLeader(strike)) return restarts;
      const sinceNs = injected.find(({ value }) => value.id === id)?.time ?? fromNs;
      const isInTime = (healBeganAt ?? Infinity) - sinceNs <= (failoverMs + slackMs) * 1e6;
      const dueNs = sinceNs + Math.max(0, failoverMs - limitMs) * 1e6;
      return [{ fromNs, toNs: isInTime ? ended : dueNs }, ...restarts];
    },
  );
}

function faultsIn({ load }: Excusable) {
  // At the end of the heal, a restarted node may not be ready yet.
  const judged = runLines.named(load.ops, "judge").filter(({ value }) => value.healed !== false);
  return load.records.flatMap(({ injectedAt: fromNs, ...record }) => {
    const ended = judged.find(({ value }) => value.id === record.id)?.time ?? Infinity;
    const toNs = lastingOf(record.effect) === null ? ended : Infinity;
    return fromNs === null ? [] : { ...record, fromNs, toNs, ended };
  });
}

/** For each group of clients, the nodes that it may use. A group that follows a role has none that it can rely on. */
function homesOf({ workload, topology, load }: Excusable): (readonly string[])[] {
  const { entry = load.nodes } = topology;
  let thread = 0;
  const homes = groupsOf(workload).map((group) => {
    const own = Array.from({ length: group.clients }, () => entry[thread++ % entry.length] ?? "");
    if (group.node !== undefined) return followsRole(group) ? [] : [group.node];
    return group.route === "pinned" ? [...new Set(own)] : entry;
  });
  return topology.services ? [...homes, ...homes.map((one) => nodesBehind(one, topology))] : homes;
}
