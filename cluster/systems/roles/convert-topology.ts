import { nodesMax } from "../../../workloads/src/reader/registries.ts";
import { parseDurationMs } from "../../../workloads/src/yaml/units.ts";
import { isMapping } from "../../../workloads/src/yaml/yaml-source.ts";
import type { NodeName } from "../../interfaces/node-env.ts";
import {
  type Group,
  membersOf,
  nodeNames,
  type Quorum,
  type Topology,
} from "../../interfaces/topology.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import { sparesOf } from "../membership.ts";
import type { EntryService, NeedsConfig, SystemConfig } from "../system-config.ts";
import type { SystemFile } from "../system-file.ts";
import { countOf, roleFiles } from "./role-files.ts";

/** The sizes and the shape of the cluster. `written.nodes` includes the nodes of all roles. */
export function convertTopology(
  written: SystemConfig,
): Pick<SystemFile, "nodesDefault" | "nodeCounts" | "nodeNames" | "topology"> {
  const { nodes, roles, needs, zones, zoneLatency, shards, application } = written;
  const isFixed = Array.isArray(nodes) || roles !== undefined || !Array.isArray(zones ?? []);
  const { needs: ofShard, leaders } = shards || {};
  const limits = [needs, ofShard, leaders, Object.keys(zones ?? []).length];
  const least = Math.max(1, ...limits.filter((limit) => typeof limit === "number"));
  const sizes = Array.from({ length: nodesMax - least + 1 }, (_, at) => least + at);
  const spares = sparesOf(written);
  return {
    ...(application && { nodeNames: membersOf(rolesOf(written)) }),
    nodesDefault: countOf(nodes),
    nodeCounts: isFixed || spares.length > 0 ? [countOf(nodes)] : sizes,
    topology: (all) =>
      withSpares(spares, {
        groups: [groupOf("cluster", all, needs, "majority")],
        ...(roles && rolesOf(written)),
        ...(application && { application }),
        ...(zones && { zones: zonesOf(written, all) }),
        ...(zoneLatency !== undefined && { zoneLatencyMs: parseDurationMs(zoneLatency) }),
        ...(shards && { shards: mapValues(shards, quorumOf) }),
      }),
  };
}

function withSpares(spares: readonly NodeName[], topology: Topology): Topology {
  if (spares.length === 0) return topology;
  const inside = (nodes: readonly NodeName[]) => nodes.filter((node) => !spares.includes(node));
  const groups = topology.groups.map((group) => ({ ...group, nodes: inside(group.nodes) }));
  return { ...topology, groups, spares, entry: inside(topology.entry ?? membersOf(topology)) };
}

function quorumOf(needs: NeedsConfig): Quorum {
  return needs === "any" ? 1 : needs;
}

function groupOf(
  name: string,
  nodes: readonly NodeName[],
  needs: NeedsConfig | undefined,
  byDefault: Quorum,
): Group {
  if (needs === undefined) return { name, nodes, quorum: byDefault, isDefault: true };
  return { name, nodes, quorum: quorumOf(needs) };
}

function rolesOf(written: SystemConfig): Topology {
  const roles = roleFiles(written);
  const entry = roles.filter(
    ({ name, merged }) => merged.port > 0 && [written.entry ?? name].flat().includes(name),
  );
  const services = mapValues(entryServicesOf(written), (service) =>
    roles.flatMap(({ name, nodes }) => (service.roles.includes(name) ? nodes : [])),
  );
  return {
    groups: roles.map(({ name, nodes, own }) => groupOf(name, nodes, own.needs, "all")),
    roles: Object.fromEntries(roles.map(({ name, nodes }) => [name, nodes])),
    entry: [...entry.flatMap(({ nodes }) => nodes), ...Object.keys(services)],
    ...(Object.keys(services).length > 0 && { services }),
  };
}

/** The Services by their names in a run. A Service gets a suffix if a node or another entry has its name. */
export function entryServicesOf(written: SystemConfig): Record<string, EntryService> {
  const { entry, entryServices = [] } = written;
  const taken = [entry, ...roleFiles(written).map(({ nodes }) => nodes)].flat();
  const free = (name: string): string => (taken.includes(name) ? free(`${name}-service`) : name);
  return Object.fromEntries(entryServices.map((one) => [free(one.service), one]));
}

/** The nodes of a role are consecutive, so dealing out all nodes in turn also spreads each role. */
function zonesOf(written: SystemConfig, nodes: readonly NodeName[]): Record<string, NodeName[]> {
  const { zones = [] } = written;
  if (isMapping(zones))
    return mapValues(zones, (names) => names.map((name) => nodeNamed(written, name)));
  return Object.fromEntries(
    zones.map((zone, turn) => [zone, nodes.filter((_, at) => at % zones.length === turn)]),
  );
}

/** Translates the name of a Compose service. Any other name is unchanged. */
export function nodeNamed({ nodes }: SystemConfig, name: string): NodeName {
  return Array.isArray(nodes) ? (nodeNames(nodes.length)[nodes.indexOf(name)] ?? name) : name;
}
