import { hasOwnChecker } from "../models.ts";
import {
  boolean,
  duration,
  integer,
  type KeySchemas,
  kebabCase,
  key,
  mapping,
  oneOf,
  rate,
  type Schema,
  sentence,
} from "../yaml/schema.ts";
import { nemesisSchema } from "./nemesis-schema.ts";
import { nodesMax, type RegisteredSubject, type Registries } from "./registries.ts";

/** How many clients ask, and how often. */
export const loadKeys: KeySchemas = {
  clients: key(
    integer(1, 1000),
    "Threads at the start. With more than 10 nodes, the default is one per node.",
    10,
  ),
  clientsMax: key(
    integer(1, 10_000),
    "Threads at most in the open loop. Default: ten times clients.",
  ),
  route: key(
    oneOf(["pinned", "follow", "leader", "random"]),
    "The node a client asks first.",
    "pinned",
  ),
  duration: key(
    duration,
    "How long the clients run, at most 24h. Default: as long as a sequential schedule needs, otherwise 60s.",
  ),
  rate: key(rate, "Operations a second, whatever the answers (open loop). Default: closed loop."),
  timeout: key(duration, "Bound of one operation, resends included.", "1s"),
};

/** Which keys of the store they ask for: `keys`. */
export const storeKeys: KeySchemas = {
  count: key(integer(1, 100_000), "Keys in use at a time.", 6),
  choose: key(
    oneOf(["uniform", "zipf", "sequential"]),
    "How an operation picks its key.",
    "uniform",
  ),
  rotateAfterOps: key(
    integer(1, 1_000_000_000),
    "A key is replaced by a fresh one after so many operations. Default: never.",
  ),
};

/** One of `operations`, beside its function. */
export const operationKeys: KeySchemas = {
  weight: key(integer(1, 1_000_000), "Relative frequency.", 1),
  value: key(oneOf(["unique"]), "What is written: a value never used before."),
  version: key(
    oneOf(["last-seen", "latest", "random"]),
    "Of a conditional put: the one the client saw last, the one any client saw last, or " +
      "one around the client's.",
  ),
  length: key(
    {
      title: "a number of keys such as 2, or a range such as 1..4",
      anyOf: [{ type: "integer" }, { type: "string", pattern: "^\\d+\\.\\.\\d+$" }],
    },
    "Of a transaction: how many keys it draws. Default: 1..4.",
  ),
  keys: key(integer(1, 100_000), "Of a transaction: among how many keys. Default: keys.count."),
  shape: key(
    oneOf(["mixed", "read", "write", "read-then-write"]),
    "Of a transaction: it reads or writes each key, reads all, writes all, or reads all and then writes one. Default: mixed.",
  ),
};

/** What follows the load: `after`. */
export const afterKeys: KeySchemas = {
  heal: { title: "true", const: true, description: "Faults are always healed." },
  settle: key(duration, "Between heal and the final reads.", "5s"),
  readEveryKey: key(
    boolean,
    "One read per key at the end. Default: true where the model can be read.",
  ),
};

/** Of a workload file: what it may refer to comes from the registries. */
export function workloadSchema(registries: Registries): Schema {
  const { subjects, schedules, models } = registries;
  const functions = new Set([...models.values()].flatMap((model) => model.functions));
  const f = key(oneOf(functions), "The function, one of the model's.");
  const keys = {
    name: key(kebabCase, "Equals the file's name."),
    summary: key(sentence, "What it is good for."),
    subject: key(oneOf(subjects.keys()), "The system under test."),
    system: key(
      { title: "the path of a system file", type: "string" },
      "Instead of subject: a store of your own, described in a file.",
    ),
    nodes: key(integer(1, nodesMax), "Nodes of the cluster. Default: the subject's."),
    options: {
      title: "a mapping of the subject's options",
      description: "What its nodes are told at start. Default: the subject's own.",
      type: "object",
    },
    ...loadKeys,
    model: key(
      oneOf(models.keys()),
      "What the clients speak. Default: the model of the first check that has one.",
    ),
    keys: mapping("a mapping with count, choose, rotateAfterOps", storeKeys),
    operations: {
      title: "a list of operations",
      description: "What clients do, drawn by weight.",
      type: "array",
      minItems: 1,
      items: mapping("a mapping with f", { f, ...operationKeys }, "f"),
    },
    nemesis: {
      description: "What breaks: faults, or the name of a schedule. Default: nothing.",
      title: "a mapping with faults, or the name of a schedule",
      if: { type: "string" },
      // biome-ignore lint/suspicious/noThenProperty: a keyword of JSON Schema
      then: oneOf(schedules.keys()),
      else: { $ref: "#/definitions/nemesis" },
    },
    after: key(
      mapping("a mapping with heal, settle, readEveryKey", afterKeys),
      "What follows the load.",
    ),
    check: {
      title: "a list of checks",
      type: "array",
      minItems: 1,
      items: checkSchema(registries),
    },
  };
  const title = "a workload: a mapping with at least name, subject, duration, operations and check";
  return {
    $schema: "http://json-schema.org/draft-07/schema#",
    ...mapping(title, keys, "name", "subject", "operations", "check"),
    allOf: [...subjects.values()].map(subjectOptions),
    definitions: { nemesis: nemesisSchema(registries) },
  };
}

/** Which options there are depends on the subject. */
function subjectOptions({ name, options }: RegisteredSubject): Schema {
  const none = { title: `no option: ${name} has none`, maxProperties: 0 };
  const known = { additionalProperties: false, properties: options };
  return {
    if: { required: ["subject"], properties: { subject: { const: name } } },
    // biome-ignore lint/suspicious/noThenProperty: a keyword of JSON Schema
    then: { properties: { options: Object.keys(options).length === 0 ? none : known } },
  };
}

function checkSchema({ checkers, models }: Registries): Schema {
  const sequential = [...models.keys()].filter((name) => !hasOwnChecker(name));
  return {
    title: "a mapping with checker",
    type: "object",
    required: ["checker"],
    discriminator: { propertyName: "checker" },
    oneOf: [...checkers.values()].map(({ name, options, required }) => ({
      additionalProperties: false,
      required: required.map(writtenOption),
      properties: {
        checker: { const: name },
        ...Object.fromEntries(
          Object.entries(options).map(([option, schema]) => [
            writtenOption(option),
            optionSchema(option, schema as Schema, sequential),
          ]),
        ),
      },
    })),
  };
}

/** A checker's option `withinMs` is `within: 10s` in YAML, and one that ends with `PerSecond` is a rate. */
export function writtenOption(name: string): string {
  return name.replace(/(Ms|PerSecond)$/, "");
}

function optionSchema(name: string, schema: Schema, models: Iterable<string>): Schema {
  const { description } = schema;
  if (name === "model") return { ...oneOf(models), description };
  if (name.endsWith("PerSecond")) return { ...rate, description };
  return name.endsWith("Ms") ? { ...duration, description } : schema;
}
