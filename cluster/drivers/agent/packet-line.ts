import { setTimeout as sleep } from "node:timers/promises";
import { type MutableCounters, noCounters } from "../../interfaces/counters.ts";
import type { LinkShape } from "../../interfaces/link-shape.ts";

/** Applies link faults (the `shape`) to the packets from one source. Each is delivered, delayed, dropped or, if clogged, held. */
export class PacketLine<Packet> {
  readonly counts: MutableCounters = { ...noCounters };
  readonly #decide: (packet: Packet, passes: boolean) => void;
  #shape: LinkShape | null = null;
  /** Packets that wait for the link to unclog, in arrival order. */
  #held: { readonly packet: Packet; readonly atMs: number }[] = [];
  /** Delayed packets that must stay in order, and when the last one is delivered. */
  readonly #late: Packet[] = [];
  #lastMs = 0;

  constructor(decide: (packet: Packet, passes: boolean) => void) {
    this.#decide = decide;
  }

  /** Null heals the link, and resolves when all delayed packets are delivered. */
  async setShape(shape: LinkShape | null): Promise<void> {
    const drainMs = this.#shape?.drainMs ?? 0;
    this.#shape = shape;
    if (shape?.isClogged === true) return;
    const held = this.#held;
    this.#held = [];
    const firstMs = held[0]?.atMs ?? 0;
    const pace = drainMs / Math.max(1, (held.at(-1)?.atMs ?? 0) - firstMs);
    for (const { packet, atMs } of held) void this.#arriveInOrder(packet, (atMs - firstMs) * pace);
    while (shape === null && this.#late.length > 0) {
      await sleep(Math.max(1, this.#lastMs - performance.now()));
    }
  }

  async take(packet: Packet): Promise<void> {
    const { lossPermille = 0, delayMinMs = 0, delayMaxMs = 0, isOrdered } = this.#shape ?? {};
    if (lossPermille > 0) this.counts.framesRisked += 1;
    if (Math.random() * 1000 < lossPermille) {
      this.counts.framesLost += 1;
      this.#decide(packet, false);
      return;
    }
    const isDelayed = delayMaxMs > 0 && this.#shape?.isClogged !== true;
    if (isDelayed) this.counts.framesDelayed += 1;
    const forMs = isDelayed ? delayMinMs + Math.random() * (delayMaxMs - delayMinMs) : 0;
    if (this.#late.length > 0 || (isDelayed && isOrdered === true)) {
      await this.#arriveInOrder(packet, forMs);
      return;
    }
    if (isDelayed) await sleep(forMs);
    this.#arrive(packet);
  }

  /** Delivers the packet after `forMs`, and never before earlier packets. */
  async #arriveInOrder(packet: Packet, forMs: number): Promise<void> {
    const nowMs = performance.now();
    this.#lastMs = Math.max(this.#lastMs, nowMs + forMs);
    this.#late.push(packet);
    await sleep(this.#lastMs - nowMs);
    // Timers may be a millisecond off, so whichever fires first delivers the oldest packet.
    this.#arrive(this.#late.shift() as Packet);
  }

  /** Nothing arrives over a link that has become clogged meanwhile. */
  #arrive(packet: Packet): void {
    if (this.#shape?.isClogged !== true) {
      this.#decide(packet, true);
      return;
    }
    this.counts.framesClogged += 1;
    this.#held.push({ packet, atMs: performance.now() });
  }
}
