import {
  boolean,
  duration,
  integer,
  type KeySchemas,
  kebabCase,
  key,
  mapping,
  matching,
  nonEmptyListOf,
  oneOf,
  rate,
  type Schema,
} from "../../yaml/schema.ts";
import { positiveRate } from "../../yaml/units.ts";
import { triggerSchema } from "../trigger.ts";

const percentage = matching("a whole percentage from 0% to 100%", "^(100|[1-9]?[0-9])%$");

const phaseRate = `(0/s|${positiveRate})`;
export const phaseRatePattern: string = `^${phaseRate}(\\.\\.${phaseRate})?$`;
/** The time limit of a phase that has only `until`. */
export const phaseLimit = "60s";
/** The limits of a workload, for all of its groups together. */
export const countsMax = { clients: 1000, clientsMax: 10_000, phases: 1000 } as const;

/** The number of clients and their request rate. */
export const loadKeys = {
  clients: key(
    integer(1, countsMax.clients),
    "The number of concurrent clients at the start. With more than 10 nodes, the default is one client per node. The upper limits of `clients` and `clientsMax` apply to all groups together.",
    10,
  ),
  clientsMax: key(
    integer(1, countsMax.clientsMax),
    "With `rate`: the maximum number of clients, at least `clients`. An operation that finds all clients busy is never sent. Default: ten times `clients`.",
  ),
  route: key(
    oneOf(["pinned", "follow", "leader", "random"]),
    "The node that a client contacts first. All routes follow redirects. `pinned`: client number t uses node t modulo the node count. `follow`: like `pinned`, but the client stays with the target of a redirect until that node stops responding. `leader`: the leader. `random`: a random node for each operation. A client program chooses its nodes itself.",
    "pinned",
  ),
  duration: key(
    duration,
    "How long the load runs: more than 0s and at most 24h. Default: `60s`, or as long as a sequential or replayed schedule needs.",
  ),
  rate: key(
    rate,
    "Operations start at this rate, regardless of responses (open loop). Without `rate`, each client finishes one operation before it starts the next (closed loop). The limit is 1,000,000/s, or 100,000,000 operations for a load shorter than 100 s.",
  ),
  arrivals: key(
    oneOf(["even", "poisson", "staggered"]),
    "With `rate`: how operations are spread over time. At `10/s`, `even` starts one operation at a random time in every 100 ms. `poisson` starts them independently, so they come in bursts. `staggered` waits between 0 and 200 ms after each start, and then until a client is free. Default: `even`.",
  ),
  collisions: key(
    percentage,
    "The share of writes that start a collision: one to three other clients write to the same object at the same instant, through other nodes. The extra writes replace the next operations, so the load has more writes than the weights say. An operation's object is its key, or an argument that it takes `from` an earlier operation. An operation without an object starts no collision. Default: `0%`.",
  ),
  fitRate: key(
    boolean,
    "Whether a warm-up measures what a real cluster sustains, and lowers the rate if the system cannot follow it. Without `rate`, `clientsMax` then defaults to `clients`. Not available with `groups` or `phases`. Default: `false`.",
  ),
  timeout: key(
    duration,
    "The time limit for one operation, including retries. Default: `timeouts.operation` of the system file, or `1s`.",
    "1s",
  ),
  patientClients: key(
    integer(0, countsMax.clients),
    "How many of the clients ignore `timeout` for the writes that they start during a fault. They wait until 3 s after the heal is verified, but at most two minutes. Each node keeps one ordinary client. Not available with `groups` or `phases`, and without effect on a built-in system. Default: `0`.",
  ),
  readers: key(
    boolean,
    "Whether each node has an extra client that only reads recently written keys, one at a time. With a `rate`, the readers add at most a quarter of it. A node that joins the cluster gets a reader, and one that leaves loses it. After the last heal, each member must then respond as nodes of its role did before the faults. Not available with `groups` or `phases`. Default: `false`.",
  ),
  pauses: key(
    percentage,
    "The share of the time in which half of the transactions pause after each step, for up to 200 ms in total, or a fifth of `timeout`. A transaction with one step or one request never pauses. Default: `0%`.",
  ),
  heldLocks: key(
    integer(0, 50),
    "For the models `mutex` and `fenced-lock`: how many locks are kept across each fault. Each has two extra clients, a holder and a waiter. Not available with `groups` or `phases`. Default: `0`.",
  ),
} as const;

function like<Name extends keyof typeof loadKeys>(name: Name, description: string) {
  const { default: _, ...schema }: Schema = loadKeys[name];
  return key(schema as (typeof loadKeys)[Name], description);
}

function contentionKeys(fallback: string) {
  return {
    arrivals: like("arrivals", `With a rate: when operations start. Default: ${fallback}.`),
    collisions: like(
      "collisions",
      `The share of writes that start a collision. Default: ${fallback}.`,
    ),
  } as const;
}

/** The `groups` of a workload. */
export function groupsSchema<const S extends Schema>(operations: S) {
  const keys = {
    name: key(kebabCase, "The name of the group, as phases and the report use it."),
    clients: key(
      integer(1, countsMax.clients),
      "The number of concurrent clients at the start.",
      1,
    ),
    clientsMax: like(
      "clientsMax",
      "With a rate: the maximum number of clients. Default: ten times `clients`.",
    ),
    operations: key(operations, "The group's operations. Default: the workload's `operations`."),
    rate: like("rate", "The group's operations start at this rate. Default: a closed loop."),
    ...contentionKeys("the workload's"),
    route: like("route", "The node that a client contacts first. Default: the workload's `route`."),
    mode: key(
      { title: "a word such as stale", type: "string" },
      "The value of the variable `mode` in the group's requests. A client program gets it as the field `mode`. It is undefined for other clients, and in `try`. The preflight check of a run tries the reads with each mode. Default: none.",
    ),
    node: key(
      { title: "a node such as n3, or a role such as leader", type: "string" },
      "Pins the group to one node: a name such as `n3`, `leader`, `follower`, `old-leader` or `new-leader`. Use it instead of `route`. All but a name need a system that reports its leader. The clients still follow redirects and `tryNextNode`.",
    ),
  } as const;
  return {
    title: "a list of client groups",
    description:
      "Groups of clients with their own operations, rate and routing. Use it instead of `clients`.",
    type: "array",
    minItems: 1,
    items: mapping("a mapping with name", keys, "name"),
  } as const;
}

/** The `phases` of a workload. `faults` has the keys that define a phase's faults. */
export function phasesSchema<const S extends Schema>(operations: S, faults: KeySchemas) {
  const keys = {
    name: key(kebabCase, "The name of the phase, as checks and the report use it."),
    duration: key(
      duration,
      `How long the phase lasts. With \`until\`, the time limit. Default: \`${phaseLimit}\` with \`until\`.`,
    ),
    until: key(
      triggerSchema,
      "The event that ends the phase. If the event does not happen within the phase's `duration`, the next phase starts, and the run is `vacuous`.",
    ),
    operations: key(operations, "The operations of all clients in this phase. Default: their own."),
    rate: key(
      matching("a rate such as 400/s, or a ramp such as 50/s..400/s", phaseRatePattern),
      "The total rate in this phase, which groups share in proportion to their `clients`. A range such as `50/s..400/s` changes the rate linearly over the phase. `0/s` pauses the clients. Default: the rate of the workload or of each group.",
    ),
    ...contentionKeys("the group's, or the workload's"),
    groups: key(
      nonEmptyListOf("a list of group names", kebabCase),
      "The client groups that run in this phase. Default: all.",
    ),
    ...faults,
  } as const;
  return {
    title: "a list of phases",
    description:
      "The parts of the load, in order. Use it instead of `duration`. Up to 1,000 phases may last 24h together.",
    type: "array",
    minItems: 1,
    items: mapping("a mapping with name", keys, "name"),
  } as const;
}
