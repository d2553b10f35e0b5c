import type { NodeEnv, NodeName } from "../../../interfaces/node-env.ts";
import type { Frame, Operation, View } from "./view.ts";

/** The maximum number of operations in one message. */
const operationsMax = 256;

/**
 * The stream from a primary to its follower: the state once, and then every operation. If nothing was acknowledged since the
 * last heartbeat, the unacknowledged operations are sent again.
 */
export class Stream {
  readonly to: NodeName;
  /** The last operation that the follower has on disk, or -1 until it has the state. */
  received = -1;
  /** When the follower's last message arrived, and when the state was sent to it. */
  heardMs: number;
  readonly begunMs: number;
  /** When the follower sent its latest received message, on the follower's clock. */
  #followerMs = 0;
  readonly #env: NodeEnv;
  /** The unacknowledged operations, and the index of the first. */
  #operations: Operation[] = [];
  #first: number;
  #sent: number;
  #receivedAtBeat = -1;

  constructor(
    env: NodeEnv,
    to: NodeName,
    { view, index, state }: { readonly view: View; readonly index: number; readonly state: string },
    nowMs: number,
  ) {
    this.#env = env;
    this.to = to;
    this.heardMs = nowMs;
    this.begunMs = nowMs;
    this.#first = index + 1;
    this.#sent = index;
    this.#send({ type: "state", view, index, state });
  }

  /** Adds the primary's next operation. */
  push(operation: Operation, view: View): void {
    this.#operations.push(operation);
    if (this.received >= 0) this.#sendRest(view);
  }

  confirm(index: number, sentMs: number, nowMs: number): void {
    // An acknowledgement of an earlier stream does not show that the state of this one has arrived.
    if (this.received < 0 && index < this.#first - 1) return;
    this.heardMs = nowMs;
    this.#followerMs = Math.max(this.#followerMs, sentMs);
    if (index <= this.received) return;
    this.received = index;
    const confirmed = Math.min(this.#operations.length, Math.max(0, index + 1 - this.#first));
    this.#operations.splice(0, confirmed);
    this.#first += confirmed;
    this.#sent = Math.max(this.#sent, this.#first - 1);
  }

  /** Sends a heartbeat, which includes any operations that may have been lost. */
  beat(view: View): void {
    if (this.received < 0) return;
    if (this.received === this.#receivedAtBeat) this.#sent = this.#first - 1;
    this.#receivedAtBeat = this.received;
    this.#sendRest(view, true);
  }

  #sendRest(view: View, isBeat = false): void {
    const from = this.#sent + 1 - this.#first;
    const operations = this.#operations.slice(from, from + operationsMax);
    if (operations.length === 0 && !isBeat) return;
    const heardMs = this.#followerMs;
    this.#send({ type: "operations", view, first: this.#sent + 1, operations, heardMs });
    this.#sent += operations.length;
  }

  #send(frame: Frame): void {
    this.#env.network.send(this.to, frame);
  }
}
