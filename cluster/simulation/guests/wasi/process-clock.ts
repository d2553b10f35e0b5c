import type { Rng } from "../../../interfaces/utilities/rng.ts";
import { refuse } from "./stop.ts";

/** The host's clocks at the moment when a program starts or wakes. */
export type Time = { readonly nowNs: number; readonly wallMs: number };

/** Reading the clock or taking a lock costs this much. Otherwise a loop that waits for the clock would never end. */
const tickNs = 1000;
/** The host rounds its wall clock. Following each rounding would make the program's wall clock go backwards. */
const roundingMs = 2;
/** A program that polls for this long without any message is probably waiting in a busy loop. */
const pollingNsMax = 5e6;
/** The shortest round trip. A real process that works for longer after a message may have its reply before it sends the next. */
const roundTripNs = 1e6;

/** The virtual time inside a user's WASI process. While it works, it runs slightly ahead of the host, which is the simulator. */
export class ProcessClock {
  nowNs = 0;
  /** Whether the program has waited in a busy loop, during which no message could reach it. */
  hasSpun = false;
  #pollingNs = 0;
  #sentNs = Number.POSITIVE_INFINITY;
  readonly #busyNsMax: number;
  /** Real processes rarely read the same nanosecond, and programs use that for seeds and ids. */
  readonly #phaseNs: number;
  #wokenNs = 0;
  #originMs = Number.NEGATIVE_INFINITY;

  constructor(rng: Rng, busyNsMax: number) {
    this.#phaseNs = rng.int(0, tickNs - 1);
    this.#busyNsMax = busyNsMax;
  }

  wake({ nowNs, wallMs }: Time): void {
    this.nowNs = Math.max(this.nowNs, Math.ceil(nowNs));
    this.#wokenNs = this.nowNs;
    this.noteProgress();
    const originMs = Math.floor(wallMs) - Math.floor(nowNs / 1e6);
    if (Math.abs(originMs - this.#originMs) > roundingMs) this.#originMs = originMs;
  }

  /** Charges for a call with which a loop may wait, such as a lock or a clock reading. */
  tick(): void {
    this.notePolling(tickNs);
    this.advance(tickNs);
  }

  notePolling(durationNs: number): void {
    this.#pollingNs += durationNs;
    if (this.#pollingNs > pollingNsMax) this.hasSpun = true;
  }

  noteProgress(): void {
    this.#pollingNs = 0;
    this.#sentNs = Number.POSITIVE_INFINITY;
  }

  noteSent(): void {
    if (this.nowNs - this.#sentNs > roundTripNs) this.hasSpun = true;
    this.noteProgress();
    this.#sentNs = this.nowNs;
  }

  advance(costNs: number): void {
    this.nowNs += costNs;
    if (this.nowNs - this.#wokenNs > this.#busyNsMax) refuse("a loop that never sleeps or blocks");
  }

  /** WASI's clock 0 is the wall clock. The others, which include CPU time, are all monotonic here. */
  read(id: number): bigint {
    if (id !== 0) return BigInt(this.nowNs);
    return BigInt(this.#originMs) * 1_000_000n + BigInt(this.nowNs + this.#phaseNs);
  }
}
