import { customFault } from "../../../nemesis/custom-fault.ts";
import type { Fault } from "../../../nemesis/fault.ts";
import { episodeLoads } from "../../../nemesis/plan/nemesis-spec.ts";
import {
  boolean,
  duration,
  durationRange,
  type KeySchemas,
  kebabCase,
  key,
  mapping,
  matching,
  oneOf,
  type Schema,
  taggedUnion,
  text,
  when,
} from "../yaml/schema.ts";
import { anyPath } from "./check-entries.ts";
import type { Registries } from "./registries.ts";
import { shortCrashLasts } from "./short-crash.ts";
import { triggerSchema } from "./trigger.ts";

const every = key(
  durationRange,
  "The interval from the start of one injection to the start of the next. With `when` or `nodes: each`, it is the minimum interval. Otherwise, the first injection comes at a random time in the first interval. A fault may repeat up to 100,000 times. Not allowed with `sequential`. Default: the fault is injected once, once on each node, or at every event.",
);
const timing = {
  at: key(
    duration,
    "Injects the fault at this time, counted from the start of the load or phase. If `when` is also set, the fault waits for the first event after this time. Without `every`, the fault is injected once. If it has no target, Whitewater retries for 5 s and then skips it. `nodes: old-leader` targets the previous leader. Not allowed with `sequential`.",
  ),
  every,
  when: key(
    triggerSchema,
    "Injects the fault each time this event happens, unless the entry's previous injection is still active. Events in `quiet` periods are ignored. Not allowed with `sequential`.",
  ),
  after: key(
    durationRange,
    "With `when`: the delay from the event to the injection. Default: `0s`.",
  ),
};

const outage = key(
  oneOf(["allowed"]),
  "With `allowed`, the system need not serve requests or elect a new leader until this fault is healed.",
);

const inSequence = {
  until: key(
    oneOf(["failover", "write", "end"]),
    "With `sequential`: when the fault ends. `failover`: after a new leader has acknowledged a write. `write`: after the unaffected nodes have acknowledged a write. For both, `for` is the time limit, and without the write the run is `vacuous`. `end`: the fault runs last, and is still active when the load ends. Such an entry is left out if the run has a `duration`.",
  ),
  unless: key(
    oneOf(["covered", "unavailable"]),
    "With `sequential`: when to skip the entry. `covered`: an earlier fault of the same type has already taken effect within the role, shard or zone that the entry targets. `unavailable`: the fault would leave fewer nodes than the system file's `needs` requires.",
  ),
  situation: key(
    text,
    "With `sequential`: a name for the entry. The run reports whether the entry was tested, as a claim with this name.",
  ),
  optional: key(
    boolean,
    "With `sequential`: whether the entry runs only if there is time, and at most once. Default: `false`.",
  ),
  shuffle: key(
    kebabCase,
    "With `sequential`: any label. Adjacent entries with the same label run in a random order.",
  ),
  load: key(
    oneOf(episodeLoads),
    "With `episodes`: changes what the clients send, for example to more `reads` or to a `light` rate. The change lasts until the next fault sequence starts, but `split`, `patient` and `read-only` last only until this one ends. Default: the workload's own load.",
  ),
  // `checkNemesis` checks the steps, because their schema in each fault would make this one many times as large.
  script: key(
    { title: "a list of steps", type: "array", items: { title: "a step", type: "object" } },
    "With `sequential`: further steps, which run while this fault is still active. They start when `for` has passed, or after the failover with `until: failover`.",
  ),
};

/** The keys of an entry that need `sequential`. */
export const sequenceKeys: readonly string[] = Object.keys(inSequence);

const custom = customFault("");

/** The schema of a `nemesis:` mapping. A file in `nemesis/schedules` also has a name and a summary. */
export function nemesisSchema({ faults }: Pick<Registries, "faults">): Schema {
  return mapping("a mapping with faults or a script", {
    name: key(kebabCase, "The name of the schedule, if it is in a separate file."),
    summary: key(text, "A one-sentence description of the schedule."),
    quiet: key(
      mapping("a mapping with first and last", {
        first: key(duration, "The fault-free period at the start of the load. Default: `0s`."),
        last: key(duration, "The fault-free period at the end of the load. Default: `0s`."),
      }),
      "Periods without faults. Together they must be shorter than `duration`. Ignored in a script whose steps have `at`.",
    ),
    overlap: key(
      boolean,
      "Whether faults from different entries may be active at the same time. With `sequential` and `episodes`, each entry starts one `gap` after the previous one, without waiting for its heal. All entries must then be `optional`, and have no `script` or `until`. Default: `false`.",
    ),
    sequential: key(
      boolean,
      "Whether the faults run in order, each after the system has recovered from the previous fault. Without a `duration`, the load ends after the last fault. Cannot be combined with `swarm` or `script`. Default: `false`.",
    ),
    gap: key(
      durationRange,
      "The fault-free time between two faults. In a schedule that is not `sequential`, it applies to each entry that has no `at`, `every` or `when`: the entry starts at once, and repeats this long after each heal. Default: with `sequential`, `1500ms..2500ms`, or `200ms..400ms` in an application.",
    ),
    episodes: key(
      { title: "true or a duration", ...when({ type: "boolean" }, boolean, duration) },
      "With `sequential`: runs the `optional` entries as a search runs its fault sequences. Each entry needs a `situation`. It starts only after the system has fully recovered, and the clients then switch to new keys. A duration limits the total time of these entries. Default: `false`.",
    ),
    swarm: key(
      boolean,
      "Swarm testing: whether each run uses a random variation of the schedule. The seed decides which entries are omitted, how often the others occur, and which parts of their lists and ranges are used. Entries with `at` do not vary. The simulator also varies its network, disks and timers. Default: `false`.",
    ),
    faultLimits: key(
      oneOf(["within", "beyond"]),
      "`within` skips the faults that a correct Raft cluster need not tolerate, such as data loss on a majority. `beyond` injects them, and relaxes the checks that such damage would fail. Default: `within` for timed schedules. Sequential schedules and scripts without `at` default to `within` only if they inject disk faults in Docker. Other schedules have no limits.",
    ),
    faults: {
      title: "a list of faults",
      description: "The faults to inject. Set either `faults` or `script`.",
      type: "array",
      items: orShortCrash(
        faults.get("crash"),
        { ...timing, for: key(durationRange, "How long the node stays down.", shortCrashLasts) },
        orCustom(faultSchema(custom), taggedUnion("fault", [...faults.values()].map(faultSchema))),
      ),
    },
    every: key(
      durationRange,
      "For a script of steps: the interval from the start of one repetition to the start of the next. Default: the script runs once.",
    ),
    end: key(
      duration,
      "The time at which the load ends if the workload has no `duration`. Whitewater writes it to a run's `schedule.yaml`. It needs a script whose steps have `at`.",
    ),
    script: scriptListSchema(faults),
  });
}

function scriptListSchema(faults: Registries["faults"]): Schema {
  return {
    title: "a list of steps",
    description:
      "A fault script, instead of `faults`. Its steps run in order, and can target roles such as `leader` and `new-leader`. Alternatively, every step has a fixed time in `at`, as in a run's `schedule.yaml`.",
    type: "array",
    items: when(
      { anyOf: [{ required: ["at"] }, { required: ["action"] }] },
      momentSchema([...faults.keys()]),
      stepSchema([...faults.values()]),
    ),
  };
}

/** One entry of `faults`. */
export function faultSchema({ name, parameters, required, defaultFor }: Fault): Schema {
  return {
    additionalProperties: false,
    required: defaultFor ? required : ["for", ...required],
    properties: {
      fault: key({ const: name }, "The name of the fault."),
      ...parameters,
      ...timing,
      ...inSequence,
      outage,
      for: key(
        durationRange,
        "How long each injection lasts, such as the time until a killed node restarts. It may be longer than the run.",
        defaultFor,
      ),
    },
  };
}

/** Each fault takes its own parameters; a step without one heals, or only waits. */
export function stepSchema(faults: readonly Fault[]): Schema {
  const waits = {
    until: key(
      triggerSchema,
      "Waits for this event. Later steps can name its node as `event-node`.",
    ),
    optional: key(
      boolean,
      "Whether the run may pass although the event in `until` never comes.",
      false,
    ),
    after: key(
      durationRange,
      "The delay after the previous step has finished, and after `until`.",
      "0s",
    ),
  };
  const id = key(
    kebabCase,
    "The name by which a later step heals this fault. Required in a step with `at`. Default: the name of the fault.",
  );
  const injection = {
    discriminator: { propertyName: "fault" },
    required: ["fault"],
    oneOf: faults.map(({ name, parameters, required }) => {
      const fault = key(
        { const: name },
        "The fault to inject. Add its parameters to the same step.",
      );
      const properties = { fault, ...waits, ...parameters, id, outage };
      return { additionalProperties: false, required, properties };
    }),
  };
  // The default id of a custom fault is its path.
  const customStep = mapping("a mapping with fault", {
    ...waits,
    ...custom.parameters,
    id: text,
  });
  const title = "a mapping with fault, heal or until";
  const heal = key(
    { title: "the id of a fault", type: "string" },
    "Heals the fault with this `id`.",
  );
  const load = key(
    oneOf(episodeLoads),
    "With `episodes`, in a step that has no `fault`: changes what the clients send, and makes them switch to new keys.",
  );
  const step = when(
    { required: ["fault"] },
    orCustom(customStep, injection),
    mapping(title, { ...waits, heal, load }),
  );
  const crash = faults.find(({ name }) => name === "crash");
  return orShortCrash(crash, { ...waits, id }, { title, type: "object", ...step });
}

/** Applies `own` to an entry whose `fault` is a path. */
function orCustom(own: Schema, builtIn: Schema): Schema {
  const fault = key(anyPath, "The path of a custom fault, relative to this file.");
  const isCustom = { type: "object", required: ["fault"], properties: { fault } };
  return when(
    isCustom,
    { ...own, properties: { ...(own["properties"] as KeySchemas), fault } },
    builtIn,
  );
}

/** Accepts the short form `crash: { node: coordinator, at: after-decision }` with these extra keys, or any other entry. */
function orShortCrash(fault: Fault | undefined, extraKeys: KeySchemas, other: Schema): Schema {
  if (fault === undefined) return other;
  const { nodes: node = {}, step: at = {} } = fault.parameters as KeySchemas;
  const crash = key(
    mapping("a mapping with node and at", { node, at }, "at"),
    "The short form of the `crash` fault, with `node` for `nodes` and `at` for `step`.",
  );
  const short = mapping("a mapping with crash", { crash, ...extraKeys });
  return when({ type: "object", required: ["crash"] }, short, other);
}

const simulatorTiming = mapping(
  "a mapping with seed, start, aheadNs and draws",
  {
    seed: key(
      { type: "integer", minimum: 0 },
      "The seed of the recorded run. Other seeds ignore the entry.",
    ),
    start: key(oneOf(["probe", "time", "step"]), "What triggered the injection."),
    aheadNs: key(
      { type: "integer", minimum: 0 },
      "How long before the injection its probes began.",
    ),
    queued: key(
      boolean,
      "Whether the probes began after another fault's requests in the same nanosecond.",
    ),
    unreserved: key(boolean, "Whether the probes ran while the fault waited for an event."),
    direct: key(boolean, "Whether the evidence came from the state of the simulator."),
    heal: key(oneOf(["step"]), "Present if a script step healed the fault."),
    draws: key(
      matching("ranges such as 12-19 40-41", "^[0-9 -]*$"),
      "The positions of the random numbers that its requests used.",
    ),
  },
  ...["seed", "start", "aheadNs", "draws"],
);

function momentSchema(faults: Iterable<string>): Schema {
  const keys = {
    at: key(
      duration,
      "The time of the step, counted from the start of the run. Either all steps have `at`, or none.",
    ),
    action: key(
      oneOf(["inject", "heal"]),
      "In a step with `at`: whether to inject or heal the fault.",
    ),
    id: key(
      { title: "an id such as partition-1", type: "string", minLength: 1 },
      "The name that pairs an injection with its heal.",
    ),
    fault: key(when(anyPath, anyPath, oneOf(faults)), "The fault to inject."),
    instance: {
      title: "a mapping with targets, detail and effect",
      description:
        "In a step with `at`: the injection. `targets` lists the nodes, and `detail` has the chosen parameter values, as in a run's `schedule.yaml`. `effect` is needed only for a `partition`: `{ cut: [{ from: n1, to: n3 }] }`.",
      type: "object",
    },
    simulator: key(
      simulatorTiming,
      "The timing and random numbers of an injection, which the simulator records for an exact replay. Do not edit this entry. Delete it if you change the step.",
    ),
  };
  const { title } = keys.instance;
  const injection = {
    required: ["fault", "instance"],
    properties: { fault: { title: "the name of a fault" }, instance: { title } },
  };
  return {
    ...mapping("a mapping with at, action and id", keys, "at", "action", "id"),
    ...when({ properties: { action: { const: "inject" } } }, injection),
  };
}
