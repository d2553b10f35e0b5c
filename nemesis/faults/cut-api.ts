import assert from "node:assert/strict";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { byName, collect, forEach } from "../../cluster/interfaces/utilities/callbacks.ts";
import type { Fault, FaultContext } from "../fault.ts";
import { drawNodes, nodesSchema } from "../targets/select-nodes.ts";
import { allSeen, coursesOf, describeCourses } from "./shared/engine-states.ts";

/**
 * Cuts its targets off from the Kubernetes API server. They still reach their peers and their clients.
 *
 * A leader whose lease is in the API server must stop serving before another one takes over. It cannot remove its own labels, so a
 * Service may keep sending requests to it.
 */
export const fault: Fault = {
  name: "cut-api",
  summary: "Cut pods off from the Kubernetes API server",
  examples: ["{ fault: cut-api, nodes: leader, for: 40s }"],
  color: "blue",
  promisedWith: "partition",
  keepsRunning: true,
  needs: "cut-api",
  isExclusive: true,
  display: () => ({
    clause: "was cut off from the API server",
    participle: "cut off from the API server",
  }),
  parameters: { nodes: nodesSchema },
  required: [],

  resolve(view, parameters, rng) {
    const targets = drawNodes(parameters["nodes"], view, rng);
    return typeof targets === "string"
      ? targets
      : { targets, detail: {}, effect: { impaired: targets } };
  },

  detail: () => ({}),

  effectOf: ({ targets }) => ({ impaired: targets }),

  inject(context, { targets }, done) {
    forEach(targets, (node, next) => apiOf(context).setCut(node, true, next), done);
  },

  heal(context, { targets }, done) {
    forEach(targets, (node, next) => apiOf(context).setCut(node, false, next), done);
  },

  probe(context, { targets }, done) {
    collect<NodeName, boolean | null>(
      targets,
      (node, next) => apiOf(context).probe(node, next),
      (error, reached) =>
        done(
          error,
          byName(targets, (_, at) => reached[at] ?? null),
        ),
    );
  },

  isClean: (look) => Object.values(look).every(Boolean),

  judge({ targets }, looks) {
    const courses = coursesOf<boolean | null>(targets, looks);
    const seen = courses.filter(({ before, during }) => before && typeof during === "boolean");
    // A network policy may block the API server all the time.
    const isBlocked = courses.every(({ before, after }) => before === false && after === false);
    return {
      effective: seen.length === 0 ? null : seen.every(({ during }) => !during),
      ...(isBlocked && { excluded: `${targets.join(", ")} cannot reach the API server anyway` }),
      healed: allSeen(courses, "after", (after, { before }) => after !== false || before === false),
      evidence: () => `connections to the API server from ${describeCourses(courses, describe)}`,
    };
  },
};

function apiOf({ control }: FaultContext) {
  assert(control.pods?.api, "a schedule that needs a missing capability is rejected");
  return control.pods.api;
}

function describe(isReachable: boolean | null): string {
  if (isReachable === null) return "no pod";
  return isReachable ? "open" : "cut";
}
