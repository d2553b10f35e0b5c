import type { Response } from "../../../interfaces/node-env.ts";
import type { KvMachine } from "../versioned-store/state-machine.ts";
import { answerGet, answerReply } from "../versioned-store/store-requests.ts";
import type { Operation, Stamp } from "./view.ts";

/**
 * The versioned store, in which each key also has the stamp of its last write: a time and a random tag. A backup cannot compute
 * a stamp, so its state diverges unless it uses the primary's.
 */
export class StampedStore {
  /** A hash of all writes so far, with their stamps and replies. It is equal on nodes in the same state. */
  digest = 0;
  readonly #machine: KvMachine;
  #stamps = new Map<string, Stamp>();

  constructor(machine: KvMachine) {
    this.#machine = machine;
  }

  read(key: string): Response {
    const stored = this.#machine.get(key);
    if (stored === null) return answerGet(null);
    return {
      status: 200,
      body: { value: stored.value, version: stored.version, stamp: this.#stamps.get(key) },
    };
  }

  write(operation: NonNullable<Operation>): Response {
    const { key, stamp } = operation;
    const reply = this.#machine.apply(operation);
    if (reply.kind === "ok") this.#stamps.set(key, stamp);
    this.digest =
      Math.imul(this.digest ^ stamp.tag ^ stamp.writtenAtMs, 0x9e3779b1) ^
      this.#machine.digest(reply);
    return answerReply(reply);
  }

  /** The snapshot consists of two lines. */
  snapshot(): string {
    return `${JSON.stringify([this.digest, [...this.#stamps]])}\n${this.#machine.snapshot()}`;
  }

  restore(text: string): void {
    const [own = "", ofMachine = ""] = text.split("\n");
    const [digest, stamps] = JSON.parse(own);
    this.digest = digest;
    this.#stamps = new Map(stamps);
    this.#machine.restore(ofMachine);
  }
}
