import type { Control } from "../interfaces/control.ts";
import type { ProcessExit } from "../interfaces/exits.ts";
import type { NodeName, Requester } from "../interfaces/node-env.ts";
import { crashLine, crashPath } from "../interfaces/node-launch.ts";
import { scaled } from "../interfaces/utilities/timeout-scale.ts";

const answerWithinMs = scaled(2000);

/** Crashes real nodes at protocol steps. A built-in program receives the step, and exits when it gets there. */
export class RealCrashes {
  readonly #counts = new Map<NodeName, number>();

  /** Whether a node's exit is one of these crashes. If so, it is counted. */
  count({ node, lastLines }: ProcessExit): boolean {
    if (lastLines.at(-1)?.startsWith(crashLine) !== true) return false;
    this.#counts.set(node, (this.#counts.get(node) ?? 0) + 1);
    return true;
  }

  /** `requester` must reach the nodes without losing anything. */
  addTo(control: Control, requester: Requester): Control {
    const armed = new Set<NodeName>();
    return {
      ...control,
      crashAt(node, step, done) {
        if (step !== null) armed.add(node);
        // A heal is repeated until the node responds, so it must not disturb a node that is starting.
        else if (!armed.delete(node)) return done(null);
        const request = { method: "POST", path: crashPath, body: step } as const;
        requester.request(node, request, answerWithinMs, ({ kind }) => {
          // A node that cannot be disarmed is already exiting, or would crash later and stay down.
          if (step === null && kind !== "response") control.kill(node, done);
          else done(null);
        });
      },
      counters: (node, done) => {
        const crashes = this.#counts.get(node) ?? 0;
        control.counters(node, (error, counters) => done(error, { ...counters, crashes }));
      },
    };
  }
}
