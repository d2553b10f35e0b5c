import {
  duration,
  integer,
  type KeySchemas,
  kebabCase,
  key,
  mapping,
  type Schema,
} from "../../yaml/schema.ts";
import { triggerSchema } from "../trigger.ts";

const phaseRate = "(0|[1-9][0-9]*)/s";
export const phaseRatePattern: string = `^${phaseRate}(\\.\\.${phaseRate})?$`;
/** The time limit of a phase that has only `until`. */
export const phaseLimit = "60s";

/** The `groups` of a workload. `load` has the workload's own keys of the same names. */
export function groupsSchema(load: KeySchemas, operations: Schema): Schema {
  const like = (name: string, description: string): Schema => {
    const { default: _, ...schema } = load[name] ?? {};
    return key(schema, description);
  };
  const keys = {
    name: key(kebabCase, "The name of the group, as phases and the report use it."),
    clients: key(integer(1, 1000), "The number of concurrent clients at the start.", 1),
    clientsMax: like(
      "clientsMax",
      "With a rate: the maximum number of clients. Default: ten times `clients`.",
    ),
    operations: key(operations, "The group's operations. Default: the workload's `operations`."),
    rate: like("rate", "The group's operations start at this rate. Default: a closed loop."),
    route: like("route", "The node that a client contacts first. Default: the workload's `route`."),
    node: key(
      { title: "a node such as n3, leader or follower", type: "string" },
      "Pins the group to one node: a name such as `n3`, `leader` or `follower`. Use it instead of `route`.",
    ),
  };
  return {
    title: "a list of client groups",
    description:
      "Groups of clients with their own operations, rate and routing. Use it instead of `clients`.",
    type: "array",
    minItems: 1,
    items: mapping("a mapping with name", keys, "name"),
  };
}

/** The `phases` of a workload. `faults` has the keys that define a phase's faults. */
export function phasesSchema(operations: Schema, faults: KeySchemas): Schema {
  const keys = {
    name: key(kebabCase, "The name of the phase, as checks and the report use it."),
    duration: key(
      duration,
      `How long the phase lasts. With \`until\`, the time limit. Default: \`${phaseLimit}\` with \`until\`.`,
    ),
    until: key(
      triggerSchema,
      "The event that ends the phase. Without it in time, the run is `vacuous`.",
    ),
    operations: key(operations, "The operations of all clients in this phase. Default: their own."),
    rate: key(
      {
        title: "a rate such as 400/s, or a ramp such as 50/s..400/s",
        type: "string",
        pattern: phaseRatePattern,
      },
      "The total rate, or a linear ramp from one rate to another. `0/s` pauses the clients. Default: their own rate.",
    ),
    groups: key(
      { title: "a list of group names", type: "array", minItems: 1, items: kebabCase },
      "The client groups that run in this phase. Default: all.",
    ),
    ...faults,
  };
  return {
    title: "a list of phases",
    description: "The parts of the load, in order. Use it instead of `duration`.",
    type: "array",
    minItems: 1,
    items: mapping("a mapping with name", keys, "name"),
  };
}
