import type { SentFrame } from "../../../interfaces/bug-repro.ts";
import { type NodeProgram, wrapEnv } from "../../../interfaces/program.ts";

type Hold = { readonly fits: (frame: SentFrame) => boolean; readonly sends: (() => void)[] };

/**
 * Lets a repro (a script that reproduces a planted bug) hold back single frames, the messages between nodes. A cut link would
 * stop all of them.
 */
export class HeldFrames {
  #holds: readonly Hold[] = [];

  /** Holds the frames that match `fits`. The returned function sends them, and ends the hold. */
  hold(fits: Hold["fits"]): () => void {
    const hold: Hold = { fits, sends: [] };
    this.#holds = [...this.#holds, hold];
    return () => {
      this.#holds = this.#holds.filter((other) => other !== hold);
      for (const send of hold.sends.splice(0)) send();
    };
  }

  /** Wraps a program so that its frames can be held. */
  around(program: NodeProgram<unknown>): NodeProgram<unknown> {
    return wrapEnv(program, (env) => {
      const { node: from, network, clock } = env;
      const send: typeof network.send = (to, frame) => {
        const hold = this.#holds.find(({ fits }) => fits({ ...(frame as object), from, to }));
        if (hold === undefined) network.send(to, frame);
        // Send through a timer, because the timer of a dead incarnation never fires.
        else hold.sends.push(() => clock.setTimer(0, () => network.send(to, frame)));
      };
      return { ...env, network: { ...network, send } };
    });
  }
}
