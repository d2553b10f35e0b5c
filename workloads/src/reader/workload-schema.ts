import { seedMax } from "../../../cluster/interfaces/utilities/rng.ts";
import { pathPattern } from "../custom-check.ts";
import {
  boolean,
  duration,
  integer,
  kebabCase,
  key,
  mapping,
  oneOf,
  text,
  when,
  whenTagIs,
} from "../yaml/schema.ts";
import type { ValueOf } from "../yaml/schema-value.ts";
import { checkEntrySchema } from "./check-entries.ts";
import { countsMax, groupsSchema, loadKeys, phasesSchema } from "./load/schema.ts";
import { systemNameSchema } from "./named-system.ts";
import { nemesisSchema } from "./nemesis-schema.ts";
import { keysSchema, operationSchema } from "./operation-schema.ts";
import { nodesMax, type RegisteredSystem, type Registries } from "./registries.ts";

/** A workload file that has passed its schema. */
export type WrittenWorkload = ValueOf<ReturnType<typeof workloadSchema>>;

/** The entries of `after`. */
export const afterKeys = {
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
    "Whether to write once more, after the final reads, to the objects that were being written when a fault hit. This finds locks that a fault left behind. A declared rejection shows that an object is not locked. Errors of an operation that cannot be repeated, such as a delete, are ignored.",
    false,
  ),
} as const;

const trialNames = { title: "a list of names", type: "array", items: { type: "string" } } as const;
const trialsSchema = mapping("a mapping with only, serial or calls", {
  only: key(
    trialNames,
    "Limits `explore` to these writes, pairs of writes, forced orders or faults, as `--only` does. Default: all.",
  ),
  edge: key(
    { title: "CALLER:CALLEE", type: "string" },
    "Makes `explore` fail only the calls from one service to another, such as `api:db`, and try no races.",
  ),
  races: key(boolean, "Whether `explore` tries only races, and no faults.", false),
  sample: key(
    boolean,
    "Whether the run may pass although `duration` ends before each pair has had its first round.",
    false,
  ),
  tested: key(
    trialNames,
    "The faults and forced orders that passed in earlier campaigns, oldest first. `explore` tries them last.",
  ),
  known: key(
    trialNames,
    "The faults that earlier campaigns knew of. `explore` treats any other fault as new, and tries it first.",
  ),
  baseline: key(
    trialNames,
    "The results of `explore` that do not affect the verdict, by their names in a baseline file.",
  ),
  saved: key(
    {
      title: "a mapping of seeds by pair",
      type: "object",
      additionalProperties: integer(0, seedMax),
    },
    "For saved regression tests: the seed that generates the arguments of each pair of operations. A saved test runs fewer trials than an exploration.",
  ),
  fields: key(
    { title: "a mapping of fields by pair", type: "object", additionalProperties: trialNames },
    "For saved regression tests: the response fields that showed the bug of each pair of operations. If `explore` cannot compare these fields, the pair counts as untested.",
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
    "Divides the trials of `explore` into parts, and runs one part. Default: all.",
  ),
  serial: key(
    boolean,
    "Whether `explore` sends the two requests of each race one after the other. Any finding is then a false alarm, so this tests your setup.",
    false,
  ),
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
export function workloadSchema(registries: Registries) {
  const { systems, models } = registries;
  const items = operationSchema(registries);
  const operations = { title: "a list of operations", type: "array", minItems: 1, items } as const;
  const keys = {
    name: key(kebabCase, "The name of the workload, in kebab-case. Use the name of the file."),
    summary: key(text, "A one-sentence description of the workload."),
    system: systemKey(registries),
    search: key(
      boolean,
      "Whether the seed chooses the settings that this file omits: the cluster size, options, load, faults and checks. On a real cluster, the seed chooses short fault sequences, and `duration` is their total time. Default: `false`.",
    ),
    trials: key(
      trialsSchema,
      "Makes the run an exploration, as `whitewater explore` does, instead of running the load and the faults. `duration` is then its `--budget`. Default: no trials.",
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
      "The built-in model whose operations the clients run, or the path of a custom model, which adds a `linearizable` check. Default: the first built-in model that an entry of `check` names, or the system's only model. If only custom checks apply, the first of the system's models that has all of the workload's operations.",
    ),
    keys: keysSchema,
    operations: key(
      operations,
      "The operations that clients run. Each operation is chosen at random by weight. Required, unless all groups or phases have their own.",
    ),
    groups: groupsSchema(operations),
    phases: phasesSchema(operations, phaseFaultKeys(registries)),
    repeat: key(
      integer(1, countsMax.phases),
      "How many times the list of `phases` runs. The phase `calm` then becomes `calm-1`, `calm-2` and so on, and a check with `phase: calm` applies to each of them. Default: once.",
    ),
    nemesis: nemesisKey(registries),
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
  } as const;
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
      ...[...systems.values()].map(systemOptions),
    ],
    definitions: { nemesis: nemesisSchema(registries) },
  } as const;
}

function systemKey(registries: Registries) {
  return key(
    {
      ...systemNameSchema(registries),
      type: ["string", "object"],
    },
    "The system to test: a name from `whitewater list systems`, or the path of a system file, relative to this file. It can also be a mapping that `extends` a system file, such as one with another `model` and its `operations`.",
  );
}

function nemesisKey({ schedules }: Registries) {
  return {
    description:
      "The fault schedule: a mapping, the name of a built-in schedule, or `default` for the faults of the system file's default run. Default: no faults.",
    title: "a mapping with faults, or the name of a schedule",
    ...when({ type: "string" }, oneOf([...schedules.keys(), "default"]), {
      $ref: "#/definitions/nemesis",
    }),
  } as const;
}

/** The available options depend on the system. */
function systemOptions({ name, options }: RegisteredSystem) {
  const none = { title: `no options, because ${name} has none`, maxProperties: 0 } as const;
  const known = { additionalProperties: false, properties: options } as const;
  const keys = { options: Object.keys(options).length === 0 ? none : known } as const;
  return whenTagIs("system", name, keys);
}

/** The keys of a phase that describe its faults. */
function phaseFaultKeys({ schedules }: Pick<Registries, "schedules">) {
  const nemesis = "#/definitions/nemesis";
  const written = when(
    { type: "array" },
    { $ref: `${nemesis}/properties/faults` },
    { $ref: nemesis },
  );
  return {
    faults: {
      title: "a list of faults, the name of a schedule, or a mapping like nemesis",
      description:
        "The faults of this phase: a list as in `nemesis.faults`, the name of a built-in schedule, or a mapping with the keys of `nemesis`. They are healed when the phase ends. The `quiet` periods of a built-in schedule do not apply. Default: no faults.",
      ...when({ type: "string" }, oneOf(schedules.keys()), written),
    },
    script: {
      title: "a list of steps",
      description:
        "The fault script of this phase, as in `nemesis.script`, instead of `faults`. Its steps cannot have `at`.",
      ...when({}, { $ref: `${nemesis}/properties/script` }),
    },
  };
}
