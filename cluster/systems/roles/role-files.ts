import type { Path } from "../../../workloads/src/yaml/diagnostic.ts";
import type { NodeName } from "../../interfaces/node-env.ts";
import { nodeNames } from "../../interfaces/topology.ts";
import type { RoleConfig, SystemConfig } from "../system-config.ts";

/** A role as a system file of its own, so that the code for a file without roles can check and convert it. */
export type RoleFile = {
  readonly name: string;
  readonly nodes: readonly NodeName[];
  readonly own: RoleConfig;
  /** The role's keys over the top-level keys. `port` is 0 if it has none. `leader` and `setup` are only its own. */
  readonly merged: SystemConfig;
  /** Where a value of `merged` is written. */
  readonly pathOf: (path: Path) => Path;
};

/** A node that stores nothing still gets a disk, so that a power loss of all nodes can include it. */
const unusedData = { path: "/whitewater-no-data", size: "32MiB" };

export function countOf(nodes: SystemConfig["nodes"] = 3): number {
  return typeof nodes === "number" ? nodes : nodes.length;
}

/** Sets `nodes` to the total of the roles' nodes, or to all their services. */
export function withAllNodes(written: SystemConfig): SystemConfig {
  if (written.roles === undefined) return written;
  const all = Object.values(written.roles).map(({ nodes }) => nodes);
  const total = all.reduce((sum: number, nodes) => sum + countOf(nodes), 0);
  return { ...written, nodes: written.compose === undefined ? total : all.flat().map(String) };
}

/** Empty for a file without roles. */
export function roleFiles(written: SystemConfig): RoleFile[] {
  const { leader: _leader, setup: _setup, ...top } = withAllNodes(written);
  let count = 0;
  return Object.entries(written.roles ?? {}).map(([name, own]) => {
    const { nodes: size, port = top.port, data, leader, env, files, ...replaced } = own;
    const numbered = nodeNames(count + countOf(size)).slice(count);
    const nodes = top.application && typeof size !== "number" ? size : numbered;
    count += nodes.length;
    const merged = {
      ...top,
      ...replaced,
      port: port || 0,
      ...(data !== undefined && { data: data === false ? unusedData : data }),
      ...(leader && { leader }),
      ...(env && { env: { ...top.env, ...env } }),
      ...(files && { files: { ...top.files, ...files } }),
    };
    const pathOf = (path: Path): Path => {
      const [key = "", entry] = path;
      const isEntry = (key === "env" || key === "files") && entry !== undefined;
      const isOwn = isEntry ? entry in (own[key] ?? {}) : key in own;
      return isOwn ? ["roles", name, ...path] : path;
    };
    return { name, nodes, own, merged, pathOf };
  });
}

/** Gives each node the value of its role. */
export function byNode<Role extends Pick<RoleFile, "nodes">, Value>(
  roles: readonly Role[],
  valueFor: (role: Role) => Value,
): Record<NodeName, Value> {
  return Object.fromEntries(
    roles.flatMap((role) => role.nodes.map((node) => [node, valueFor(role)])),
  );
}
