import type { Done } from "../../cluster/interfaces/control.ts";
import { forEach } from "../../cluster/interfaces/utilities/callbacks.ts";
import type { Fault } from "../fault.ts";
import { drawEntry, orListOf } from "../targets/draw-words.ts";
import { drawNodes, nodesSchema } from "../targets/select-nodes.ts";
import { backgroundSchema } from "./shared/background.ts";

const nameSchema = { title: "the name of an admin command", type: "string", minLength: 1 };

/** Why a command with `mayFail` failed, by the detail of its instance. */
const refusals = new WeakMap<object, string>();

/**
 * Runs an admin command from the system file on its targets, such as the promotion of a replica. The heal does not undo the
 * change, but another command can.
 */
export const fault: Fault = {
  name: "admin",
  summary: "Run an admin command from the system file on nodes, such as a promotion",
  examples: ["{ fault: admin, order: promote, nodes: n2, for: 1s }"],
  runsCommand: true,
  needs: "written-orders",
  isUnrepeatable: true,
  failsBySetup: true,
  isMomentary: true,
  display: () => ({ name: "admin" }),
  parameters: {
    order: {
      ...orListOf("the name of an admin command, or a list of names to choose from", nameSchema),
      description:
        "The name of an admin command under `admin` in the system file, or under `commands` for an existing cluster.",
    },
    nodes: nodesSchema,
    mayFail: {
      type: "boolean",
      description:
        "Whether the system may refuse the command. A failed command then only counts as a fault without effect. Default: `false`.",
    },
    background: backgroundSchema("injection"),
  },
  required: ["order"],

  resolve(view, parameters, rng) {
    const targets = drawNodes(parameters["nodes"], view, rng);
    if (typeof targets === "string") return targets;
    const order = String(drawEntry(parameters["order"], rng));
    const detail = { order, ...(parameters["mayFail"] === true && { mayFail: true }) };
    return { targets, detail, effect: { ordered: targets } };
  },

  detail: () => ({ order: nameSchema, mayFail: { type: "boolean" } }),

  effectOf: ({ targets }) => ({ ordered: targets }),

  inject({ admin }, { targets, detail }, done) {
    const run = (node: string, next: Done) => admin.run(node, String(detail["order"]), next);
    forEach(targets, run, (error) => {
      if (error === null || detail["mayFail"] !== true) return done(error);
      refusals.set(detail, error.message);
      done(null);
    });
  },

  heal(_context, _instance, done) {
    done(null);
  },

  probe({ admin }, _instance, done) {
    done(null, { carriedOut: admin.carriedOut() });
  },

  judge({ targets, detail }, { during }) {
    const refusal = refusals.get(detail);
    if (refusal !== undefined) return { effective: null, healed: true, evidence: () => refusal };
    const nodes = (during["carriedOut"] ?? []) as readonly string[];
    const outcome =
      nodes.length === 0 ? "did not succeed on any node" : `succeeded on ${nodes.join(", ")}`;
    return {
      effective: targets.every((node) => nodes.includes(node)),
      healed: true,
      evidence: () => `${detail["order"]} ${outcome}`,
    };
  },
};
