import { electorateName } from "porcupine-ts";
import { schedulesOf } from "../../../nemesis/plan/fault-kinds.ts";
import { leaderUseOf } from "../../../nemesis/plan/leader-use.ts";
import type { FaultSpec } from "../../../nemesis/plan/nemesis-spec.ts";
import { isSubset } from "../../../nemesis/targets/subsets.ts";
import type { Leadership } from "../../../nemesis/verdict/leadership.ts";
import type { Seat } from "../../../nemesis/verdict/seat.ts";
import type { Exercised } from "../../../reports/result.ts";
import { firstFew } from "../../../reports/wording/describe.ts";
import { declareShards } from "../../../reports/wording/exercised.ts";
import type { Workload } from "../../../workloads/workload.ts";

/** What a result says about a cluster with several leaders, besides its failovers. */
export function seatsIn(
  leadership: Leadership,
  workload: Workload,
): Pick<Exercised, "claimants" | "shardsLeftOut" | "shardsUnknown"> {
  const { claimants, goneShards: gone } = leadership;
  const targets = leadership.targets().map(({ name }) => name);
  const left = leadership
    .seats()
    .filter(({ name, wasForced }) => !targets.includes(name) && !wasForced);
  const [idle = [], overLimit = []] = [false, true].map((serves) =>
    left.flatMap(({ shard, isServing }) => (isServing === serves ? (shard ?? []) : [])).sort(),
  );
  const hasShards = leadership.seats().some(({ shard }) => shard !== undefined);
  const hasLeftOut =
    idle.length + gone.length + overLimit.length > 0 && entriesOnEachLeader(workload).length > 0;
  return {
    ...(claimants.length > 0 && { claimants }),
    ...(hasShards && !leadership.knowsShards && { shardsUnknown: true }),
    ...(hasLeftOut && { shardsLeftOut: { idle, gone, overLimit } }),
  };
}

/** Why a run that should have failed over each of several leaders is vacuous. `advice` applies to any missing failover. */
export function missedSeats(leadership: Leadership, workload: Workload, advice: string): string[] {
  const isOnEach = entriesOnEachLeader(workload).some(({ until }) => until === "failover");
  const { claimants, unreportedShards } = leadership;
  if (isOnEach && leadership.knowsLeader && unreportedShards.length > 0) {
    return [
      `responses name shards that no node claims to lead (${firstFew(unreportedShards)}), so their failovers are unknown. Report the same names in the \`shards\` of \`leader\` or \`status\``,
    ];
  }
  const due = [...(isOnEach ? leadership.targets() : []), ...namedSeats(leadership, workload)];
  const missed = due.filter(({ canFailOver, wasForced }) => canFailOver && !wasForced);
  if (missed.length > 0) {
    const names = missed.map(({ name, nodes }) => name || `the group of ${firstFew(nodes)}`);
    const sentences = [
      `no failover happened in ${firstFew([...new Set(names)].sort())}: no other node took over and served writes during a fault on the leader`,
      claimants.length > 0 ? `The nodes ${declareShards(claimants)}` : [],
      isOnEach && missed.some(({ isServing }) => !isServing)
        ? "To leave out idle shards, name the `shard` in each response"
        : [],
      workload.endsWithSchedule === true
        ? []
        : "Each leader needs its own fault, so the `duration` may be too short",
      advice,
    ];
    return [sentences.flat().join(". ")];
  }
  const { overLimit = [] } = seatsIn(leadership, workload).shardsLeftOut ?? {};
  if (!isOnEach || leadership.knowsShards || overLimit.length === 0) return [];
  return [
    `the writes may all have gone to shards without a failover (${firstFew(overLimit)}). Name the \`shard\` in each response, or raise \`shards.failovers\``,
  ];
}

/** The seats that an entry with `until: failover` selects, such as `{ shard: a, pick: leader }`. */
function namedSeats(leadership: Leadership, { nemesis }: Workload): Seat[] {
  const names = schedulesOf(nemesis)
    .flatMap(({ faults }) => faults)
    // A list is a choice, which may never fall on this seat.
    .flatMap(({ until, parameters: { nodes } }) =>
      until === "failover" && isSubset(nodes) && nodes.pick === "leader" ? [nodes] : [],
    )
    .map(({ shard, role }) =>
      shard === undefined ? role : electorateName({ shard: String(shard) }),
    );
  return leadership.seats().filter(({ name }) => names.includes(name));
}

function entriesOnEachLeader({ nemesis }: Workload): FaultSpec[] {
  return schedulesOf(nemesis)
    .flatMap(({ sequential, faults }) => (sequential === true ? faults : []))
    .filter((entry) => leaderUseOf(entry) === "target");
}
