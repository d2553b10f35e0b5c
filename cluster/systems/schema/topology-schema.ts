import { nodesMax } from "../../../workloads/src/reader/registries.ts";
import {
  boolean,
  byName,
  distinctListOf,
  duration,
  integer,
  key,
  listOf,
  mapping,
  matching,
  oneOf,
  orFalse,
  type Schema,
  text,
  when,
} from "../../../workloads/src/yaml/schema.ts";
import { labelsSchema, serviceEntrySchema } from "../kubernetes/kubernetes-keys.ts";
import { membershipKeys } from "./node-schemas.ts";

/** JavaScript would move a numeric name to the front, and so change the order of the nodes. */
const name = matching(
  "a name that starts with a lowercase letter and has only letters, digits, - and _",
  "^[a-z][\\w-]*$",
);
const names = distinctListOf("a list of different names", text);
const needs = {
  title: "majority, all, any or a number of nodes",
  anyOf: [{ enum: ["majority", "all", "any"] }, integer(0, nodesMax)],
} as const;

const entry = when({ type: "object" }, serviceEntrySchema, {
  ...text,
  title: "SERVICE:PORT, a role, or a list of these",
});

const service = mapping("a mapping with faults, survives or job", {
  faults: key(boolean, "Whether faults may target the service.", true),
  survives: key(
    listOf("[kill] or []", oneOf(["kill"])),
    "With `[kill]`, the default run may kill the service. With `[]`, it only restarts the service gracefully. Default: `[]` for a data store, otherwise `[kill]`.",
  ),
  job: key(
    boolean,
    "Whether the service runs once and exits. Default: `true` if another service waits for its completion, or if its name or command looks like a migration or a setup step.",
  ),
});

/** The top-level keys that a role can replace. */
type Replaced =
  "image" | "command" | "user" | "env" | "files" | "port" | "data" | "ready" | "leader" | "setup";

function roleSchema<Top extends Record<Replaced, Schema>>(top: Top, required: readonly string[]) {
  const nodes = {
    title: `a number from 1 to ${nodesMax}, or a list of Compose services`,
    anyOf: [integer(1, nodesMax), names],
  } as const;
  const keys = {
    nodes: key(
      nodes,
      "The number of nodes. With `compose`, the list of services. With `kubernetes`, it is needed only if the manifests do not have the replicas, as with an operator.",
    ),
    pods: key(labelsSchema, "With `kubernetes`: the labels of the pods that are the role's nodes."),
    container: key(
      text,
      "With `kubernetes`: the container for faults and commands. Default: the pod's default container.",
    ),
    needs: key(
      needs,
      "How many of the role's nodes must be up and connected for the system to be available: `majority`, `all`, `any` or a number. With 0, the system is available without this role.",
      "all",
    ),
    image: key(top.image as Top["image"], "Replaces the top-level `image`."),
    command: key(top.command as Top["command"], "Replaces the top-level `command`."),
    local: key(text, "Replaces the top-level `local`."),
    user: key(top.user as Top["user"], "Replaces the top-level `user`."),
    env: key(top.env as Top["env"], "Environment variables in addition to the top-level `env`."),
    files: key(top.files as Top["files"], "Files in addition to the top-level `files`."),
    port: key(
      orFalse(top.port as Top["port"]),
      "Replaces the top-level `port`. `false`: the nodes have no port.",
    ),
    data: key(
      orFalse(top.data as Top["data"]),
      "Replaces the top-level `data`. `false`: the nodes store nothing.",
    ),
    ready: key(
      top.ready as Top["ready"],
      "Replaces the top-level `ready`. `false`: the nodes have no probe.",
    ),
    leader: key(
      orFalse(top.leader as Top["leader"]),
      "A request that finds the role's own leader. `false`: the nodes never lead.",
    ),
    setup: key(
      top.setup as Top["setup"],
      "Commands for the role's first node, before the top-level `setup`.",
    ),
    ...membershipKeys,
  } as const;
  return mapping(
    `a role: a mapping with at least ${required[0] ?? "nodes or pods"}`,
    keys,
    ...(required as []),
  );
}

/** The keys that declare the shape of a cluster. `top` has the schemas of the other top-level keys. */
export function topologyKeys<Top extends Record<Replaced, Schema>>(
  top: Top,
  requiredOfRole: readonly string[],
) {
  const zones = byName("a list of zones, or a mapping from zones to their nodes", name, names);
  return {
    roles: key(
      byName("a mapping of roles by name", name, roleSchema(top, requiredOfRole)),
      "The kinds of node by name, instead of `nodes`. In an expression, write a name with a hyphen as `roles['read-replica']`. The roles' `setup` commands run in the order of the roles, and the top-level `setup` and `version` then run in `n1`. `--image` does not replace a role's own `image`. If one role has a `local` command, every role needs one.",
    ),
    entry: key(
      when({ type: "array" }, { ...names, items: entry }, entry),
      "Where clients connect, as one value or a list. For a cluster, name a role. For an application in Compose or Kubernetes, name a service or workload and its container port, such as `api:8080`. For an application in `local`, name a service, and add a port only if the service has a fixed one. With `kubernetes`, `{ service: NAME }` names a Service. Default: all roles with a port.",
    ),
    services: key(
      { title: "a mapping of services by name", type: "object", additionalProperties: service },
      "For an application: settings for its Compose services or Kubernetes workloads, by name.",
    ),
    needs: key(
      needs,
      "For a file without `roles`: how many nodes must be up and connected for the system to be available. Default: `majority`, unless the system has shards.",
    ),
    ...membershipKeys,
    zones: key(
      when({ type: "array" }, { ...names, items: name }, zones),
      "Failure domains: the nodes or Compose services of each zone, or only the zones' names. With only names, Whitewater spreads the nodes of each role over the zones. A node is in at most one zone.",
    ),
    zoneLatency: key(
      duration,
      "A constant one-way delay between nodes in different zones. Link faults add to it. Clients and nodes without a zone have no delay. Needs Docker on a host where `slow-links` works.",
    ),
    shards: key(
      orFalse(
        mapping("a mapping with needs, leaders or failovers", {
          needs: key(needs, "How many nodes of each shard must be up and connected."),
          leaders: key(needs, "How many of the shards' leaders must be up and connected."),
          failovers: key(
            integer(1, 1000),
            "The maximum number of shards in which a run forces a failover. Default: `5`.",
          ),
        }),
      ),
      "Settings for a system whose nodes report their shards. `false` removes inherited settings.",
    ),
  } as const;
}
