import { nodesMax } from "../../../workloads/src/reader/registries.ts";
import {
  boolean,
  integer,
  kebabCase,
  key,
  mapping,
  text,
} from "../../../workloads/src/yaml/schema.ts";

/** The keys for membership changes, at the top level and in a role. */
export const membershipKeys = {
  spares: key(
    integer(0, nodesMax),
    "How many of the last `nodes` start outside the cluster. A role sets its own `spares`, but inherits the membership commands.",
  ),
  join: key(
    text,
    "For the `membership` fault: a command that adds `${node}` to the cluster. The command runs with `sh` on another member of the node's role, for up to 30 s. Here and in `leave`, `members` and `joinCommand`, `first` is the first entry of `others`.",
  ),
  leave: key(
    text,
    "For the `membership` fault: a command that removes `${node}` from the cluster. The command runs on another member.",
  ),
  members: key(
    text,
    "A command that prints the cluster's members. Whitewater uses it to verify `join` and `leave`. A node counts as a member if the output has its name, its Compose service or its IP address as a whole word. Required with `joinCommand`, `maintenance.membership` or a fault's `via`.",
  ),
  joinCommand: key(
    text,
    "Replaces `command` for a node that joins the cluster. That node starts without data.",
  ),
} as const;

const state = mapping("a mapping with log or sometimes", {
  log: key(text, "A regular expression for a line that a node prints in this state."),
  sometimes: key(text, "The message of a `Sometimes` assertion that is true in this state."),
});

export const statesSchema = {
  title: "a mapping from names to states",
  description:
    "The states that a campaign must reach, such as the installation of a snapshot. `false` removes an inherited state.",
  type: "object",
  propertyNames: kebabCase,
  additionalProperties: {
    title: "a mapping with log or sometimes, or false",
    anyOf: [state, { enum: [false] }],
  },
} as const;

export const maintenanceSchema = key(
  mapping("a mapping with membership, upgrade or admin", {
    membership: key(
      boolean,
      "Whether a search may run `join` and `leave`. With `failover: false`, it removes only followers. Default: `false`.",
    ),
    upgrade: key(
      mapping(
        "a mapping with to and rollback",
        {
          to: key(text, "A name under `versions`."),
          rollback: key(boolean, "Whether the nodes may be downgraded again. Default: `true`."),
        },
        "to",
      ),
      "The version that a search may upgrade the nodes to, in any order.",
    ),
    admin: key(
      { title: "a list of names", type: "array", uniqueItems: true, items: text },
      "The admin commands that are safe on any node and at any time.",
    ),
  }),
  "The operator's actions that a search combines with faults. Default: none.",
);
