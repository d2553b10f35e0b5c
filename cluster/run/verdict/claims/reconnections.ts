import { isReadOnly, isServed } from "porcupine-ts/internal";
import { traitsOf } from "../../../../nemesis/known-faults.ts";
import { faultLines } from "../../../../nemesis/verdict/fault-records.ts";
import { firstFew, formatMoment } from "../../../../reports/wording/describe.ts";
import { damagedNodes } from "../checks/failed-restarts.ts";
import type { ClaimRun, Entry, Evidence, Gap } from "./family.ts";

/** A node may fail writes for this long after a heal, as during an election. */
const graceNs = 5e9;

/** The claim that no node kept an old address or a failed DNS lookup after a fault on names. The other nodes would hide that. */
export function reconnectionEntries(run: ClaimRun): Entry[] {
  if (run.topology.application || healsOfNames(run).length === 0) return [];
  const text = "that each node found its peers again";
  return [{ id: "recovery/peers", text, need: "optional", source: "the schedule", settle }];
}

function healsOfNames({ records }: ClaimRun): number[] {
  return records.flatMap(({ fault, healedAt }) =>
    traitsOf(fault).outdatesNames ? (healedAt ?? []) : [],
  );
}

function settle(run: ClaimRun): Evidence {
  const heals = healsOfNames(run);
  const unproven = run.load.nodes.filter((node) => !wroteAfterEach(heals, node, run));
  return {
    witnesses: unproven.length === 0 ? heals.length : 0,
    shown: "each node served a write after each DNS failure and new address",
    lacking: `${firstFew(unproven)} served no write after some DNS failure or new address, so only a \`ready\` probe that tests the replication can show that`,
    gaps: stillFailing(unproven, run),
  };
}

/** A restart empties the node's cache, so a write after it shows nothing. */
function wroteAfterEach(heals: number[], node: string, { timeline, records }: ClaimRun): boolean {
  const writes = timeline.exchanges.flatMap(({ call, end }) =>
    end?.node === node && isServed(end) && !isReadOnly(call) ? call.time : [],
  );
  const stops = records.flatMap(({ effect, injectedAt }) =>
    effect.down?.includes(node) ? (injectedAt ?? []) : [],
  );
  return heals.every((healedAt) => {
    const stopNs = Math.min(...stops.filter((time) => time > healedAt));
    return writes.some((time) => time >= healedAt && time < stopNs);
  });
}

/** A sequential schedule has already waited for such a node, and has reported it as `unready`. */
function stillFailing(unproven: string[], { leadership, records, ops, timeline }: ClaimRun): Gap[] {
  if (faultLines.named(ops, "unready").length > 0) return [];
  const healedNs = Math.max(...records.map(({ healedAt }) => healedAt ?? 0));
  const late = timeline.exchanges.filter(
    ({ call }) => !isReadOnly(call) && call.time > healedNs + graceNs,
  );
  const nodes = unproven
    .filter((node) => leadership.formerWriters(healedNs).includes(node))
    .filter((node) => !damagedNodes(records, healedNs).has(node))
    .filter((node) => late.some(({ end }) => end?.node === node));
  const text = `${firstFew(nodes)} kept failing writes after the last fault was healed at ${formatMoment(healedNs, 0)}. Read the logs, and set a longer \`duration\` or \`nemesis.quiet.last\` if the system is only slow`;
  return nodes.length === 0 ? [] : [{ code: "unready", text, speed: "missed" }];
}
