// A trap interrupts the calls from one service to another, without knowing their protocol. On each TCP connection, it lets a
// few messages pass, and then catches the connection: it resets it, or drops or holds its data.
//
// For example, a trap resets the responses from `db` to `api`. The responses to BEGIN and INSERT pass, and the one to COMMIT
// is caught. The row is stored, but `api` sees an error. If `api` simply retries, it stores the row twice.
//
// This module only decides. `trap-connections.ts` gets the packets from the kernel, and applies the decisions.

import type { Trap } from "../../interfaces/calls.ts";
import type { Segment } from "./tcp-segment.ts";

/** On a quiet edge, no connection would use up its passes. After this time without a catch, the next message is caught. */
const patienceMs = 500;

/** Decides what happens to each segment from one address. */
export class ConnectionTrap {
  /** The ports of the affected connections. */
  readonly caught: Set<string> = new Set();
  /** How many of them were caught while they opened. */
  refusedCount = 0;
  readonly #trap: Trap;
  readonly #random: () => number;
  /** By ports: how many more messages may pass. */
  readonly #passes = new Map<string, number>();

  constructor(trap: Trap, random: () => number = Math.random) {
    this.#trap = trap;
    this.#random = random;
  }

  /** `ageMs` is the time since the trap was set. */
  decide(segment: Segment, ageMs: number): Trap["action"] | "pass" {
    const { action, passMax } = this.#trap;
    const { ports, hasData } = segment;
    if (segment.opens) return this.#open(ports);
    // The retransmission after a reset must arrive, so that the kernel resets the sender too.
    if (this.caught.has(ports))
      return action !== "reset" && (hasData || segment.closes) ? action : "pass";
    if (!hasData) return "pass";
    const passes = this.#passes.get(ports) ?? this.#upTo(passMax);
    if (passes > 0 && (this.caught.size > 0 || ageMs < patienceMs)) {
      this.#passes.set(ports, passes - Number(segment.endsMessage));
      return "pass";
    }
    this.caught.add(ports);
    return action;
  }

  #open(ports: string): "drop" | "pass" {
    const { side, action, passMax } = this.#trap;
    if (side === "requests") {
      if (!this.caught.has(ports)) this.refusedCount += 1;
      this.caught.add(ports);
      // A later rule of the kernel refuses the connection.
      return action === "drop" ? "drop" : "pass";
    }
    // Some connections carry a single call. Others need a login and a whole transaction before a retry takes effect.
    const limits = [0, passMax, 4 * passMax];
    this.#passes.set(ports, this.#upTo(limits[this.#upTo(2)] ?? 0));
    return "pass";
  }

  #upTo(limit: number): number {
    return Math.floor(this.#random() * (limit + 1));
  }
}
