import { type Diagnostic, problemAt, unexpected } from "../../../workloads/src/yaml/diagnostic.ts";
import { mapValues } from "../../interfaces/utilities/callbacks.ts";
import type { Compose } from "../compose/read-compose.ts";
import type { RoleConfig, SystemConfig } from "../system-config.ts";

/** These keys describe a cluster of similar nodes. */
const clusterKeys =
  "port data versions leader needs shards zones zoneLatency spares join leave members joinCommand maintenance".split(
    " ",
  );

/** An application is a system of different services that call each other. Its file has an `entry`, but no `nodes` or `roles`. */
export function isApplication(written: Partial<SystemConfig>): boolean {
  const { compose, kubernetes, entry, nodes, roles } = written;
  return (
    (compose ?? kubernetes) !== undefined && entry !== undefined && (nodes ?? roles) === undefined
  );
}

/** The port of each entry service. */
export function entryPorts({ entry = [] }: SystemConfig): Map<string, number> {
  const parts = [entry].flat().map((text) => text.split(/:(?=\d+$)/));
  return new Map(parts.map(([service = "", port]) => [service, Number(port)]));
}

/** The rules that need no Compose file. */
export function* checkApplication(written: SystemConfig): Generator<Diagnostic> {
  const cluster = written.kubernetes
    ? "pods of a cluster in `roles`"
    : "services of a cluster in `nodes`";
  for (const key of clusterKeys.filter((key) => key in written))
    yield problemAt([key], `does not apply to an application. Remove it, or list the ${cluster}`);
  const ports = [...entryPorts(written).values()];
  if (!ports.every((port) => port >= 1 && port <= 65_535))
    yield unexpected(
      ["entry"],
      "a service and its container port, such as api:8080",
      written.entry,
    );
  else if (ports.length < [written.entry].flat().length)
    yield unexpected(["entry"], "each service once", written.entry);
}

/** Rewrites an application as a file with one role for each long-running service. */
export function withServiceRoles(
  written: SystemConfig,
  services: Readonly<Record<string, Compose["services"][string] & { keys?: Partial<RoleConfig> }>>,
  ports: ReadonlyMap<string, number> = entryPorts(written),
): SystemConfig {
  const names = Object.keys(services);
  const own = (name: string) => written.services?.[name] ?? {};
  const isKillable = (name: string): boolean =>
    own(name).survives?.includes("kill") ?? !services[name]?.isStore;
  return {
    ...written,
    entry: [...entryPorts(written).keys()],
    failover: false,
    roles: mapValues(
      services,
      ({ nodes, isStore, keys }, name): RoleConfig => ({
        ...keys,
        nodes,
        port: ports.get(name) ?? false,
        leader: false,
        ...(!ports.has(name) && { ready: false }),
        ...(!isStore && { data: false }),
      }),
    ),
    application: {
      excluded: names.filter((name) => own(name).faults === false),
      unkillable: names.filter((name) => !isKillable(name)),
      ...(written.standIns && { standIns: Object.keys(written.standIns) }),
      dependsOn: mapValues(services, ({ dependsOn }) => dependsOn),
    },
  };
}
