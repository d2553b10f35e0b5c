import { inTurn } from "../../cluster/interfaces/callbacks.ts";
import type { Done } from "../../cluster/interfaces/control.ts";
import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import { durationText } from "../../cluster/interfaces/timeouts.ts";
import type { Fault, FaultContext } from "../fault.ts";
import { drawNodes, nodesSchema, whyAsleep } from "../targets/select-nodes.ts";
import { podFault, removePod } from "./shared/pod-fault.ts";

const pollMs = 200;

const deletion = podFault("delete", {
  name: "rollout",
  summary: "Replace Kubernetes pods one at a time, each after the previous one is ready",
  examples: ["{ fault: rollout, for: 1s }"],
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

  // A pod that never becomes ready fails the injection, and leaves nothing to undo.
  judge: (instance, looks) => ({ ...deletion.judge(instance, looks), healed: true }),
};

/** A pod without a readiness probe is ready at once, so the node must also respond and pass the `ready` probe of its system file. */
function untilReady(
  { control, clock, status, restartMs = 60_000 }: FaultContext,
  node: NodeName,
  done: Done,
): void {
  const { pods, isReady = (_node, next) => next(true) } = control;
  const deadlineNs = clock.now() + restartMs * 1e6;
  const decide = (isUp: boolean): void => {
    if (isUp) done(null);
    else if (clock.now() < deadlineNs) clock.setTimer(pollMs, check);
    else
      done(
        new Error(
          `the new pod of ${node} was not ready within timeouts.restart (${durationText(restartMs)})`,
        ),
      );
  };
  const check = (): void =>
    status(node, ({ kind }) =>
      kind === "answers" && pods?.describe(node)?.isReady ? isReady(node, decide) : decide(false),
    );
  check();
}
