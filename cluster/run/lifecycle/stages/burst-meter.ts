import type { Op } from "porcupine-ts";
import { isReadOnly, isServed } from "porcupine-ts/internal";

/** What the clients did in one short period of load, from which `fit-rate.ts` measures the rate that the system sustains. */
export type Burst = {
  readonly sent: number;
  readonly served: number;
  /** The rate of served operations, up to the last of them. Later ones may only have timed out in a queue. */
  readonly perSecond: number;
  /** The acknowledged writes. */
  readonly writes: number;
  /** The median time until an operation ended, whatever its outcome. */
  readonly responseMs: number;
};

/** Counts the clients' operations between `start` and `stop`. */
export class BurstMeter {
  sent = 0;
  #ends: { readonly call: Op; readonly end: Op }[] | null = null;
  readonly #calls = new Map<Op["process"], Op>();

  start(): void {
    this.sent = 0;
    this.#ends = [];
  }

  /** Takes each line of the history. */
  push(op: Op): void {
    if (this.#ends === null || op.process === "nemesis") return;
    const call = this.#calls.get(op.process);
    if (op.type === "invoke") {
      this.sent += 1;
      this.#calls.set(op.process, op);
    } else if (call !== undefined) this.#ends.push({ call, end: op });
  }

  /** No operation may be in flight. */
  stop(): Burst {
    const ends = this.#ends ?? [];
    this.#ends = null;
    const times = ends.map(({ call, end }) => (end.time - call.time) / 1e6).sort((a, b) => a - b);
    const served = ends.filter(({ end }) => isServed(end));
    const servingNs = (served.at(-1)?.end.time ?? 0) - (ends[0]?.call.time ?? 0);
    return {
      sent: this.sent,
      served: served.length,
      perSecond: (served.length * 1e9) / Math.max(1, servingNs),
      writes: ends.filter(({ call, end }) => end.type === "ok" && !isReadOnly(call)).length,
      responseMs: times[Math.floor(times.length / 2)] ?? 0,
    };
  }
}
