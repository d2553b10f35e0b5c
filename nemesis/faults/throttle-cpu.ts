import type { ResourceState } from "../../cluster/interfaces/resources.ts";
import { marked } from "../effect.ts";
import type { Fault, Observation } from "../fault.ts";
import { drawNumber } from "../targets/draw-numbers.ts";
import { orListOf } from "../targets/draw-words.ts";
import { drawNodes, nodesSchema, whyAsleep } from "../targets/select-nodes.ts";
import {
  allSeen,
  changesSetting,
  coursesOf,
  describeCourses,
  growth,
} from "./shared/engine-states.ts";
import { ifTooMild } from "./shared/too-mild.ts";

const defaultCpus = 0.05;
/** The kernel's shortest quota is a hundredth of its period. */
const cpusSchema = { title: "a number from 0.01 to 1", type: "number", minimum: 0.01, maximum: 1 };
const share = "(0\\.(0[1-9]|[1-9][0-9]?)|1)";
const title = "a share of a core from 0.01 to 1, or a range such as 0.02..0.1";

function cpusIn(detail: Observation): number {
  return Number(detail["cpus"] ?? defaultCpus);
}

/**
 * Gives its targets only a share of one CPU core.
 *
 * A throttled node is slow but alive. It may send heartbeats in time and still serve nothing, so that no failover happens.
 */
export const fault: Fault = {
  name: "throttle-cpu",
  summary: "Limit nodes to a share of one CPU core",
  examples: ["{ fault: throttle-cpu, nodes: leader, cpus: 0.02..0.1, every: 15s, for: 5s }"],
  color: "magenta",
  ...changesSetting("throttle-cpu", cpusIn),
  display: ({ cpus }) => ({
    clause: `was limited to ${cpus} CPUs`,
    participle: `limited to ${cpus} CPUs`,
  }),
  adviceIfIneffective: ifTooMild(
    "The nodes never needed more than their share. Set a lower `cpus`",
  ),
  parameters: {
    nodes: nodesSchema,
    cpus: {
      ...orListOf(title, {
        title,
        anyOf: [cpusSchema, { type: "string", pattern: `^${share}\\.\\.${share}$` }],
      }),
      description: `The share of one core that each node may use. Default: \`${defaultCpus}\`.`,
    },
  },
  required: [],

  resolve(view, parameters, rng) {
    const whyNot = whyAsleep(view);
    const targets = drawNodes(parameters["nodes"], view, rng, (node) =>
      marked(view.effects, "throttled").includes(node) ? "already throttled" : whyNot(node),
    );
    if (typeof targets === "string") return targets;
    const cpus = drawNumber(parameters["cpus"], rng, defaultCpus, 100);
    return { targets, detail: { cpus }, effect: { throttled: targets } };
  },

  detail: () => ({ cpus: cpusSchema }),

  effectOf: ({ targets }) => ({ throttled: targets }),

  judge({ targets, detail }, looks) {
    const courses = coursesOf<ResourceState>(targets, looks);
    const isLimited = ({ cpus }: ResourceState): boolean =>
      cpus !== null && cpus < cpusIn(detail) + 0.001;
    // Nothing changed for a node that never wanted more than its share, or whose own limit is no higher.
    const wasThrottled = courses.some(
      ({ before, during }) =>
        during !== undefined &&
        during.cpus !== before?.cpus &&
        growth(before?.throttledPeriods, during.throttledPeriods) > 0,
    );
    return {
      effective: allSeen(courses, "during", isLimited) && (wasThrottled || null),
      healed: allSeen(courses, "after", (after, { before }) =>
        before === undefined ? !isLimited(after) : after.cpus === before.cpus,
      ),
      evidence: () =>
        describeCourses(courses, ({ cpus, throttledPeriods }) => {
          const limit = cpus === null ? "no CPU limit" : `${cpus} CPUs`;
          return `${limit}, ${throttledPeriods} throttled periods`;
        }),
    };
  },
};
