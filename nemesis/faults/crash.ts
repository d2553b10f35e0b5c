import { forEach } from "../../cluster/interfaces/utilities/callbacks.ts";
import type { Fault } from "../fault.ts";
import { drawEntry, orListOf } from "../targets/draw-words.ts";
import { drawNodes, nodesSchema } from "../targets/select-nodes.ts";
import { fault as crashPoint } from "./crash-point.ts";

const step = { type: "string", minLength: 1 };

/** Like `crash-point`, but at a named step of the system's protocol, such as `after-decision`. Real nodes support it too. */
export const fault: Fault = {
  ...crashPoint,
  name: "crash",
  summary: "Crash nodes at a named step of their protocol and restart them later",
  examples: [
    "{ fault: crash, nodes: coordinator, step: after-decision, for: 3s }",
    "crash: { node: coordinator, at: after-decision } # the same, in short form",
  ],
  armsAt: "step",
  needs: "crash-step",
  adviceIfIneffective: ({ targets, detail }) =>
    `${targets.join(", ")} never reached ${detail["point"]}. Choose \`nodes\` whose role has that step, or set a longer \`for\``,
  parameters: {
    nodes: nodesSchema,
    step: {
      ...orListOf("a protocol step, or a list of steps to choose from", step),
      description:
        "The protocol step at which a node crashes, such as `after-decision`. Each built-in system defines its own steps.",
    },
  },
  required: ["step"],

  resolve(view, parameters, rng) {
    const targets = drawNodes(parameters["nodes"], view, rng);
    if (typeof targets === "string") return targets;
    const point = String(drawEntry(parameters["step"], rng));
    return { targets, detail: { point }, effect: { down: targets } };
  },

  detail: () => ({ point: step }),

  inject({ control }, { targets, detail: { point } }, done) {
    forEach(targets, (node, next) => control.crashAt(node, String(point), next), done);
  },
};
