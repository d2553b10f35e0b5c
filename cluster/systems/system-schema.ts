import { imageForms, imageSchema } from "../../workloads/reader/image.ts";
import { nodesMax } from "../../workloads/reader/registries.ts";
import { transactionModels } from "../../workloads/transaction-models.ts";
import {
  duration,
  integer,
  type KeySchemas,
  kebabCase,
  key,
  mapping,
  oneOf,
  type Schema,
  sentence,
} from "../../workloads/yaml/schema.ts";
import { guaranteeKeys } from "./guarantees.ts";
import { readyTimeoutDefault } from "./ready.ts";
import { timeoutsSchema } from "./timeouts.ts";

const text: Schema = { title: "a text", type: "string" };
const texts: Schema = {
  title: "a mapping of texts",
  type: "object",
  additionalProperties: { type: ["string", "number", "boolean"], title: "a text" },
};
const patterns: Schema = { title: "a list of patterns", type: "array", items: text };
const request: Schema = {
  title: "a method and a path such as GET /keys/${key}",
  type: "string",
  pattern: "^[A-Z]+ /",
};
const body: Schema = { title: "a text, sent as it is, or a value, sent as JSON" };

const http: KeySchemas = {
  http: key(request, "Sent to the node."),
  headers: key(texts, "Sent with it; a text that gives null leaves one out."),
  body: key(body, "Sent with it."),
};
const asked: KeySchemas = {
  ...http,
  tcp: key(text, "A line, sent to the node instead of http; a line comes back."),
};

const operation = mapping("a request: a mapping with at least http or tcp", {
  ...asked,
  refused: key(text, "Gives the model's word of refusal such as ErrVersion, or null."),
  ok: key(
    text,
    "Whether the answer says that it happened. Default, with http: any status from 200 to 299.",
  ),
  value: key(text, "What was read."),
});

const leader = mapping(
  "a request that tells who leads: a mapping with http or tcp, and leads",
  {
    ...asked,
    leads: key(text, "Whether the node that was asked leads."),
    term: key(text, "A number that grows with each new leader."),
  },
  "leads",
);

const auth = mapping(
  "a request for a token: a mapping with http and token",
  { ...http, token: key(text, "Finds it in the answer. Requests name it in a header.") },
  "http",
  "token",
);

const probe = mapping("a mapping with command, http or log", {
  command: key(text, "Runs with sh in each node. The node is ready when it exits with code 0."),
  log: key(
    text,
    "A regular expression. The node is ready once it has printed a matching line since its latest start.",
  ),
  ...http,
  port: key(integer(1, 65_535), "The port for http. Default: the port for clients."),
  ok: key(
    text,
    "Whether the response means that the node is ready. Default: any status from 200 to 299.",
  ),
  timeout: key(duration, "For one command or request.", readyTimeoutDefault),
});

/** Not `anyOf`, which would hide the mistake inside a mapping. */
const ready: Schema = { if: { const: false }, else: probe };

/** One, or a list of which the first that can be had is taken. */
const images: Schema = {
  title: "the name of an image, { build: folder }, { packages: [...] }, or a list of these",
  anyOf: [...imageForms, { type: "array", minItems: 1, items: imageSchema }],
};

const file = mapping(
  "a file",
  { from: text, fill: { title: "true or false", type: "boolean" } },
  "from",
);

const tls = mapping("certificates, in PEM", {
  ca: key(text, "File with who signed those of the nodes. Default: whom this machine trusts."),
  cert: key(text, "File with that of the clients, for nodes that ask for one."),
  key: key(text, "File with its key."),
  name: key(text, "What each node's is for. Default: the node's name, or its address."),
});

const nodes: Schema = {
  title: `a number from 1 to ${nodesMax}, or a list of at most ${nodesMax} Compose services or addresses such as http://10.0.0.1:2379`,
  anyOf: [integer(1, nodesMax), { type: "array", minItems: 1, maxItems: nodesMax, items: text }],
};

/** By names that a schedule can tell from selectors and durations. */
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
      "For sh, in the folder of this file: reads operations and writes answers, a JSON line each.",
    ),
    image: key(images, "Runs it in a container of its own. Default: on this machine."),
    outstanding: key(
      integer(1, 1000),
      "So many clients have one process, which is asked again before it has answered.",
      1,
    ),
    shared: key(
      { title: "true or false", type: "boolean" },
      "One process serves all clients.",
      false,
    ),
  },
  "command",
);

/** What nodes run. */
const software: KeySchemas = {
  image: key(images, "Of a list, the first that can be had is taken."),
  compose: key(
    text,
    "In place of all this a Compose file: its services that nodes names run as it says.",
  ),
  ignore: key(
    { title: "a list of keys and services", type: "array", items: text },
    "What to leave out of the Compose file: keys of its services, and services beside the nodes.",
  ),
  command: key(
    text,
    "One line: words for the image's entrypoint, as in Compose. A block (|): a script for sh, in its place.",
  ),
  local: key(text, "Without Docker: a program of this machine for each node, and its arguments."),
  user: text,
  env: texts,
  files: {
    title: "paths in the container, each with a file beside this one",
    type: "object",
    additionalProperties: {
      title: "the path of a file, or { from: path, fill: true }",
      anyOf: [text, file],
    },
  },
};

/** What a file has to say: `running` names nodes that are there, `part` extends another file. */
const requiredKeys = {
  whole: ["system", "image", "port", "model", "operations"],
  compose: ["system", "nodes", "port", "model", "operations"],
  running: ["system", "model", "operations"],
  part: [],
} as const;

/** JSON Schema (draft 7) of a system file. */
export function systemSchema(
  models: Iterable<string>,
  kind: keyof typeof requiredKeys = "whole",
): Schema {
  const keys: KeySchemas = {
    system: key(text, "Its name in reports and campaigns."),
    summary: sentence,
    extends: key(text, "Another system file, of which this one changes a part."),
    ...software,
    nodes: key(
      nodes,
      "How many, named n1, n2, ...; which services of the Compose file; or where they run already: they are loaded and judged, and never broken without commands.",
      3,
    ),
    commands: key(
      scripts("commands for nodes that run already"),
      "For sh on this machine: kill and start, pause and resume of nodes that run already; others are orders.",
    ),
    orders: key(
      scripts("a mapping of commands"),
      "For sh in a node, when a schedule has the fault order: the promotion of a replica, say.",
    ),
    port: key(integer(1, 65_535), "Where clients ask."),
    setup: key(
      { title: "a command, or a list of commands", anyOf: [text, { type: "array", items: text }] },
      "Run with sh in the first node. Each is repeated until it exits with code 0, for at most timeouts.setup.",
    ),
    ready: key(
      ready,
      "Checks that a node is ready, after setup and after each restart. false drops an inherited probe.",
    ),
    restart: key(
      oneOf(["always"]),
      "A node that ends by itself is started again and counted. Default: such an end is a finding.",
    ),
    leader,
    timeouts: key(timeoutsSchema, "How long to wait for a slow system."),
    model: key(modelSchema(models), "What clients are promised (whitewater list models)."),
    ...guaranteeKeys,
    headers: texts,
    auth: key(auth, "Asked once, and again after an answer with status 401."),
    tls: key(
      { title: "true, or a mapping with ca, cert, key or name", anyOf: [{ type: "boolean" }, tls] },
      "Speaks HTTPS with the nodes.",
      false,
    ),
    operations: {
      title:
        "the model's operations: a request for each, or a list where a client program does them",
      anyOf: [
        { type: "object", additionalProperties: operation },
        { type: "array", minItems: 1, items: text },
      ],
    },
    client: { title: "a command, or { command: ... }", anyOf: [text, program] },
    fail: key(patterns, "Of answers (STATUS BODY) that did nothing and never will."),
    elsewhere: key(
      patterns,
      "Of answers that did nothing where another node may: it is asked next.",
    ),
    logs: key(patterns, "Files in the container to collect beside what it prints."),
    version: key(text, "A command whose output goes into the report."),
  };
  return {
    $schema: "http://json-schema.org/draft-07/schema#",
    ...mapping(
      "a system: a mapping with at least system, image, port, model and operations",
      keys,
      ...requiredKeys[kind],
    ),
  };
}

/** One model; a database that has transactions may speak several of theirs. */
function modelSchema(models: Iterable<string>): Schema {
  return {
    if: { type: "array" },
    // biome-ignore lint/suspicious/noThenProperty: a keyword of JSON Schema
    then: {
      type: "array",
      minItems: 1,
      uniqueItems: true,
      items: oneOf(Object.keys(transactionModels)),
    },
    else: oneOf(models),
  };
}
