// Tests the promise `survives: [corruption]` in a search.
// Clients fill the store with large values, a bit is flipped in a follower's files, and that node is then made to lead.
// A boot is one run of the search, and an episode is a short sequence of faults.
import type { Shape } from "../../../../cluster/interfaces/shape.ts";
import { type Group, spareCount } from "../../../../cluster/interfaces/topology.ts";
import { hasOwnChecker, type ModelName, models } from "../../models/models.ts";
import type { OperationSpec } from "../../operation-spec.ts";
import { inject, isolate, kill, noService, type Step } from "../../situations/step.ts";
import { sizeOf } from "../../value-size.ts";
import { parseRate } from "../../yaml/units.ts";
import { listIn, type Mapping, mappingIn } from "../../yaml/yaml-source.ts";
import type { Plot } from "./plot.ts";

/** The user's data must outweigh the system's other files, and fill more than the latest segment of a log. */
export const damagedValueBytes: number = 32 * 1024;
/** The final reads visit every key, and the values must fit on the disk. */
const rate = "40/s";
/** A read of a new key finds nothing. And a store can often restore its recent data from its log, so most data should be older. */
const writesPerRead = 8;
/** The least load before the first fault. A shorter load would repeat the schedule. */
const fill = { seconds: 30, operations: 300 };
/** A record can hold several values, as that of a transaction does. */
const valuesPerRecordMax = 8;
const marginKbMin = 8;

/** The keys of a schedule with the damage. It uses up the time for episodes, so ordinary ones run only where it is impossible. */
export function aroundDamage(workload: Mapping): Mapping {
  const seconds = Math.ceil(fill.operations / parseRate(String(workload["rate"] ?? rate)));
  return { quiet: { first: `${Math.max(fill.seconds, seconds)}s` }, episodes: "3s" };
}

/** Whether the schedule is the recording of a boot with the damage. Its bit needs files of the same size. */
export function replaysDamage({ script }: Mapping): boolean {
  const details = listIn(script).map((step) => mappingIn(mappingIn(step)["instance"])["detail"]);
  return details.some((detail) => "marginBytes" in mappingIn(detail));
}

/** Why a search cannot damage the files of this system, or null. */
export function whyNoDamage(shape: Shape): string | null {
  if (shape.application) return "a search damages no files of an application";
  if (shape.kubernetes) return "Kubernetes has no disk faults";
  if (shape.nodes.length < 3)
    return "only a minority of the nodes may be damaged, which needs at least three nodes";
  if (replicaCount(shape) === undefined)
    return "a damaged node may stay down, so it must be one of at least three replicas that can spare one. Declare `needs`";
  return shape.isPromised("kill") ? null : "the damage kills a node, and `survives` lacks `kill`";
}

/**
 * The size of a group that can lose a minority. Undefined if the follower may instead be one of only two copies. The sizes of
 * shards are not known before the run. Most have three nodes, and one that needs two can spare none with fewer.
 */
function replicaCount({ groups, shards, entry = [], entryLeads }: Shape): number | undefined {
  if (shards) return shards.needs === "majority" || Number(shards.needs) > 1 ? 3 : undefined;
  const areRouters = ({ nodes }: Group) =>
    entryLeads === "no" && nodes.every((node) => entry.includes(node));
  const counts = groups
    .filter((group) => spareCount(group) > 0 && !areRouters(group))
    .map(({ nodes }) => nodes.length);
  return counts.every((count) => count >= 3) ? counts[0] : undefined;
}

/** A later write would replace the damaged value, and so hide its loss. */
export function writtenOnce(base: Mapping): Mapping {
  const asked = base["rate"] ?? rate;
  const paced = {
    rate: parseRate(String(asked)) < parseRate(rate) ? asked : rate,
    collisions: "0%",
  };
  const name = String(base["model"]);
  const model = hasOwnChecker(name) ? undefined : models[name as ModelName];
  const [write] = model?.overwrites ?? [];
  const own = listIn(base["operations"]).map(mappingIn);
  if (!model || model.hasHolders || !own.some(({ f }) => f === write)) return paced;
  // The model's other writes need a key that has a value.
  const operations = own
    .filter(({ f }) => f === write || f === model.read || !(String(f) in model.operations))
    .map((one) =>
      one["f"] === model.read ? one : { ...one, weight: writesPerRead * Number(one["weight"]) },
    );
  const { count, choose } = mappingIn(base["keys"]);
  return { ...paced, operations, keys: { count, choose, rotateAfterOps: 1 } };
}

/** Flips a bit on a follower, and then lets that node lead. `workload` has the operations that wrote the files. */
export function damagePlot(shape: Shape, workload: Mapping): Plot {
  const sizes = listIn(workload["operations"]).map((one) => sizeOf(one as OperationSpec)?.[1] ?? 0);
  const marginKb = Math.ceil((valuesPerRecordMax * Math.max(0, ...sizes)) / 1024);
  const margin = `${Math.max(marginKbMin, marginKb)}KiB`;
  return {
    situation: "damaged-node-leads",
    steps: [
      inject({ fault: "disk", kind: "rot", nodes: "follower", margin }, noService),
      { after: "500ms", heal: "disk" },
      { until: "ready", after: "3s" },
      ...promotion(shape),
    ],
  };
}

/**
 * A bare quorum with the damaged node acknowledges writes, and its other members are then killed. Of the remaining nodes, only
 * the damaged one has those writes, so only it can win an election.
 */
function promotion(shape: Shape): Step[] {
  // The damaged node may be down, so the loss of the leader may break `needs`.
  if (!shape.hasFailover || !shape.allowsRestartAll) return [];
  const count = replicaCount(shape) ?? 0;
  const helpers = ["leader", ...(count > 3 ? ["other-follower"] : [])];
  const cut = isolate({ nodes: [["follower", ...helpers]], from: { peers: "follower" } });
  const crash = kill({ nodes: count > 4 ? [helpers] : "leader" }, noService);
  const written: Step = { until: { writes: 5 }, after: "500ms" };
  const handover = shape.isPromised("partition")
    ? [inject(cut, noService), written, crash, { heal: "partition" }]
    : [crash];
  return [...handover, { until: "new leader" }, written];
}
