import { setTimeout as sleep } from "node:timers/promises";
import type { LinkShape } from "../../../interfaces/control.ts";

/** What was done to the packets of one source since the pod began. */
export type PacketCounts = {
  readonly framesRisked: number;
  readonly framesLost: number;
  readonly framesDelayed: number;
  readonly framesClogged: number;
};

/** The packets from one source. Each is delivered, delayed or dropped. */
export class PacketLine {
  readonly counts: { -readonly [Count in keyof PacketCounts]: number } = {
    framesRisked: 0,
    framesLost: 0,
    framesDelayed: 0,
    framesClogged: 0,
  };
  readonly #decide: (id: number, passes: boolean) => void;
  #shape: LinkShape | null = null;
  /** Packets that wait for the link to unclog, in arrival order. */
  #held: { readonly id: number; readonly atMs: number }[] = [];
  /** Delayed packets that must stay in order, and when the last one is delivered. */
  readonly #late: number[] = [];
  #lastMs = 0;

  constructor(decide: (id: number, passes: boolean) => void) {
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
    for (const { id, atMs } of held) void this.#arriveInOrder(id, (atMs - firstMs) * pace);
    while (shape === null && this.#late.length > 0) {
      await sleep(Math.max(1, this.#lastMs - performance.now()));
    }
  }

  async take(id: number): Promise<void> {
    const { lossPermille = 0, delayMinMs = 0, delayMaxMs = 0, isOrdered } = this.#shape ?? {};
    if (lossPermille > 0) this.counts.framesRisked += 1;
    if (Math.random() * 1000 < lossPermille) {
      this.counts.framesLost += 1;
      this.#decide(id, false);
      return;
    }
    const isDelayed = delayMaxMs > 0 && this.#shape?.isClogged !== true;
    if (isDelayed) this.counts.framesDelayed += 1;
    const forMs = isDelayed ? delayMinMs + Math.random() * (delayMaxMs - delayMinMs) : 0;
    if (this.#late.length > 0 || (isDelayed && isOrdered === true)) {
      await this.#arriveInOrder(id, forMs);
      return;
    }
    if (isDelayed) await sleep(forMs);
    this.#arrive(id);
  }

  /** Delivers the packet after `forMs`, and never before earlier packets. */
  async #arriveInOrder(id: number, forMs: number): Promise<void> {
    const nowMs = performance.now();
    this.#lastMs = Math.max(this.#lastMs, nowMs + forMs);
    this.#late.push(id);
    await sleep(this.#lastMs - nowMs);
    // Timers may be a millisecond off, so whichever fires first delivers the oldest packet.
    this.#arrive(this.#late.shift() as number);
  }

  /** Nothing arrives over a link that has become clogged meanwhile. */
  #arrive(id: number): void {
    if (this.#shape?.isClogged !== true) {
      this.#decide(id, true);
      return;
    }
    this.counts.framesClogged += 1;
    this.#held.push({ id, atMs: performance.now() });
  }
}
