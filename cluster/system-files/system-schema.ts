import { pathPattern } from "../../workloads/custom-check.ts";
import { imageForms, imageSchema } from "../../workloads/reader/image.ts";
import { nodesMax } from "../../workloads/reader/registries.ts";
import { transactionModels } from "../../workloads/transaction-models.ts";
import { withAlias } from "../../workloads/yaml/aliases.ts";
import {
  boolean,
  integer,
  type KeySchemas,
  kebabCase,
  key,
  mapping,
  oneOf,
  rate,
  type Schema,
  sentence,
  when,
} from "../../workloads/yaml/schema.ts";
import { aliases } from "../interfaces/aliases.ts";
import { drainedSchema, invariantSchema } from "./command-checks.ts";
import { dataSchema } from "./data-directory.ts";
import { guaranteeKeys } from "./guarantees.ts";
import { kubernetesSchema } from "./kubernetes/kubernetes-keys.ts";
import {
  auth,
  journeys,
  leader,
  operation,
  patterns,
  ready,
  text,
  texts,
  users,
} from "./request-schemas.ts";
import { topologyKeys } from "./roles/topology-schema.ts";
import { standInsSchema } from "./stand-ins/stand-in-schema.ts";
import { loadSchema } from "./suite/suite-key.ts";
import { timeoutsSchema } from "./timeouts.ts";
import { variantsSchema } from "./variants.ts";
import { versionsSchema } from "./versions.ts";

/** One image, or a list from which the first available image is used. */
const images: Schema = {
  title: "the name of an image, { build: folder }, { packages: [...] }, or a list of these",
  anyOf: [...imageForms, { type: "array", minItems: 1, items: imageSchema }],
};

const file = mapping(
  "a file",
  {
    from: key(text, "The file to copy, relative to this file."),
    template: withAlias(
      aliases.keys.template,
      key(boolean, "Whether to evaluate the `${...}` expressions in the file.", false),
    ),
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
    "The server name that the nodes' certificates are issued for. Default: each node's name or address.",
  ),
});

const nodes: Schema = {
  title: `a number from 1 to ${nodesMax}, or a list of at most ${nodesMax} Compose services or addresses such as http://10.0.0.1:2379`,
  anyOf: [integer(1, nodesMax), { type: "array", minItems: 1, maxItems: nodesMax, items: text }],
};

/** Script names must be distinguishable from selectors and durations in a schedule. */
const scripts = (title: string): Schema => ({
  title,
  type: "object",
  propertyNames: kebabCase,
  additionalProperties: text,
});

const program = mapping(
  "a client program",
  {
    command: key(
      text,
      "The command that starts the program. It runs with `sh` in the folder of this file. The program reads one JSON request per line and writes one JSON response per line.",
    ),
    image: key(
      images,
      "Runs the program in a container with this image, on the run's network. It takes the same forms as the top-level `image`. Default: the program runs on this machine.",
    ),
    outstanding: key(
      integer(1, 1000),
      "The number of clients per process. Above 1, a process has several requests in flight.",
      1,
    ),
    shared: key(
      boolean,
      "Whether one process serves all clients. Responses may then come in any order.",
      false,
    ),
  },
  "command",
);

/** What nodes run. */
const software: KeySchemas = {
  image: key(
    images,
    "The nodes' image: a name, `{ build: FOLDER }` for a folder with a Dockerfile, or `{ packages: [...] }` for Debian packages. For a list, Whitewater uses the first image that is available. It uses an image for another CPU architecture only if no later entry works. Not needed with `compose` or `kubernetes`, or for an existing cluster.",
  ),
  compose: key(
    {
      title: "a file, or a list of files",
      anyOf: [text, { type: "array", minItems: 1, items: text }],
    },
    "A Docker Compose file or a list of files to merge, instead of `image`, `command`, `user`, `env`, `files` and `restart`. List the services that are nodes in `nodes`.",
  ),
  kubernetes: kubernetesSchema,
  ignore: key(
    { title: "a list of keys and services", type: "array", items: text },
    "The parts of the Compose file to ignore: service keys such as `privileged`, and services that are not nodes.",
  ),
  command: key(
    text,
    "The nodes' command. A single line is passed as arguments to the image's entrypoint, as in Compose. A YAML block (`|`) is a script that replaces the entrypoint and runs with `sh` at every start. Default: the image's command.",
  ),
  local: key(
    text,
    "The command that starts a node as a local process, for runs without Docker. Default: Docker is required.",
  ),
  user: key(text, "The user that the nodes run as, as in Compose. Default: the image's user."),
  env: key(texts, "Environment variables for the nodes, in addition to those of the image."),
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
};

const dataAndVersions: KeySchemas = {
  data: key(
    dataSchema,
    "The nodes' data directory, which disk faults affect and an upgrade keeps: an absolute path, or a mapping with `path` and `size`. Not available for an existing cluster. Default: the Compose service's only writable volume, or the image's only `VOLUME`.",
  ),
  versions: key(
    versionsSchema(software),
    "Other images or configurations by name. The `upgrade` fault restarts nodes into them. Not available for an existing cluster.",
  ),
  variants: variantsSchema,
};

/** How clients send operations and interpret the responses. */
const clientKeys: KeySchemas = {
  headers: key(texts, "HTTP headers to send with every operation."),
  auth: key(
    auth,
    "A login request that returns a token. Whitewater sends it once for all clients, and again after a response with status 401.",
  ),
  users: key(users, "Gives each client its own account, login and cookies, instead of `auth`."),
  tls: key(
    { title: "true, or a mapping with ca, cert, key or name", anyOf: [{ type: "boolean" }, tls] },
    "Whether clients use TLS. `true` trusts the same certificate authorities as this machine. Nodes with an `https://` address always use TLS. Whitewater warns about certificates among the system's files that expire within an hour.",
    false,
  ),
  operations: {
    title: "a request for each operation, or the list of operations that a client program supports",
    description:
      "A request for each operation, by operation name. With `client`, the operations that the program supports: a list of names, or a mapping that declares custom operations.",
    anyOf: [
      { type: "object", additionalProperties: { ...operation, type: ["object", "null"] } },
      { type: "array", minItems: 1, items: text },
    ],
  },
  journeys: key(
    journeys,
    "Lists of steps by name. One client runs the steps in order. A step has a `name` and the keys of a custom operation. With `journeys`, `operations` is optional.",
  ),
  client: key(
    { title: "a command, or { command: ... }", anyOf: [text, program] },
    "A client program that performs the operations, for protocols such as gRPC or SQL: a command or a mapping. Default: Whitewater sends the requests in `operations`.",
  ),
  fail: key(
    patterns,
    "Regular expressions for responses that mean that the operation had no effect and never will. They are matched against `STATUS BODY`, or against the line for `tcp`.",
  ),
  tryNextNode: withAlias(
    aliases.keys.tryNextNode,
    key(
      patterns,
      "Like `fail`, but another node may accept the operation, so the client tries that node next.",
    ),
  ),
};

/** What Whitewater collects from the nodes. */
const outputKeys: KeySchemas = {
  logs: key(
    patterns,
    "Glob patterns of log files in the container, such as `/var/log/postgresql/*.log`. Whitewater saves them in addition to the node's output.",
  ),
  assertions: key(
    { type: "boolean" },
    "Whether to check the assertions that nodes and client programs make with the Antithesis SDKs. Not available for an existing cluster.",
    false,
  ),
  version: key(
    text,
    "A command that prints the system's version, for the report. Default: the image digest.",
  ),
};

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
  "The operations per second of the default run. Default: `40/s` for an application and otherwise set by the model, or less if the warm-up finds a bottleneck.",
);

const applicationKeys: KeySchemas = {
  load: key(
    loadSchema,
    "A test suite or a load tool that sends the requests to an application, instead of `operations`.",
  ),
  drained: key(
    { title: "a mapping with in, run and expect, or a list of them", ...drainedSchema },
    "The commands that show that an application has finished its background work.",
  ),
  standIns: key(
    standInsSchema,
    "Fake outside services of an application, such as a payment provider.",
  ),
};

/** JSON Schema (draft 7) of a system file. */
export function systemSchema(
  models: Iterable<string>,
  kind: keyof typeof requiredKeys = "whole",
): Schema {
  const keys: KeySchemas = {
    system: key(text, "The name of the system in reports and campaigns."),
    summary: key(sentence, "A one-sentence description of the system."),
    extends: key(
      text,
      "Another system file to inherit from. Keys in this file override the inherited keys, and required keys can be inherited. `system` then defaults to the name of this file. Each path is relative to the file that contains it.",
    ),
    ...software,
    ...dataAndVersions,
    nodes: key(
      nodes,
      "The number of nodes, which are named `n1`, `n2` and so on and reach each other by these names. With `compose`, the list of services that are nodes. For an existing cluster, the list of node addresses.",
      3,
    ),
    commands: key(
      scripts("a mapping of commands"),
      "For an existing cluster: commands by name, which run with `sh` on this machine. `kill` and `start` enable the `kill` fault, and `pause` and `resume` enable the `pause` fault. Other names are admin commands. Default: Whitewater never stops a node.",
    ),
    admin: withAlias(
      aliases.keys.admin,
      key(
        scripts("a mapping of commands"),
        "Admin commands by name, such as the promotion of a replica. The `admin` fault runs them with `sh` in a node.",
      ),
    ),
    port: key(
      integer(1, 65_535),
      "The port that clients connect to. Not needed for an existing cluster.",
    ),
    setup: key(
      { title: "a command, or a list of commands", anyOf: [text, { type: "array", items: text }] },
      "One or more commands that initialize the cluster. They run with `sh` in the first node. Each is retried until it exits with code 0, for at most `timeouts.setup`.",
    ),
    ready: key(
      ready,
      "A readiness probe with exactly one of `command`, `http` and `log`. It runs after `setup` and after each restart. `false` removes an inherited probe. Default: a node is ready when it responds.",
    ),
    restart: key(
      oneOf(["always"]),
      "With `always`, Whitewater restarts a node that exits unexpectedly, and the report counts the restarts. Default: an unexpected exit after the load has started is a finding.",
    ),
    leader: key(
      leader,
      "A request that reports whether a node is the leader. A client program reports this with its `status` operation instead. Without either, the default run infers the leader from which node accepts writes.",
    ),
    rate: rateKey,
    timeouts: key(timeoutsSchema, "Time limits for a slow system, each from 1ms to 24h."),
    model: key(
      modelSchema(models),
      "The model that the system implements. `whitewater list models` explains when to choose each model. A database with transactions can list several transaction models, and the default run uses the first. With the path of a custom model, or without `model`, all operations are custom operations.",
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
  };
  return {
    $schema: "http://json-schema.org/draft-07/schema#",
    ...mapping(
      "a system: a mapping with at least system, image, port, model and operations",
      { ...keys, ...topologyKeys(keys, requiredOfRoles[kind] ?? ["nodes"]) },
      ...requiredKeys[kind],
    ),
  };
}

/** One model, or several transaction models for a database that supports them. */
function modelSchema(models: Iterable<string>): Schema {
  const modulePath = {
    title: "a JavaScript module such as ./model.mjs",
    pattern: "\\.[cm]?[jt]s$",
  };
  const items = oneOf(Object.keys(transactionModels));
  return when(
    { type: "array" },
    { type: "array", minItems: 1, uniqueItems: true, items },
    when({ type: "string", pattern: pathPattern.source }, modulePath, oneOf(models)),
  );
}
