import { basename } from "node:path";
import { knownFaults, traitsOf } from "../../../../nemesis/known-faults.ts";
import { faultFilesIn } from "../../../../workloads/src/fault-files.ts";
import { sequenceKeys } from "../../../../workloads/src/reader/nemesis-schema.ts";
import { durationIn } from "../../../../workloads/src/yaml/units.ts";
import { listIn, type Mapping, mappingIn } from "../../../../workloads/src/yaml/yaml-source.ts";
import { majoritySize } from "../../../interfaces/topology.ts";
import { type FailingRun, type Injection, without } from "./failing-run.ts";

// A shrunk schedule lists single faults. Another run may elect another leader, so this file names each fault's targets by their
// part in the failing run where it can, such as `leader` or `minority` in place of `n2`. An injection is one fault as it
// happened.

const timingKeys = ["at", "every", "when", "after", ...sequenceKeys, "for", "id"];

/** The entry or step of the schedule that most likely caused this injection. */
export function sourceOf({ workload }: FailingRun, injection: Injection): Mapping {
  const { fault, detail, trigger, fromMs } = injection;
  const leads = injection.targets.length === 1 ? injection.leads : [];
  const values = [...Object.values(detail), trigger?.kind].filter((one) => one !== undefined);
  const phases = listIn(workload["phases"]).map(mappingIn);
  const entries = [workload["nemesis"], ...phases, ...phases.map(({ faults }) => faults)]
    .map(mappingIn)
    .flatMap(({ faults, script }) => [...listIn(faults), ...listIn(script)].map(mappingIn))
    .flatMap((entry) => [
      entry,
      ...listIn(entry["script"]).map(
        (step): Mapping => ({ situation: entry["situation"], ...mappingIn(step) }),
      ),
    ])
    .filter((entry) => basename(String(entry["fault"])) === fault && entry["action"] === undefined);
  const score = (entry: Mapping): number => {
    const words = [...Object.values(entry), mappingIn(entry["when"])["event"]].flat();
    const isTriggered = entry["when"] !== undefined || "log" in mappingIn(entry["until"]);
    return (
      values.filter((value) => words.includes(value)).length +
      (leads?.some(({ shard }) => shard === shardIn(entry)) ? 1 : 0) +
      (entry["situation"] === injection.situation ? 4 : 0) +
      (isTriggered === (trigger !== undefined) ? 2 : 0) +
      (Number(durationIn(entry["at"])) <= fromMs ? Number(durationIn(entry["at"])) / 1e9 : 0)
    );
  };
  return entries.sort((one, other) => score(other) - score(one))[0] ?? {};
}

/** How to name the targets of an injection. */
export type Naming = {
  /** The injections that the candidate keeps, in order. */
  readonly kept: readonly Injection[];
  readonly hasTrigger: boolean;
  /** Whether to name followers and groups by node, which keeps their overlap with the targets of other faults. */
  readonly usesNames: boolean;
};

/** The fault and parameters of an entry that repeats an injection. Numbers keep the ranges of the original entry. */
export function byRole(run: FailingRun, injection: Injection, naming: Naming): Mapping {
  const entry = without(entryFor(run, injection, naming), "outage");
  return injection.effect?.excused ? { ...entry, outage: "allowed" } : entry;
}

function entryFor(run: FailingRun, injection: Injection, naming: Naming): Mapping {
  const { fault } = injection;
  const { armsAt = "point", onEdge, aimEntry } = traitsOf(fault);
  const source = sourceOf(run, injection);
  const { from: _, others, point, ...detail } = injection.detail;
  // A detail can also be derived from the parameters, and an entry cannot have that key.
  const words = Object.entries({ ...detail, [armsAt]: point }).filter(
    ([name]) => name in (knownFaults.get(fault)?.parameters ?? {}),
  );
  const entry: Mapping = {
    fault,
    // The detail of a plain kill has no signal, so its source may be mistaken for a graceful stop.
    ...without(source, ...timingKeys, "background", "signal"),
    ...Object.fromEntries(words.filter(([, value]) => /string|boolean/.test(typeof value))),
  };
  if (onEdge) return entry;
  const role = roleOf(run, injection, naming, source);
  const custom = faultFilesIn(run.workload).find(({ file }) => basename(file) === fault);
  if (custom !== undefined) {
    const { options = {}, timeoutMs } = detail;
    return {
      fault: custom.file,
      nodes: role,
      options,
      ...(timeoutMs !== undefined && { timeout: `${timeoutMs}ms` }),
    };
  }
  if (detail["via"] !== undefined) {
    const via = roleOf(run, { ...injection, targets: [String(detail["via"])] }, naming, {});
    return { ...entry, via };
  }
  if (aimEntry !== undefined) return aimEntry(entry, role, { ...injection, source });
  if (Array.isArray(others)) {
    const to = roleOf(
      run,
      { ...injection, targets: others, ...(injection.leads && { leads: [] }) },
      naming,
      {},
    );
    return { ...without(entry, "nodes", "direction"), from: role, to };
  }
  const isOfLinks = detail["direction"] !== undefined;
  if (role === "all" && !isOfLinks && source["nodes"] === undefined) return entry;
  return { ...(isOfLinks ? without(entry, "from", "to") : entry), nodes: role };
}

function roleOf(
  { result }: FailingRun,
  injection: Injection,
  { kept, hasTrigger, usesNames }: Naming,
  source: Mapping,
): unknown {
  const { targets, leader, trigger, fromMs } = injection;
  const { nodes, roles, zones } = result;
  const [node] = targets;
  const isOfEvent = hasTrigger && node === trigger?.node;
  if (targets.length === nodes.length) return "all";
  if (injection.leads !== undefined || ((roles ?? zones) && String(targets) !== leader))
    return isOfEvent && source["nodes"] === "event-node"
      ? "event-node"
      : subsetOf(result, injection, source);
  if (targets.length > 1) {
    const majority = majoritySize(nodes.length);
    const selector = { [majority]: "majority", [nodes.length - majority]: "minority" };
    return (usesNames ? undefined : selector[targets.length]) ?? [targets];
  }
  if (isOfEvent && (node !== leader || source["nodes"] === "event-node")) return "event-node";
  if (node === leader || (leader === undefined && source["nodes"] === "leader")) return "leader";
  const earlier = kept.filter((one) => one.fromMs < fromMs && one.leader !== leader);
  if (node === earlier.findLast((one) => one.leader !== undefined)?.leader) return "old-leader";
  return usesNames || leader === undefined ? node : "follower";
}

/** Where nodes differ, a plain word such as `leader` or `minority` could hit another shard, role or zone. */
function subsetOf(
  { zones = {} }: FailingRun["result"],
  { targets, leads, leader }: Injection,
  source: Mapping,
): unknown {
  const named = leads?.find(({ shard }) => shard === shardIn(source));
  const led = named ?? leads?.[0];
  if (targets.length > 1) {
    const isLost = (name: string) => String(zones[name]?.toSorted()) === String(targets.toSorted());
    const zone = Object.keys(zones).find(isLost);
    return zone === undefined ? [targets] : { zone };
  }
  if (led?.shard !== undefined) return { shard: led.shard, pick: "leader" };
  if (led?.group !== undefined) return { role: led.group, pick: "leader" };
  return (leads ?? leader) === undefined && source["nodes"] === "leader" ? "leader" : targets[0];
}

function shardIn({ nodes, from }: Mapping): string {
  return String(mappingIn(nodes ?? from)["shard"]);
}
