// Implements the `late-messages` fault. A frame is a message between nodes, and a link's shape has the settings of its faults.
import type { LinkShape } from "../../../interfaces/link-shape.ts";
import type { Json, Timer } from "../../../interfaces/node-env.ts";
import { withoutId } from "../../built-in/node-runtime/network/record-messages.ts";
import { addCall } from "./clocks.ts";
import type { Engine } from "./engine.ts";
import { below, isDrawn, type Source } from "./random-draws.ts";
import type { SimNode } from "./sim-node.ts";

/** About one frame of each type is kept in this time. A uniform sample would be nearly all heartbeats. */
const keepEveryNs = 1e9;
const keptPerTypeMax = 4;
/** A link repeats each type at most this often on average. Otherwise, a dead leader's heartbeats could prevent elections. */
const restNs = 1e9;
/** Repeats that follow a change may borrow this much from later ones, because changes come in bursts. */
const borrowNs = 2 * restNs;
/** Senders retry, so a withheld frame matters only if its retries are withheld too. */
const withholdMaxNs = 1e9;
/** How soon after a change of its receiver a frame arrives. */
const soonMaxNs = 200e6;

type ShapedLink = { readonly from: SimNode; readonly to: SimNode; shape: LinkShape | null };

/** The old frames of one type on one link. */
type Sample<Content> = {
  readonly kept: Content[];
  lastSentNs: number;
  withheldUntilNs: number;
  restsUntilNs: number;
};

/**
 * Keeps old frames, and delivers them again on links whose shape asks for that. It has its own random numbers, so keeping
 * frames changes nothing in a run.
 */
export class LateFrames<Link extends ShapedLink, Content> {
  readonly #engine: Engine;
  readonly #rng: Source;
  readonly #deliver: (link: Link, content: Content) => void;
  readonly #samples = new Map<Link, Map<Json, Sample<Content>>>();
  /** The links under the fault, each with the timer of its next random repeat. */
  readonly #active = new Map<Link, Timer>();

  constructor(engine: Engine, rng: Source, deliver: (link: Link, content: Content) => void) {
    this.#engine = engine;
    this.#rng = rng;
    this.#deliver = deliver;
  }

  /** Possibly keeps a frame that is being sent. Returns whether the original is withheld. */
  onSend(link: Link, frame: Json, content: Content): boolean {
    const { nowNs } = this.#engine.queue;
    const sample = this.#sampleOf(link, typeOf(frame));
    const withholdPermille = link.shape?.withholdPermille ?? 0;
    if (below(this.#rng, keepEveryNs) < nowNs - sample.lastSentNs) {
      const { kept } = sample;
      const at = kept.length < keptPerTypeMax ? kept.length : below(this.#rng, keptPerTypeMax);
      kept[at] = content;
      if (nowNs >= sample.withheldUntilNs && isDrawn(this.#rng, withholdPermille))
        sample.withheldUntilNs = nowNs + 1 + below(this.#rng, withholdMaxNs);
    }
    sample.lastSentNs = nowNs;
    const isWithheld = withholdPermille > 0 && nowNs < sample.withheldUntilNs;
    if (isWithheld) link.from.counters.framesWithheld += 1;
    return isWithheld;
  }

  /** Starts or stops the repeats on a link whose shape has changed. */
  onShape(link: Link): void {
    const timer = this.#active.get(link);
    if ((link.shape?.repeatEveryMs ?? 0) === 0) {
      timer?.cancel();
      this.#active.delete(link);
    } else if (timer === undefined) this.#repeatAtRandom(link, this.#soonNs());
  }

  /** A node has started, or has changed its role or term. */
  onChange(node: SimNode): void {
    for (const link of this.#active.keys()) {
      if (link.to !== node) continue;
      for (const sample of this.#samplesOn(link)) {
        if (isDrawn(this.#rng, link.shape?.onChangePermille ?? 0))
          addCall(this.#engine, this.#soonNs(), () => this.#repeat(link, sample, borrowNs));
      }
    }
  }

  #repeatAtRandom(link: Link, afterNs: number): void {
    const repeat = (): void => {
      const samples = this.#samplesOn(link);
      const sample = samples[below(this.#rng, samples.length)];
      if (sample !== undefined) this.#repeat(link, sample, 0);
      const everyMs = link.shape?.repeatEveryMs ?? 0;
      this.#repeatAtRandom(link, (everyMs / 2) * 1e6 + everyMs * below(this.#rng, 1e6));
    };
    this.#active.set(link, addCall(this.#engine, afterNs, repeat));
  }

  #repeat(link: Link, sample: Sample<Content>, earlyNs: number): void {
    const { nowNs } = this.#engine.queue;
    if (nowNs + earlyNs < sample.restsUntilNs) return;
    if (!this.#active.has(link) || link.to.incarnation === null) return;
    sample.restsUntilNs = Math.max(nowNs, sample.restsUntilNs) + restNs;
    link.from.counters.framesRepeated += 1;
    this.#deliver(link, sample.kept[below(this.#rng, sample.kept.length)] as Content);
  }

  /** Each order of magnitude is about as likely, because the windows after a change last from microseconds to a heartbeat. */
  #soonNs(): number {
    return below(this.#rng, soonMaxNs >> below(this.#rng, 10));
  }

  #samplesOn(link: Link): Sample<Content>[] {
    return [...(this.#samples.get(link)?.values() ?? [])];
  }

  #sampleOf(link: Link, type: Json): Sample<Content> {
    const samples = this.#samples.get(link) ?? new Map<Json, Sample<Content>>();
    let sample = samples.get(type);
    if (sample === undefined) {
      // The first frame of a type is always kept, so no sample stays empty.
      sample = { kept: [], lastSentNs: -keepEveryNs, withheldUntilNs: 0, restsUntilNs: 0 };
      this.#samples.set(link, samples.set(type, sample));
    }
    return sample;
  }
}

function typeOf(sent: Json): Json {
  return (withoutId(sent) as { readonly type?: Json } | null)?.type ?? null;
}
