import type { Done } from "../../../cluster/interfaces/control.ts";
import type { NodeName } from "../../../cluster/interfaces/node-env.ts";
import { byName, forEach } from "../../../cluster/interfaces/utilities/callbacks.ts";
import type { Fault, FaultContext, Observation, Observations } from "../../fault.ts";
import { allAre, probeStatus } from "../../probes/status-probe.ts";
import { partOf as looksAt } from "../../probes/stop-probe.ts";
import { drawNodes, nodesSchema } from "../../targets/select-nodes.ts";
import { type Course, coursesOf, describeCourses, partOf } from "./engine-states.ts";

/** It has no name and no UID between a pod and its replacement. */
type PodLook = { readonly name?: string; readonly uid?: string; readonly refusal?: string };

/** Why the cluster kept the pods of some targets. Each instance has its own context. */
const refusals = new WeakMap<FaultContext, Record<NodeName, string>>();

export function removePod(
  context: FaultContext,
  node: NodeName,
  how: "delete" | "evict",
  done: Done,
): void {
  partOf(context.control, "pods").remove(node, how, (error, refusal) => {
    if (refusal) refusals.set(context, { ...refusals.get(context), [node]: refusal });
    done(error);
  });
}

/** A fault that removes the pods of its targets. A pod can return before any probe misses it, so its UID is the evidence. */
export function podFault(
  how: "delete" | "evict",
  named: Pick<Fault, "name" | "summary" | "examples" | "color">,
): Fault {
  return {
    ...named,
    needs: "replace-pod",
    replacesPods: true,
    promisedWith: "kill",
    healVerb: "await the pod of",
    parameters: { nodes: nodesSchema },
    required: [],

    resolve(view, parameters, rng) {
      const targets = drawNodes(parameters["nodes"], view, rng);
      return typeof targets === "string"
        ? targets
        : { targets, detail: {}, effect: { down: targets } };
    },

    detail: () => ({}),

    effectOf: ({ targets }) => ({ down: targets }),

    inject(context, { targets }, done) {
      forEach(targets, (node, next) => removePod(context, node, how, next), done);
    },

    heal({ control }, { targets }, done) {
      forEach(targets, (node, next) => control.start(node, next), done);
    },

    probe(context, instance, done) {
      probeStatus(context, instance, (error, answers) =>
        done(error, { answers, pods: byName(instance.targets, (node) => lookAt(context, node)) }),
      );
    },

    restarted: (targets, looks) =>
      podsIn(targets, { before: {}, during: {}, after: {}, ...looks })
        .filter(isReplaced)
        .map(({ node }) => node),

    judge({ targets }, looks) {
      const pods = podsIn(targets, looks);
      const refused = pods.flatMap((pod) => latestOf(pod)?.refusal ?? []);
      const due = pods.filter((pod) => pod.before?.uid && latestOf(pod) && !latestOf(pod)?.refusal);
      return {
        effective: due.length === 0 ? null : due.every(isReplaced),
        ...(refused.length === targets.length && {
          excluded: `the cluster refused it: ${refused[0]}`,
        }),
        leavesTrace: true,
        healed: allAre(looksAt(looks, "answers").after, "answers"),
        evidence: () => describeCourses(pods, describe),
      };
    },
  };
}

function lookAt(context: FaultContext, node: NodeName): Observation {
  const pod = partOf(context.control, "pods").describe(node);
  const refusal = refusals.get(context)?.[node];
  return { ...(pod && { name: pod.name, uid: pod.uid }), ...(refusal && { refusal }) };
}

function podsIn(targets: readonly NodeName[], looks: Observations): Course<PodLook>[] {
  return coursesOf(targets, looksAt(looks, "pods"));
}

/** A script may heal the fault before its probe has finished. */
function latestOf({ during, after }: Course<PodLook>): PodLook | undefined {
  return during ?? after;
}

function isReplaced(pod: Course<PodLook>): boolean {
  return latestOf(pod)?.uid !== pod.before?.uid;
}

function describe({ name, uid, refusal }: PodLook): string {
  if (uid === undefined) return "no pod";
  return `the pod ${name} (UID ${uid.slice(0, 8)})${refusal ? ", which the cluster refused to remove" : ""}`;
}
