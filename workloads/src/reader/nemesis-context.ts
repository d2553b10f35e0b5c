import { containersOf } from "../../../cluster/interfaces/deployment.ts";
import { faultableNodes, nodeNames, type Topology } from "../../../cluster/interfaces/topology.ts";
import { initialVersion } from "../../../cluster/interfaces/versions.ts";
import type { Fault } from "../../../nemesis/fault.ts";
import { durationIn } from "../yaml/units.ts";
import { mappingIn } from "../yaml/yaml-source.ts";
import { phasesDurationMs } from "./load/convert.ts";
import { nodesMax, type Registries } from "./registries.ts";

/** The facts that a nemesis is validated against. A field is undefined if the workload's value for it is invalid. */
export type NemesisContext = {
  readonly faults: ReadonlyMap<string, Fault>;
  /** The names of the nodes that faults may target. */
  readonly nodes: readonly string[] | undefined;
  readonly topology?:
    | Pick<Topology, "roles" | "zones" | "entry" | "services" | "application">
    | undefined;
  readonly durationMs: number | undefined;
  /** Whether the schedule is that of a phase. */
  readonly isPhase?: boolean;
  /** The names of the admin commands in the system file. Absent if there is no system file. */
  readonly orders?: readonly string[];
  /** The names that `upgrade` can switch to. Absent if the system file defines no versions. */
  readonly versions?: readonly string[];
  /** The protocol steps at which the system's nodes can crash. Absent if the system names none. */
  readonly steps?: readonly string[];
  /** The kinds of protocol event that the system declares. */
  readonly events?: readonly string[] | undefined;
};

/** Takes a workload's unvalidated value, which may be malformed. */
export function nemesisContext(written: unknown, { systems, faults }: Registries): NemesisContext {
  const workload = mappingIn(written);
  const system = systems.get(workload["system"] as string);
  const { duration, nodes = system?.nodesDefault } = workload;
  const { protocol, deployment, adminCommands: orders } = system ?? {};
  const versions = deployment && containersOf({ deployment })?.versions;
  const names =
    typeof nodes === "number" ? nodeNames(Math.min(nodes, nodesMax), system) : undefined;
  const topology = names && system?.topology?.(names, {});
  return {
    ...(versions !== undefined && { versions: [...Object.keys(versions), initialVersion] }),
    ...(orders !== undefined && { orders }),
    ...(protocol !== undefined && { steps: protocol.steps }),
    events: system?.events,
    faults,
    nodes: names && faultableNodes(names, topology),
    topology,
    durationMs: durationIn(duration) ?? phasesDurationMs(workload),
  };
}
