import type { Done } from "../../cluster/interfaces/control.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { isExcused } from "../../cluster/interfaces/pods.ts";
import { durationText } from "../../cluster/interfaces/timeouts.ts";
import { inTurn } from "../../cluster/interfaces/utilities/callbacks.ts";
import type { Fault, FaultContext } from "../fault.ts";
import { podDeadline } from "../probes/pod-deadline.ts";
import { drawNodes, nodesSchema, whyAsleep } from "../targets/select-nodes.ts";
import { podFault, removePod } from "./shared/pod-fault.ts";

const pollMs = 200;

/** The node at which a rollout stopped, because its new pod did not become ready. */
export type Stuck = {
  readonly node: NodeName;
  readonly waitedMs: number;
  readonly limitMs: number;
};

/** Each instance has its own context. */
const stuckAt = new WeakMap<FaultContext, Stuck>();

const deletion = podFault("delete", {
  name: "rollout",
  summary: "Replace Kubernetes pods one at a time, each after the previous one is ready",
  examples: ["{ fault: rollout, for: 1s }"],
  color: "cyan",
});

/**
 * Replaces the pods of its targets from the last to the first, as the rolling update of a StatefulSet does.
 *
 * This tests whether a pod that calls itself ready can really stand in for the next one. The leader may be replaced several times
 * in a row, so no service is owed.
 */
export const fault: Fault = {
  ...deletion,
  isMomentary: true,
  isExclusive: true,
  healVerb: "end the rollout of",
  display: () => ({ clause: "was part of a rollout", participle: "part of a rollout" }),
  parameters: {
    nodes: {
      ...nodesSchema,
      description: "The nodes to replace, such as `{ role: db }`. Default: `all`.",
    },
  },

  resolve(view, parameters, rng) {
    const targets = drawNodes(parameters["nodes"], view, rng, whyAsleep(view), "all");
    return typeof targets === "string"
      ? targets
      : { targets, detail: {}, effect: { impaired: targets } };
  },

  effectOf: ({ targets }) => ({ impaired: targets }),

  inject(context, { targets }, done) {
    const steps = targets
      .toReversed()
      .flatMap((node) => [
        (next: Done) => removePod(context, node, "delete", next),
        (next: Done) => context.control.start(node, next),
        (next: Done) => untilReady(context, node, next),
      ]);
    inTurn(steps, done);
  },

  probe(context, instance, done) {
    const stuck = stuckAt.get(context);
    deletion.probe(context, instance, (error, look) =>
      done(error, { ...look, ...(stuck && { stuck }) }),
    );
  },

  // A pod that never becomes ready leaves nothing to undo. The check of restarts reports it.
  judge: (instance, looks) => ({ ...deletion.judge(instance, looks), healed: true }),
};

/** `Control.isReady` uses the `ready` probe of the system file in place of the pod's own, which some standbys never pass. */
function untilReady(context: FaultContext, node: NodeName, done: Done): void {
  const { control, clock, status, restartMs = 60_000 } = context;
  const { pods, isReady = (_node, next) => next(pods?.describe(node)?.isReady === true) } = control;
  const startNs = clock.now();
  const isLate = podDeadline(context, restartMs);
  const decide = (isUp: boolean): void => {
    if (isUp) done(null);
    else if (!isLate([node])) clock.setTimer(pollMs, check);
    else {
      const waitedMs = Math.round((clock.now() - startNs) / 1e6);
      if (!isExcused(pods?.describe(node)))
        stuckAt.set(context, { node, waitedMs, limitMs: restartMs });
      const limit = `timeouts.restart (${durationText(restartMs)})`;
      done(new Error(`the new pod of ${node} was not ready within ${limit}`));
    }
  };
  const check = (): void =>
    status(node, ({ kind }) => (kind === "answers" ? isReady(node, decide) : decide(false)));
  check();
}
