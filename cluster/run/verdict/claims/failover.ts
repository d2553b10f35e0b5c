import { electorateName } from "porcupine-ts/internal";
import { schedulesOf } from "../../../../nemesis/plan/fault-kinds.ts";
import { failoverLimitMs } from "../../../../nemesis/plan/sequence.ts";
import { isSubset } from "../../../../nemesis/targets/subsets.ts";
import type { FaultRecord } from "../../../../nemesis/verdict/fault-records.ts";
import { Leadership } from "../../../../nemesis/verdict/leadership.ts";
import { hasQuorums } from "../../../../nemesis/verdict/quorums.ts";
import { type Failover, isForcedBy, type Seat } from "../../../../nemesis/verdict/seat.ts";
import { firstFew, plural } from "../../../../reports/wording/describe.ts";
import { describeFailovers, tooShortNote } from "../../../../reports/wording/exercised.ts";
import type { Workload } from "../../../../workloads/src/workload.ts";
import { formatDuration } from "../../../../workloads/src/yaml/units.ts";
import type { Load } from "../../run-request.ts";
import { declareShards, entriesOnEachLeader, tooShortForFailover } from "../evidence/exercised.ts";
import {
  type ClaimRun,
  type Entry,
  type Evidence,
  type Family,
  type Gap,
  requiredIf,
} from "./family.ts";

// A seat is the position of one leader: that of a shard, of a role, or of the whole cluster. A claim holds if it has a witness,
// here a failover, and no gap. A gap says what the run had to show and did not, and makes the verdict `vacuous`.

/** That another node took over from a leader: one claim for the system, and one for each shard or role with its own leader. */
export const failoverClaims: Family = {
  list({ workload, topology, leadership, hasFailover, mayExceedLimits, hasPods }) {
    if (workload.nodes === 1 || topology.application || leadership.source === "several") return [];
    if (failoverLimitMs(workload.nemesis) === null) {
      if (hasFailover === false)
        return [{ ...whole, need: "excluded", source: "`failover: false`" }];
      return hasPods ? [whole] : [];
    }
    const isPossible = leadership.isDivided
      ? leadership.targets().some(({ canFailOver }) => canFailOver)
      : leadership.knowsLeader && workload.nodes - (topology.spares?.length ?? 0) > 1;
    const isArranged =
      isAwaited(workload) && isPossible && !mayExceedLimits && !workload.nemesis.swarm;
    return [{ ...whole, need: requiredIf(isArranged) }, ...leadership.seats().map(seatEntry)];
  },
  // A schedule that waits for no failover may still cause some.
  discover({ leadership, workload, exercised }) {
    const isAsked = failoverLimitMs(workload.nemesis) !== null;
    const seats = leadership.seats().filter(({ wasForced }) => isAsked || wasForced);
    const isHidden = leadership.source === "several";
    const own: Entry = isHidden
      ? { ...whole, need: "excluded", source: "several nodes accept writes" }
      : whole;
    const isListed = exercised.failovers.length > 0 || (isAsked && workload.nodes > 1);
    return [...(isListed ? [own] : []), ...seats.map(seatEntry)];
  },
};

const whole: Entry = {
  id: "failover",
  text: "failover",
  need: "optional",
  source: "`until: failover`",
  settle: ofSystem,
};

function isAwaited(workload: Workload): boolean {
  return failoverLimitMs(workload.nemesis) !== null && tooShortForFailover(workload) === null;
}

/** The faults that lasted for the whole limit. */
function heldFaults({ workload, load }: ClaimRun): FaultRecord[] {
  const limitMs = failoverLimitMs(workload.nemesis) ?? Number.POSITIVE_INFINITY;
  return load.records.filter(
    (record) =>
      record.effective === true && !record.effect.excused && heldNs(record) >= limitMs * 1e6,
  );
}

/** Whether a wait for a failover ran out, and each of these successors served writes only once its predecessor was back. */
function areAllLate(failovers: readonly Failover[], run: ClaimRun): boolean {
  const isTimely = (failover: Failover): boolean =>
    run.load.records.some(
      (record) =>
        (record.injectedAt ?? Infinity) <= failover.at &&
        failover.at <= (record.healBeganAt ?? Infinity) &&
        isForcedBy(failover, record),
    );
  const ranOut = heldFaults(run).length > 0 || tooShortForFailover(run.workload) !== null;
  return failovers.length > 0 && ranOut && !failovers.some(isTimely);
}

function hasFailedOver({ wasForced, failovers }: Seat, run: ClaimRun): boolean {
  return wasForced && !areAllLate(failovers, run);
}

function ofSystem(run: ClaimRun): Evidence {
  const { workload, exercised, leadership, load } = run;
  const { failovers, failoverNeedsMs } = exercised;
  const held = heldFaults(run);
  // Without a known leader, only the writes during a long fault show that the other nodes took over.
  const survived = leadership.knowsLeader ? [] : held.filter((record) => wasWritten(load, record));
  const isOwed = isAwaited(workload) && load.nodes.length - (run.topology.spares?.length ?? 0) > 1;
  const unshown = isOwed ? unshownSeats(run) : null;
  const missed = missedSeats(run);
  const problem = isOwed ? missedFailover(held, survived, run) : null;
  const ofWhole = problem && `no failover happened: ${problem}. ${adviceOf(workload)}`;
  const text = unshown ?? (missed.length > 0 ? describeMissed(missed, run) : ofWhole);
  const idle = `no other node took over during a fault on the leader. ${workload.endsWithSchedule ? adviceOf(workload) : "Set a longer `duration`"}`;
  return {
    witnesses: (areAllLate(failovers, run) ? 0 : failovers.length) + survived.length,
    shown: leadership.knowsLeader
      ? describeFailovers(exercised, 2)
      : `writes succeeded during ${plural(survived.length, "long fault")}; the leader is not known`,
    lacking: failoverNeedsMs
      ? tooShortNote(failoverNeedsMs)
      : leadership.knowsLeader
        ? idle
        : describeFailovers(exercised),
    gaps: text === null ? [] : [noFailover(text)],
    excluded:
      run.hasPods && failoverLimitMs(workload.nemesis) === null
        ? "no fault keeps the leader away until another node must take over"
        : undefined,
  };
}

/** The faults decide which seats are due, because a shard can appear, disappear or fall idle. */
function seatEntry({ name, shard, nodes }: Seat): Entry {
  return {
    id: shard === undefined ? `failover/leader:${name}` : `failover/shard:${shard}`,
    text: `failover in ${name || `the group of ${firstFew(nodes)}`}`,
    need: "optional",
    source: "`shards.failovers`",
    settle: (run) => ofSeat(name, run),
  };
}

function ofSeat(name: string, run: ClaimRun): Evidence {
  const seat = run.leadership.seats().find((one) => one.name === name);
  const witnesses = seat && hasFailedOver(seat, run) ? seat.failovers.length : 0;
  const missed = missedSeats(run);
  const gaps = missed.some((one) => one.name === name)
    ? [noFailover(describeMissed(missed, run))]
    : [];
  return { witnesses, shown: plural(witnesses, "failover"), lacking: whyLeftOut(seat, run), gaps };
}

function whyLeftOut(seat: Seat | undefined, { workload }: ClaimRun): string {
  if (seat === undefined) return "it disappeared during the run";
  if (!seat.canFailOver) return "no other node can take over";
  if (!seat.isServing) return "it served no writes";
  const isOnEach = entriesOnEachLeader(workload).length > 0 && isAwaited(workload);
  return isOnEach ? "over the limit `shards.failovers`" : "no fault on its leader caused one";
}

function noFailover(text: string): Gap {
  return { code: "no-failover", text, speed: "missed" };
}

function adviceOf({ nemesis }: Workload): string {
  return (
    `If the system needs more time, raise \`timeouts.failover\` in the system file (now ${formatDuration(failoverLimitMs(nemesis) ?? 0)}). ` +
    "If it has no automatic failover, set `failover: false`"
  );
}

function awaitsEach(workload: Workload): boolean {
  return entriesOnEachLeader(workload).some(({ until }) => until === "failover");
}

/** The seats whose failover the schedule waited for, and did not see. */
function missedSeats(run: ClaimRun): Seat[] {
  const { leadership, workload } = run;
  if (!isAwaited(workload)) return [];
  const due = [
    ...(awaitsEach(workload) ? leadership.targets() : []),
    ...namedSeats(leadership, workload),
  ];
  return due.filter((seat) => seat.canFailOver && !hasFailedOver(seat, run));
}

function describeMissed(
  missed: readonly Seat[],
  { leadership: { claimants }, workload }: ClaimRun,
): string {
  const names = missed.map(({ name, nodes }) => name || `the group of ${firstFew(nodes)}`);
  const hasIdle = awaitsEach(workload) && missed.some(({ isServing }) => !isServing);
  const sentences = [
    `no failover happened in ${firstFew([...new Set(names)].sort())}: no other node took over and served writes during a fault on the leader`,
    claimants.length > 0 ? `The nodes ${declareShards(claimants)}` : [],
    hasIdle ? "To leave out idle shards, name the `shard` in each response" : [],
    workload.endsWithSchedule
      ? []
      : "Each leader needs its own fault, so the `duration` may be too short",
    adviceOf(workload),
  ];
  return sentences.flat().join(". ");
}

/** Why the failovers of the known seats may say nothing about the shards that served the writes, or null. */
function unshownSeats(run: ClaimRun): string | null {
  const { leadership, workload, exercised } = run;
  const { unreportedShards } = leadership;
  if (!awaitsEach(workload)) return null;
  if (leadership.knowsLeader && unreportedShards.length > 0)
    return `responses name shards that no node claims to lead (${firstFew(unreportedShards)}), so their failovers are unknown. Report the same names in the \`shards\` of \`leader\` or \`status\``;
  const { overLimit = [] } = exercised.shardsLeftOut ?? {};
  if (leadership.knowsShards || overLimit.length === 0 || missedSeats(run).length > 0) return null;
  return `the writes may all have gone to shards without a failover (${firstFew(overLimit)}). Name the \`shard\` in each response, or raise \`shards.failovers\``;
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

function missedFailover(
  held: readonly FaultRecord[],
  survived: readonly FaultRecord[],
  run: ClaimRun,
): string | null {
  const { leadership, topology } = run;
  if (held.length === 0 || leadership.source === "several") return null;
  if (leadership.knowsLeader) {
    if (leadership.failovers.length > 0 && !areAllLate(leadership.failovers, run)) return null;
    return `no other node became the leader and served writes during ${held.map(describe).join(", ")}`;
  }
  // Nothing can replace a whole role, or more nodes than `needs` allows to lose. A missing `needs` is no such statement.
  const isOwed = ({ effect, groups = topology.groups }: FaultRecord): boolean => {
    const least = groups.map(({ isDefault, ...group }) =>
      isDefault ? { ...group, quorum: 1 } : group,
    );
    return groups.length === 1 || hasQuorums({ groups: least }, [effect]);
  };
  const outage = held.find((record) => isOwed(record) && !survived.includes(record));
  return outage === undefined ? null : `no write succeeded during ${describe(outage)}`;
}

function heldNs({ injectedAt, healBeganAt }: FaultRecord): number {
  return (healBeganAt ?? 0) - (injectedAt ?? Number.POSITIVE_INFINITY);
}

/** Whether a write succeeded in the second half of the fault. */
function wasWritten({ ops, nodes }: Load, record: FaultRecord): boolean {
  const untilNs = record.healBeganAt ?? 0;
  const leadership = new Leadership(nodes.length);
  for (const op of ops) if (op.time < untilNs) leadership.push(op);
  return leadership.hasWrittenSince(untilNs - heldNs(record) / 2);
}

function describe({ id, targets }: FaultRecord): string {
  return `${id} on ${targets.join(" and ")}`;
}
