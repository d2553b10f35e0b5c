import { basename } from "node:path";
import { faultFilesIn } from "../../../../workloads/fault-files.ts";
import { durationIn } from "../../../../workloads/yaml/units.ts";
import { listIn, type Mapping, mappingIn } from "../../../../workloads/yaml/yaml-source.ts";
import { aliases } from "../../../interfaces/aliases.ts";
import { majoritySize } from "../../../interfaces/topology.ts";
import { type FailingRun, type Injection, without } from "./failing-run.ts";

const timingKeys = ["at", "every", "when", "after", "until", "for", aliases.keys.for, "id"];

/** The entry or step of the schedule that most likely caused this injection. */
export function sourceOf({ workload }: FailingRun, injection: Injection): Mapping {
  const { fault, detail, trigger, fromMs } = injection;
  const values = [...Object.values(detail), trigger?.kind].filter((one) => one !== undefined);
  const phases = listIn(workload["phases"]).map(mappingIn);
  const entries = [workload["nemesis"], ...phases, ...phases.map(({ faults }) => faults)]
    .map(mappingIn)
    .flatMap(({ faults, script }) => [...listIn(faults), ...listIn(script)].map(mappingIn))
    .filter((entry) => basename(String(entry["fault"])) === fault && entry["action"] === undefined);
  const score = (entry: Mapping): number => {
    const words = [...Object.values(entry), mappingIn(entry["when"])["event"]].flat();
    const isTriggered = entry["when"] !== undefined;
    return (
      values.filter((value) => words.includes(value)).length +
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
  const { fault, targets, leader } = injection;
  const source = sourceOf(run, injection);
  const { from: _, others, point, ...detail } = injection.detail;
  const words = Object.entries({ ...detail, [fault === "crash" ? "step" : "point"]: point });
  const entry: Mapping = {
    fault,
    ...without(source, ...timingKeys),
    ...Object.fromEntries(words.filter(([, value]) => /string|boolean/.test(typeof value))),
  };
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
  if (fault === "transfer") return { ...entry, to: role };
  if (fault === "partition") {
    const { shape } = entry;
    if (shape === "groups") return without(entry, "shape");
    if (shape === "halves" && targets.includes(leader ?? ""))
      return { fault, shape: "leader-in-minority" };
    if (shape !== "isolate") return entry;
    return role === "leader" ? { fault, shape: "isolate-leader" } : { ...entry, nodes: role };
  }
  if (Array.isArray(others)) {
    const to = roleOf(run, { ...injection, targets: others }, naming, {});
    return { ...without(entry, "nodes", "direction"), from: role, to };
  }
  const isOfLinks = detail["direction"] !== undefined;
  if (role === "all" && !isOfLinks && source["nodes"] === undefined) return entry;
  return { ...(isOfLinks ? without(entry, "from", "to") : entry), nodes: role };
}

function roleOf(
  { result: { nodes } }: FailingRun,
  injection: Injection,
  { kept, hasTrigger, usesNames }: Naming,
  source: Mapping,
): unknown {
  const { targets, leader, trigger, fromMs } = injection;
  const [node] = targets;
  if (targets.length === nodes.length) return "all";
  if (targets.length > 1) {
    const majority = majoritySize(nodes.length);
    const selector = { [majority]: "majority", [nodes.length - majority]: "minority" };
    return (usesNames ? undefined : selector[targets.length]) ?? [targets];
  }
  const isOfEvent = hasTrigger && node === trigger?.node;
  if (isOfEvent && (node !== leader || source["nodes"] === "event-node")) return "event-node";
  if (node === leader || (leader === undefined && source["nodes"] === "leader")) return "leader";
  const earlier = kept.filter((one) => one.fromMs < fromMs && one.leader !== leader);
  if (node === earlier.findLast((one) => one.leader !== undefined)?.leader) return "old-leader";
  return usesNames || leader === undefined ? node : "follower";
}
