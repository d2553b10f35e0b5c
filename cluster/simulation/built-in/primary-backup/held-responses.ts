import type { Response } from "../../../interfaces/node-env.ts";

type Respond = (response: Response) => void;

type Held = { readonly index: number; readonly response: Response; readonly respond: Respond };

/**
 * The responses that a primary has computed but must not send until no failover can undo them, in the order of their
 * operations.
 */
export class HeldAnswers {
  /** The last operation whose response was released. */
  answered: number;
  #held: Held[] = [];

  constructor(answered: number) {
    this.answered = answered;
  }

  hold(held: Held): void {
    this.#held.push(held);
  }

  /** Sends responses in order, up to the first that must still wait. */
  release(mayAnswer: (index: number) => boolean): void {
    let count = 0;
    while (count < this.#held.length && mayAnswer(this.#held[count]?.index ?? 0)) count += 1;
    for (const { index, response, respond } of this.#held.splice(0, count)) {
      this.answered = index;
      respond(response);
    }
  }

  /** Sends a substitute for each held response, because another node now decides the outcome of these operations. */
  giveUp(insteadOf: (response: Response) => Response): void {
    for (const { response, respond } of this.#held.splice(0)) respond(insteadOf(response));
  }
}
