import { checkers, type Op } from "porcupine-ts";
import { clientNotReady, type Exchange, isServed, ShardMap } from "porcupine-ts/internal";
import { entriesOf } from "../../../../nemesis/plan/fault-kinds.ts";
import { isSubset } from "../../../../nemesis/targets/subsets.ts";
import type { Leadership } from "../../../../nemesis/verdict/leadership.ts";
import { formatCount, plural } from "../../../../reports/wording/describe.ts";
import { runLines } from "../../../../workloads/src/clients/run-lines.ts";
import {
  type ClientGroup,
  followsRole,
  type LoadPhase,
} from "../../../../workloads/src/groups-and-phases.ts";
import { formatDuration } from "../../../../workloads/src/yaml/units.ts";
import {
  type ClaimRun,
  type Entry,
  type Evidence,
  type Family,
  type Gap,
  requiredIf,
} from "./family.ts";

// A claim holds if it has a witness, such as a served request, and no gap. A gap says what the run lacked, and makes it
// `vacuous`.

/** One claim for each phase, group and shard, and one for the rate. */
export const loadClaims: Family = {
  list({ workload, leadership, hasOwnChecks, mayExceedLimits }) {
    if (hasOwnChecks) return [];
    const { phases = [], groups = [], check, nemesis } = workload;
    const need = requiredIf(!mayExceedLimits);
    const named = entriesOf(nemesis).flatMap(({ given: { nodes } }) =>
      isSubset(nodes) && nodes.shard !== undefined ? String(nodes.shard) : [],
    );
    const affected = check.find(({ checker }) => checkers[checker]?.needsWholeLoad)?.checker;
    const entry = (
      sort: "phase" | "group",
      name: string,
      settle: (run: ClaimRun) => Evidence,
    ): Entry => ({
      id: `load/${sort}:${name}`,
      text: `${sort} ${name}`,
      need,
      source: `\`${sort}s\``,
      settle,
    });
    return [
      ...phases.map((phase) => entry("phase", phase.name, (run) => ofPhase(phase, run))),
      ...groups.map((group) => entry("group", group.name, (run) => ofGroup(group, run))),
      ...named.map((shard) => shardEntry(shard, !mayExceedLimits && !nemesis.swarm)),
      ...shardsOf(leadership).map((shard) => shardEntry(shard, false)),
      ...(workload.ratePerSecond === undefined && affected === undefined
        ? []
        : [rateEntry(affected)]),
    ];
  },
  discover: ({ leadership }) => shardsOf(leadership).map((shard) => shardEntry(shard, false)),
};

/** The shards that nodes have reported. */
export function shardsOf(leadership: Leadership): string[] {
  return leadership.seats().flatMap(({ shard }) => shard ?? []);
}

const servedByShard = new WeakMap<readonly Op[], Map<string | undefined, number[]>>();

/** When the shard is known to have served a request. */
export function servedBy(shard: string, ops: readonly Op[]): readonly number[] {
  let times = servedByShard.get(ops);
  if (times === undefined) {
    times = new Map();
    servedByShard.set(ops, times);
    const shards = new ShardMap();
    for (const op of ops) {
      shards.push(op);
      if (op.process === "nemesis" || !isServed(op)) continue;
      const own = shards.shardOf(op);
      if (!times.get(own)?.push(op.time)) times.set(own, [op.time]);
    }
  }
  return times.get(shard) ?? [];
}

/** The failed requests to keys that were never served. */
export function onDeadKeys(exchanges: readonly Exchange[]): Exchange[] {
  const served = new Set(exchanges.map(({ call, end }) => end && isServed(end) && call.key));
  return exchanges.filter(
    ({ call: { key }, end }) =>
      key !== undefined && !served.has(key) && end && end.error !== clientNotReady,
  );
}

function shardEntry(shard: string, isNamed: boolean): Entry {
  return {
    id: `load/shard:${shard}`,
    text: `requests to shard ${shard}`,
    need: requiredIf(isNamed),
    source: "`keys`",
    settle({ ops, leadership, timeline }) {
      const witnesses = servedBy(shard, ops).length;
      const hasDeadKeys = witnesses === 0 && onDeadKeys(timeline.exchanges).length > 0;
      const idle = hasDeadKeys
        ? "Some keys only ever failed, so it may be down"
        : "Raise `keys.count` in a workload";
      const advice = leadership.knowsShards ? idle : "Name the `shard` in each response";
      const lacking = `${isNamed ? `shard ${shard}` : "it"} is not known to have served a request. ${advice}`;
      return { witnesses, shown: `${plural(witnesses, "request")} served`, lacking };
    },
  };
}

/** Dropped operations are not in the history, so no check can count them. `checker` needs most of them. */
function rateEntry(checker: string | undefined): Entry {
  return {
    id: "load/rate",
    text: "the requested rate",
    need: "optional",
    source: "`rate`",
    settle({ load: { ops, droppedArrivals }, isWhole }) {
      const sent = ops.reduce((sum, { intended }) => sum + (intended === undefined ? 0 : 1), 0);
      const share = `${formatCount(sent)} of ${formatCount(sent + droppedArrivals)} operations`;
      const advice = "because all clients were busy. Raise `clientsMax`, or lower `rate`";
      const gap: Gap = {
        code: "dropped",
        text: `the \`${checker}\` check saw only ${share}, ${advice}`,
        speed: "missed",
      };
      const isLow = droppedArrivals > sent;
      const gaps = isLow && isWhole && checker !== undefined ? [gap] : [];
      return {
        witnesses: isLow ? 0 : sent,
        shown: `${share} were sent`,
        lacking: `only ${share} were sent, ${advice}`,
        gaps,
      };
    },
  };
}

/** Without a witness, the gap applies, unless the checks ended early. */
function unless(witnesses: number, shown: string, gap: Gap, { isWhole }: ClaimRun): Evidence {
  return { witnesses, shown, lacking: gap.text, gaps: witnesses === 0 && isWhole ? [gap] : [] };
}

function ofPhase({ name, durationMs }: LoadPhase, run: ClaimRun): Evidence {
  const lines = runLines.named(run.ops, "phase").map(({ value }) => value);
  const hasBegun = lines.some((line) => line.name === name);
  const hasEnded = hasBegun && !lines.some(({ timedOut }) => timedOut === name);
  const text = hasBegun
    ? `the \`until\` event of phase ${name} did not happen within ${formatDuration(durationMs)}. Change the event, or set a longer \`duration\` for the phase`
    : `the load ended before phase ${name} started`;
  return unless(Number(hasEnded), "it ran", { code: `phase:${name}`, text, speed: "missed" }, run);
}

/** Only the load counts, because every group helps with the final reads. */
function ofGroup(group: ClientGroup, run: ClaimRun): Evidence {
  const { name, node } = group;
  const { ops, workload, load } = run;
  const members = new Set<Op["process"]>();
  const loadMs = workload.endsWithSchedule
    ? Infinity
    : workload.durationMs + (load.extendedMs ?? 0);
  let endNs = (ops[0]?.time ?? 0) + loadMs * 1e6;
  let witnesses = 0;
  let error: string | undefined;
  for (const op of ops) {
    if (op.time > endNs) break;
    const line = runLines.read(op);
    if (line?.f === "group" && line.value.name === name) {
      // A group whose role no node has had still sends final reads, to any node.
      if (node === undefined || line.value.node !== undefined) members.add(line.value.process);
    } else if (line?.f === "phase" && line.value.name === null) endNs = op.time;
    else if (members.has(op.process) && isServed(op)) witnesses += 1;
    else if (members.has(op.process) && op.type !== "invoke") error = op.error;
  }
  const why = node?.endsWith("-leader")
    ? "The leader did not change in time"
    : "No node that clients use reported that it leads";
  const idle = followsRole(group)
    ? `${why}, so no ${node} was known`
    : "Set a longer `duration` or a higher `rate`";
  const advice = error === undefined ? idle : `The last one ended with "${error.slice(0, 100)}"`;
  const text = `no request of group ${name} was served. ${advice}`;
  const gap: Gap = { code: `group:${name}`, text, speed: "too-little" };
  return unless(witnesses, `${plural(witnesses, "request")} served during the load`, gap, run);
}
