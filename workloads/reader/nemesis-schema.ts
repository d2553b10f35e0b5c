import type { Fault } from "../../nemesis/fault.ts";
import {
  boolean,
  duration,
  durationRange,
  type KeySchemas,
  kebabCase,
  key,
  mapping,
  oneOf,
  type Schema,
  sentence,
} from "../yaml/schema.ts";
import type { Registries } from "./registries.ts";
import { shortCrashLasts } from "./short-crashes.ts";

const every = key(
  durationRange,
  "From one instance's start to the next one's. Default: only one instance.",
);

/** A `nemesis:` mapping, and with a name and a summary a file of `nemesis/schedules`. */
export function nemesisSchema({ faults }: Pick<Registries, "faults">): Schema {
  return mapping("a mapping with faults or a script", {
    name: key(kebabCase, "Of a schedule in a file of its own."),
    summary: sentence,
    quiet: key(
      mapping("a mapping with first and last", { first: duration, last: duration }),
      "No fault in the first and last part of the run. Default 0s each.",
    ),
    overlap: key(
      boolean,
      "Whether faults of different entries may be active at once. Default false.",
    ),
    sequential: key(
      boolean,
      "Whether the faults run in order, each when the system has recovered from the previous one. " +
        "Without a duration, the load ends after the last fault. Default false.",
    ),
    swarm: key(
      boolean,
      "Whether every run draws from its seed which entries it leaves out, how fast the others " +
        "come and what of their lists and ranges is used. Default false.",
    ),
    atlas: key(
      oneOf(["within", "beyond"]),
      "within (default): faults that Raft must survive. beyond: only safety is expected, " +
        "where it is still defined.",
    ),
    faults: {
      title: "a list of faults",
      type: "array",
      items: orShortCrash(
        faults.get("crash"),
        { every, for: key(durationRange, "How long the node is down.", shortCrashLasts) },
        {
          title: "a mapping with fault",
          type: "object",
          required: ["fault"],
          discriminator: { propertyName: "fault" },
          oneOf: [...faults.values()].map(faultSchema),
        },
      ),
    },
    every: key(
      durationRange,
      "From one playing of a script of steps to the next one's. Default: it is played once.",
    ),
    end: key(
      duration,
      "In a run's schedule.yaml: when the load ends if the workload sets no duration.",
    ),
    script: {
      title: "a list of steps",
      description:
        "Instead of faults: what breaks, step by step, around roles such as leader and new-leader. Or by moments, " +
        "as a run's schedule.yaml tells it.",
      type: "array",
      items: {
        if: { anyOf: [{ required: ["at"] }, { required: ["action"] }] },
        // biome-ignore lint/suspicious/noThenProperty: a keyword of JSON Schema
        then: momentSchema(faults.keys()),
        else: stepSchema([...faults.values()]),
      },
    },
  });
}

/** The key that says how long an instance lasts: a killed node is down until its restart. */
export function lastingKey(fault: unknown): "for" | "restartAfter" {
  return fault === "kill" || fault === "power-loss" ? "restartAfter" : "for";
}

function faultSchema({ name, parameters, required }: Fault): Schema {
  const lasting = lastingKey(name);
  return {
    additionalProperties: false,
    required: [lasting, ...required],
    properties: {
      fault: { const: name },
      ...parameters,
      every,
      until: key(
        oneOf(["failover"]),
        `With sequential: heal after a failover, or after ${lasting}.`,
      ),
      [lasting]: key(durationRange, "How long an instance lasts."),
    },
  };
}

/** Each fault takes its own parameters; a step without one heals, or only waits. */
function stepSchema(faults: readonly Fault[]): Schema {
  const waits = {
    until: key(oneOf(["new leader"]), "Waits until another node leads than before."),
    after: key(durationRange, "So long after the step before was done.", "0s"),
  };
  const id = key(kebabCase, "What heal calls it. Default: the name of the fault.");
  const crash = faults.find(({ name }) => name === "crash");
  return orShortCrash(
    crash,
    { ...waits, id },
    {
      title: "a mapping with fault, heal or until",
      type: "object",
      if: { required: ["fault"] },
      // biome-ignore lint/suspicious/noThenProperty: a keyword of JSON Schema
      then: {
        discriminator: { propertyName: "fault" },
        required: ["fault"],
        oneOf: faults.map(({ name, parameters, required }) => ({
          additionalProperties: false,
          required,
          properties: { fault: { const: name }, ...waits, ...parameters, id },
        })),
      },
      else: mapping("a mapping with fault, heal or until", {
        ...waits,
        heal: key({ title: "the id of a fault", type: "string" }, "Ends it now."),
      }),
    },
  );
}

/** `crash: { node: coordinator, at: after-decision }` with these keys beside it, or else any other entry. */
function orShortCrash(fault: Fault | undefined, beside: KeySchemas, other: Schema): Schema {
  if (fault === undefined) return other;
  const { nodes: node = {}, step: at = {} } = fault.parameters as KeySchemas;
  const crash = mapping("a mapping with node and at", { node, at }, "at");
  return {
    if: { type: "object", required: ["crash"] },
    // biome-ignore lint/suspicious/noThenProperty: a keyword of JSON Schema
    then: mapping("a mapping with crash", { crash, ...beside }),
    else: other,
  };
}

const simulatorTiming = mapping(
  "a mapping with seed, start, aheadNs and draws",
  {
    seed: { type: "integer", minimum: 0 },
    start: oneOf(["probe", "time", "step"]),
    aheadNs: { type: "integer", minimum: 0 },
    queued: boolean,
    heal: oneOf(["step"]),
    draws: { title: "ranges such as 12-19 40-41", type: "string", pattern: "^[0-9 -]*$" },
  },
  ...["seed", "start", "aheadNs", "draws"],
);

function momentSchema(faults: Iterable<string>): Schema {
  const keys = {
    at: key(duration, "Since the run began."),
    action: oneOf(["inject", "heal"]),
    id: { title: "an id such as partition-1", type: "string", minLength: 1 },
    fault: oneOf(faults),
    instance: { title: "a mapping with targets, detail and effect", type: "object" },
    simulator: key(simulatorTiming, "Written by a simulated run, so that its replay is exact."),
  };
  const { title } = keys.instance;
  return {
    ...mapping("a mapping with at, action and id", keys, "at", "action", "id"),
    if: { properties: { action: { const: "inject" } } },
    // biome-ignore lint/suspicious/noThenProperty: a keyword of JSON Schema
    then: {
      required: ["fault", "instance"],
      properties: { fault: { title: "the name of a fault" }, instance: { title } },
    },
  };
}
