import { pathPattern } from "../../../workloads/src/custom-check.ts";
import { transactionModels } from "../../../workloads/src/models/transaction-models.ts";
import { imageForms, imageSchema } from "../../../workloads/src/reader/image.ts";
import { nodesMax } from "../../../workloads/src/reader/registries.ts";
import {
  boolean,
  integer,
  kebabCase,
  key,
  listOf,
  mapping,
  matching,
  oneOf,
  rate,
  type Schema,
  text,
  when,
} from "../../../workloads/src/yaml/schema.ts";
import { dataSchema } from "../data-directory.ts";
import { kubernetesSchema } from "../kubernetes/kubernetes-keys.ts";
import { timeoutsSchema } from "../timeouts.ts";
import { variantsSchema } from "../variants.ts";
import { loadSchema, localSchema, storesSchema } from "./application-schemas.ts";
import { drainedSchema, invariantSchema } from "./command-schemas.ts";
import { connectionSchema } from "./connection-schema.ts";
import { guaranteeKeys } from "./guarantee-keys.ts";
import { maintenanceSchema, statesSchema } from "./node-schemas.ts";
import {
  auth,
  explore,
  journeys,
  leader,
  operation,
  patterns,
  ready,
  texts,
  users,
} from "./request-schemas.ts";
import { standInsSchema } from "./stand-in-schema.ts";
import { topologyKeys } from "./topology-schema.ts";

/** One image, or a list from which the first available image is used. */
const images = {
  title:
    "the name of an image, { build: folder }, { packages: [...] }, { conda: [...] }, or a list of these",
  anyOf: [...imageForms, { type: "array", minItems: 1, items: imageSchema }],
} as const;

const file = mapping(
  "a file",
  {
    from: key(text, "The file to copy, relative to this file."),
    template: key(boolean, "Whether to evaluate the `${...}` expressions in the file.", false),
  },
  "from",
);

const tls = mapping("PEM certificates", {
  ca: key(
    text,
    "The PEM file of the certificate authority that signed the nodes' certificates. Default: the authorities that this machine trusts.",
  ),
  cert: key(text, "The PEM file of the client certificate, for mutual TLS."),
  key: key(text, "The PEM file of the client certificate's private key."),
  name: key(
    text,
    "The server name that the nodes' certificates are issued for. MySQL needs a host name, and not only an IP address. Default: each node's name or address.",
  ),
});

const nodes = {
  title: `a number from 1 to ${nodesMax}, or a list of at most ${nodesMax} Compose services or addresses such as http://10.0.0.1:2379`,
  anyOf: [integer(1, nodesMax), { type: "array", minItems: 1, maxItems: nodesMax, items: text }],
} as const;

/** Script names must be distinguishable from selectors and durations in a schedule. */
const scripts = (title: string) =>
  ({
    title,
    type: "object",
    propertyNames: kebabCase,
    additionalProperties: text,
  }) as const;

const program = mapping(
  "a client program",
  {
    command: key(text, "The command that starts the program."),
    image: key(
      images,
      "The image in which the program runs. Default: the program runs on this machine.",
    ),
    outstanding: key(
      integer(1, 1000),
      "The number of clients per process. The process receives their requests in the order in which the history records them.",
      1,
    ),
    sendPause: key(boolean, "Whether some transactions have the field `pauseMs`.", false),
    sendTimeout: key(
      boolean,
      "Whether each operation has the field `timeoutMs`. The requests `status` and `close` may lack it.",
      false,
    ),
    shared: key(
      boolean,
      "Whether one process serves all clients. Otherwise each `entry` node needs about three processes.",
      false,
    ),
  },
  "command",
);

/** What nodes run. */
const software = {
  image: key(
    images,
    "The nodes' image: a name, `{ build: FOLDER }`, `{ packages: [...] }` from Debian or `{ conda: [...] }` from conda-forge. From a list, Whitewater uses the first available image, and prefers those for the Docker host's CPU architecture. Not needed with `compose`, `kubernetes` or an existing cluster.",
  ),
  compose: key(
    {
      title: "a file, or a list of files",
      anyOf: [text, { type: "array", minItems: 1, items: text }],
    },
    "Docker Compose files, instead of `image`, `command`, `user`, `env`, `files` and `restart`. Override files, `include` and `extends` follow Compose's rules. Whitewater copies `configs` and `secrets` into the containers. `subnet`, `ip_range` and `gateway` apply only if a service has an `ipv4_address`.",
  ),
  kubernetes: kubernetesSchema,
  ignore: key(
    listOf("a list of keys and services", text),
    "The Compose keys to ignore, and the services to leave out. These services cannot be nodes.",
  ),
  command: key(
    text,
    "One line of arguments for the image's entrypoint, or a block (`|`) with a script for `sh`. Default: the image's command.",
  ),
  local: localSchema,
  user: key(text, "The user that the nodes run as. Default: the image's user."),
  env: key(
    texts,
    "Environment variables for the nodes, or for the processes and commands of an application in `local`.",
  ),
  files: {
    title: "a mapping from paths in the container to local files",
    description:
      "Files to copy into each node, by their path in the container: `{ /etc/x.conf: ./x.conf }`. Use `{ from: ./x.conf, template: true }` to evaluate the expressions in a file.",
    type: "object",
    additionalProperties: {
      title: "the path of a file, or { from: path, template: true }",
      anyOf: [text, file],
    },
  },
} as const;

const versions = {
  title: "a mapping of versions by name",
  type: "object",
  minProperties: 1,
  // A name that starts with a digit could be read as a number or a duration in a schedule.
  propertyNames: {
    title: "a name that starts with a lowercase letter, such as next or v3.6",
    pattern: "^[a-z][a-z0-9]*([.-][a-z0-9]+)*$",
  },
  additionalProperties: mapping("a mapping with image, command, user, env or files", {
    image: key(
      images,
      "The version's image, in the same forms as the top-level `image`. Default: the initial image.",
    ),
    command: key(text, "The version's command. Default: the initial command."),
    user: key(text, "The user that the version runs as. Default: the initial user."),
    env: key(texts, "Environment variables that are added to the initial ones, or replace them."),
    files: key(software.files, "Files that are added to the initial ones, or replace them."),
  }),
} as const;

const dataAndVersions = {
  data: key(
    dataSchema,
    "The nodes' data directory: an absolute path, which can use expressions, or `{ path, size }`. In a run with disk faults, Whitewater mounts a separate file system there. In other runs, it creates the directory if the image lacks it. Default: the Compose service's only writable volume, or the image's only `VOLUME`.",
  ),
  versions: key(
    versions,
    "Named versions of the system, to which the `upgrade` fault can switch a node. Each can set `image`, `command`, `user`, `env` and `files`. A version inherits the keys that it does not set, and `env` and `files` are merged by name. The nodes start with the version `initial`, and `--image` changes only that version. A version applies to all roles, so it cannot set an `image`, `command` or `user` that a role sets. With Compose, it cannot set `image` if the nodes' services have different images.",
  ),
  variants: variantsSchema,
} as const;

/** How clients send operations and interpret the responses. */
const clientKeys = {
  headers: key(texts, "HTTP headers to send with every operation."),
  auth: key(auth, "A login request that returns a token."),
  users: key(users, "Gives each client its own account, login and cookies, instead of `auth`."),
  connection: key(connectionSchema, "How clients connect for requests in `sql` and `redis`."),
  tls: key(
    { title: "true, or a mapping with ca, cert, key or name", anyOf: [{ type: "boolean" }, tls] },
    "Whether clients use TLS. It also applies to the `leader` and `ready` requests of all roles. Nodes with an `https://` address always use TLS.",
    false,
  ),
  operations: {
    title: "a request for each operation, or the list of operations that a client program supports",
    description:
      "A request for each operation. With `client`, the program's operations, as a list or a mapping.",
    anyOf: [
      { type: "object", additionalProperties: operation },
      { type: "array", minItems: 1, items: text },
    ],
  },
  journeys: key(
    journeys,
    "Named lists of custom operations, which one client runs in order. They make `operations` optional. In a step, `from` takes its value from the same execution of the journey. A step with `final` is sent again after the load, once for each execution that reached it.",
  ),
  client: key(
    { title: "a command, or { command: ... }", anyOf: [text, program] },
    "A program that performs the operations, for protocols such as gRPC.",
  ),
  fail: key(
    patterns,
    "Regular expressions for responses that mean that the operation had no effect and never will.",
  ),
  errorIf: key(
    text,
    "An expression that is true if a response reports an error despite a status from 200 to 299. The operation's outcome is then unknown. An empty list or object does not count as true. The expression does not apply to a login or a sign-up. If it matches the response to an `eventually` request, that request counts as having no response.",
  ),
  tryNextNode: key(
    patterns,
    "Like `fail`, but another node may accept the operation, so the client tries that node next.",
  ),
} as const;

/** What Whitewater collects from the nodes. */
const outputKeys = {
  logs: key(patterns, "Glob patterns of log files to save from each node."),
  assertions: key(
    { type: "boolean" },
    "Whether to check assertions from the Antithesis SDKs.",
    false,
  ),
  states: statesSchema,
  version: key(
    text,
    "A command that prints the system's version, for the report. Default: the image digest.",
  ),
} as const;

/** The required keys by kind of file: `running` describes an existing cluster, and `part` extends another file. */
const requiredKeys = {
  whole: ["system", "image", "port", "operations"],
  compose: ["system", "nodes", "port", "operations"],
  running: ["system", "operations"],
  roles: ["system", "operations"],
  kubernetes: ["system", "operations"],
  part: [],
} as const;

const requiredOfRoles: Readonly<Record<string, string[]>> = { kubernetes: ["pods"], part: [] };

const rateKey = key(
  rate,
  "The operations per second of the default run, and of every run of a search. Default: a rate that the system sustains, measured before the first fault.",
);

const applicationKeys = {
  stores: storesSchema,
  load: key(
    loadSchema,
    "A test suite or a load tool that sends the requests to an application, instead of `operations`.",
  ),
  drained: key(
    { title: "a mapping with in, run and expect, or a list of them", ...drainedSchema },
    "Commands whose output shows that an application has finished its background work, such as a count of the queued jobs.",
  ),
  explore: key(explore, "What `whitewater explore` observes and ignores."),
  learn: key(
    { title: "a mapping of names or writes to values", type: "object" },
    "Values that `init --learn` puts in its requests. `region: eu-west` fills each field or parameter named `region`, and a key such as `POST /orders` lists fields for that request's body. A run ignores them.",
  ),
  standIns: key(
    standInsSchema,
    "The stand-ins for an application's outside services, such as a payment provider.",
  ),
} as const;

function topKeys(models: Iterable<string>) {
  return {
    system: key(text, "The name of the system in reports and campaigns."),
    summary: key(text, "A one-sentence description of the system."),
    network: key(
      { enum: ["isolated", "open"] },
      "What containers and a local application can reach: only the test, or with `open` also the internet and this machine's servers.",
      "isolated",
    ),
    extends: key(text, "Another system file, whose keys this file inherits and overrides."),
    ...software,
    ...dataAndVersions,
    nodes: key(
      nodes,
      "The number of nodes, their Compose services, or the addresses of an existing cluster.",
      3,
    ),
    commands: key(
      scripts("a mapping of commands"),
      "For an existing cluster: `kill`, `start`, `pause`, `resume` and admin commands, which run on this machine.",
    ),
    maintenance: maintenanceSchema,
    admin: key(
      scripts("a mapping of commands"),
      "Commands by name, which the `admin` fault runs in a node. They run as the container's user, and can use expressions.",
    ),
    port: key(
      integer(1, 65_535),
      "The port that clients connect to. Not needed for an existing cluster.",
    ),
    setup: key(
      { title: "a command, or a list of commands", anyOf: [text, { type: "array", items: text }] },
      "Commands that initialize the cluster. Each runs in the first node, and is retried until it succeeds. For an application in `local`, they run once on this machine before it starts.",
    ),
    ready: key(
      ready,
      "A readiness probe with exactly one of `command`, `http`, `sql`, `redis` and `log`. Default: a node is ready when it responds.",
    ),
    restart: key(
      oneOf(["always"]),
      "With `always`, Whitewater restarts a node half a second after it exits unexpectedly. Default: an unexpected exit is a finding.",
    ),
    leader: key(leader, "A request that reports whether a node is the leader."),
    rate: rateKey,
    timeouts: key(timeoutsSchema, "Time limits for a slow system, each from 1ms to 24h."),
    model: key(
      modelSchema(models),
      "A built-in model, several transaction models, or the path of a custom model.",
    ),
    check: key(
      {
        title: "a list of checks",
        type: "array",
        items: { title: "a check", type: "object", ...invariantSchema },
      },
      "More checks for the default run, written as in a workload. A `recovery` or `stats` check replaces the default one. An entry with `name`, `in`, `run` and `expect` is an invariant of an application, and applies to every workload.",
    ),
    ...applicationKeys,
    ...guaranteeKeys,
    ...clientKeys,
    ...outputKeys,
  } as const;
}

/** The schema of each key of a system file. */
export type SystemKeys = ReturnType<typeof topKeys> &
  ReturnType<typeof topologyKeys<ReturnType<typeof topKeys>>>;

/** JSON Schema (draft 7) of a system file. */
export function systemSchema(
  models: Iterable<string>,
  kind: keyof typeof requiredKeys = "whole",
): Schema {
  const keys = topKeys(models);
  return {
    $schema: "http://json-schema.org/draft-07/schema#",
    ...mapping(
      "a system: a mapping with at least system, image, port, model and operations",
      { ...keys, ...topologyKeys(keys, requiredOfRoles[kind] ?? ["nodes"]) },
      ...requiredKeys[kind],
    ),
  } as const;
}

/** One model, or several transaction models for a database that supports them. */
function modelSchema(models: Iterable<string>) {
  const modulePath = matching("a JavaScript module such as ./model.mjs", "\\.[cm]?[jt]s$");
  const items = oneOf(Object.keys(transactionModels));
  return when(
    { type: "array" },
    { type: "array", minItems: 1, uniqueItems: true, items },
    when({ type: "string", pattern: pathPattern.source }, modulePath, oneOf(models)),
  );
}
