import type { Done } from "../../cluster/interfaces/control.ts";
import { inTurn } from "../../cluster/interfaces/utilities/callbacks.ts";
import type { Fault, FaultContext, Instance } from "../fault.ts";
import { partOf } from "../probes/stop-probe.ts";
import { callLimitMs } from "../targets/edges.ts";
import { fault as kill } from "./kill.ts";
import { edgeFault, passMax } from "./shared/edge-fault.ts";

const pollMs = 100;
/** The delay from the first held response to the kill. It catches more connections, and is shorter than common timeouts. */
const gatherMs = 500;

const hold = edgeFault({
  name: "kill-caller",
  summary: "Deliver a service's requests, hold the responses, and kill the service",
  examples: ["{ fault: kill-caller, caller: worker, callee: payments, every: 8s, for: 500ms }"],
  color: "magenta",
  promisedWith: "kill",
  onEdge: "kills-caller",
  trap: { side: "responses", action: "hold", passMax },
  evidence: (connections) => `responses were held on ${connections}`,
});

/** Crashes the caller between a call that took effect and its next step. A plain kill rarely hits that moment. */
export const fault: Fault = {
  ...hold,
  healVerb: "restart",

  inject(context, instance, done) {
    const steps = [hold.inject, awaitCatch, kill.inject];
    inTurn(
      steps.map((step) => (next) => step(context, instance, next)),
      done,
    );
  },

  heal(context, instance, done) {
    inTurn(
      [hold.heal, kill.heal].map((step) => (next) => step(context, instance, next)),
      done,
    );
  },

  probe(context, instance, done) {
    hold.probe(context, instance, (error, counts) =>
      kill.probe(context, instance, (_, answers) => done(error, { counts, answers })),
    );
  },

  judge(instance, looks) {
    const held = hold.judge(instance, partOf(looks, "counts"));
    const killed = kill.judge(instance, partOf(looks, "answers"));
    return {
      ...held,
      // A caller that had already crashed was not killed between two steps.
      effective: (held.effective && killed.effective) || null,
      healed: held.healed && killed.healed,
      evidence: () => `${held.evidence()}; ${killed.evidence()}`,
    };
  },
};

function awaitCatch(context: FaultContext, instance: Instance, done: Done, polls = 0): void {
  hold.probe(context, instance, (error, { caught }) => {
    if (error !== null || polls * pollMs >= callLimitMs(context)) done(error);
    else if (caught !== 0) context.clock.setTimer(gatherMs, () => done(null));
    else context.clock.setTimer(pollMs, () => awaitCatch(context, instance, done, polls + 1));
  });
}
