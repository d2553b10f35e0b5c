import { aliases } from "../../cluster/interfaces/aliases.ts";
import { seedMax } from "../../cluster/interfaces/utilities/rng.ts";
import { pathPattern } from "../custom-check.ts";
import { withMergedAlias } from "../yaml/aliases.ts";
import {
  boolean,
  duration,
  integer,
  type KeySchemas,
  kebabCase,
  key,
  mapping,
  oneOf,
  type Schema,
  sentence,
  when,
  whenTagIs,
} from "../yaml/schema.ts";
import { checkEntrySchema } from "./check-entries.ts";
import { groupsSchema, loadKeys, phasesSchema } from "./load/schema.ts";
import { systemNameSchema } from "./named-system.ts";
import { nemesisSchema } from "./nemesis-schema.ts";
import { keysSchema, operationSchema } from "./operation-schema.ts";
import { phaseFaultKeys } from "./phase-faults.ts";
import { nodesMax, type RegisteredSubject, type Registries } from "./registries.ts";

/** The entries of `after`. */
export const afterKeys: KeySchemas = {
  heal: {
    title: "true",
    const: true,
    description: "Whitewater always heals all faults after the load. Default: `true`.",
  },
  settle: key(
    duration,
    "The wait between healing the faults and the final reads, at most 24h.",
    "5s",
  ),
  readEveryKey: key(
    boolean,
    "Whether to read every key at the end, so that lost writes are detected. Default: `true` if the model has a read operation.",
  ),
  lastWrite: key(
    boolean,
    "Whether to write once more, after the final reads, to the objects that were being written when a fault hit. This finds locks that a fault left behind.",
    false,
  ),
};

const trialNames = { title: "a list of names", type: "array", items: { type: "string" } };
const trialsSchema = mapping("a mapping with only, serial or calls", {
  only: key(trialNames, "The writes, pairs, forced orders or faults to try. Default: all."),
  edge: key(
    { title: "CALLER:CALLEE", type: "string" },
    "Fails only the calls on this edge, and sends no races.",
  ),
  races: key(boolean, "Whether only the races are tried, and no faults.", false),
  tested: key(
    trialNames,
    "The faults and forced orders that held in earlier campaigns, oldest first. They go last.",
  ),
  known: key(trialNames, "The faults that earlier campaigns planned. Any others go first."),
  baseline: key(trialNames, "The names of the results to accept, as a baseline has them."),
  saved: key(
    {
      title: "a mapping of seeds by pair",
      type: "object",
      additionalProperties: integer(0, seedMax),
    },
    "For saved tests: the seed of each pair's arguments. Their orders get fewer trials.",
  ),
  fields: key(
    { title: "a mapping of fields by pair", type: "object", additionalProperties: trialNames },
    "For saved tests: the fields without which a pair does not count as tested.",
  ),
  shard: key(
    mapping(
      "a mapping with index and count",
      {
        index: key(integer(1, 9999), "The number of this part."),
        count: key(integer(1, 9999), "The number of parts."),
      },
      "index",
      "count",
    ),
    "The part of the trials to run. Default: all.",
  ),
  serial: key(boolean, "Whether the calls of each race are sent one after the other.", false),
  calls: key(
    boolean,
    "Whether a proxy reads the calls between services, so that trials can fail them.",
    true,
  ),
});

const isSearch = { required: ["search"], properties: { search: { const: true } } };
const hasModelFile = {
  required: ["model"],
  properties: { model: { type: "string", pattern: pathPattern.source } },
};

/** The JSON Schema of a workload file. The registries provide the names that it accepts. */
export function workloadSchema(registries: Registries): Schema {
  const { subjects, schedules, models } = registries;
  const items = operationSchema(registries);
  const operations = { title: "a list of operations", type: "array", minItems: 1, items };
  const keys = {
    name: key(kebabCase, "The name of the workload, in kebab-case. Use the name of the file."),
    summary: key(sentence, "A one-sentence description of the workload."),
    system: key(
      withMergedAlias(aliases.keys.system, systemNameSchema(registries)),
      "The system to test: a name from `whitewater list systems`, or the path of a system file, relative to this file.",
    ),
    search: key(
      boolean,
      "Whether each seed chooses the keys that this file omits: the cluster size, options, load, faults and checks. On a real cluster, it chooses episodes of faults, and `duration` is their total time. Default: `false`.",
    ),
    trials: key(
      trialsSchema,
      "Replaces the load and the faults by the trials of `whitewater explore`, with `duration` as their budget. Default: no trials.",
    ),
    randomStreams: key(
      { enum: ["shared", "separate"] },
      "In the simulator, `separate` gives each link and client its own random stream, so that extra traffic on one does not change the delays of the others. The same seed gives a different run for each value. Default: `shared`, or `separate` in a search.",
    ),
    nodes: key(
      integer(1, nodesMax),
      "The number of nodes, which are named `n1`, `n2` and so on. The system must support this cluster size. Default: set by the system.",
    ),
    options: {
      title: "a mapping of the system's options",
      description: "Settings that the nodes of a built-in system receive at startup.",
      type: "object",
    },
    ...loadKeys,
    model: key(
      when({ type: "string", pattern: pathPattern.source }, {}, oneOf(models.keys())),
      "The built-in model whose operations the clients run, or the path of a custom model, which adds a `linearizable` check. Default: the first built-in model of a check. With custom checks, the system's first model that has all of the workload's operations.",
    ),
    keys: keysSchema,
    operations: key(
      operations,
      "The operations that clients run. Each operation is chosen at random by weight. Required, unless all groups or phases have their own.",
    ),
    groups: groupsSchema(operations),
    phases: phasesSchema(operations, phaseFaultKeys(registries)),
    nemesis: {
      description:
        "The fault schedule: a mapping, or the name of a built-in schedule. Default: no faults.",
      title: "a mapping with faults, or the name of a schedule",
      ...when({ type: "string" }, oneOf(schedules.keys()), { $ref: "#/definitions/nemesis" }),
    },
    after: key(
      mapping("a mapping with heal, settle, readEveryKey, lastWrite", afterKeys),
      "What happens after the load ends.",
    ),
    check: {
      title: "a list of checks",
      description:
        "The checks to run on the history. Each entry has a `checker` and that checker's options, or a `program`.",
      type: "array",
      minItems: 1,
      items: checkEntrySchema(registries),
    },
  };
  const title = "a workload: a mapping with at least name, system, duration, operations and check";
  return {
    $schema: "http://json-schema.org/draft-07/schema#",
    ...mapping(title, keys, "name", "system"),
    if: { anyOf: [{ required: ["groups"] }, { required: ["phases"] }, isSearch] },
    else: { required: ["operations"], properties: { operations: { title: operations.title } } },
    allOf: [
      {
        if: { anyOf: [isSearch, hasModelFile] },
        else: { required: ["check"], properties: { check: { title: keys.check.title } } },
      },
      ...[...subjects.values()].flatMap(subjectOptions),
    ],
    definitions: { nemesis: nemesisSchema(registries) },
  };
}

/** The available options depend on the subject. */
function subjectOptions({ name, options }: RegisteredSubject): Schema[] {
  const none = { title: `no options, because ${name} has none`, maxProperties: 0 };
  const known = { additionalProperties: false, properties: options };
  const keys = { options: Object.keys(options).length === 0 ? none : known };
  return ["system", aliases.keys.system].map((tag) => whenTagIs(tag, name, keys));
}
