import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type {
  Fault,
  FaultContext,
  Instance,
  Judgement,
  Observation,
  Observations,
} from "../fault.ts";
import { visiblePart, withoutGone } from "./visible-part.ts";

export type ProofOptions = {
  readonly fault: Fault;
  readonly instance: Instance;
  readonly context: FaultContext;
  /** The other active instances, which may hide this instance's effect from a probe. */
  readonly others: () => readonly Instance[];
  /** The nodes that other instances took out permanently. No heal can be observed on them. */
  readonly gone: () => ReadonlySet<NodeName>;
};

/** Verifies one instance by probing before, during and after it, and evaluating the observations. */
export class EffectProof {
  /** The latest successful observation of each phase. */
  readonly looks: { -readonly [when in keyof Observations]?: Observations[when] } = {};
  readonly #options: ProofOptions;
  /** The other instances that were active during the baseline probe. */
  #inBaseline: readonly Instance[];
  /** Whether another fault has begun since then. Its effect may outlast its heal. */
  #isConfounded = false;

  constructor(options: ProofOptions) {
    this.#options = options;
    // A fault with a trigger brings a baseline from the last second.
    this.#inBaseline = options.others();
  }

  /** Reports whether the baseline is free of the effect. A failed probe reports false. */
  probeBefore(done: (isClean: boolean) => void): void {
    const { fault, instance } = this.#options;
    this.#probe(instance, "before", (look) =>
      done(
        look !== null &&
          (fault.isClean?.(look) ?? this.judge({ during: look, after: look }).healed),
      ),
    );
  }

  /** Reports whether the effect is present. */
  probeDuring(done: (isEffective: boolean) => void): void {
    this.#probe(this.#options.instance, "during", (look) =>
      done(look !== null && this.judge({ after: look }).effective === true),
    );
  }

  /** Reports whether the effect is gone from `left`, the part of the instance that can still heal. */
  probeAfter(left: Instance, done: (isHealed: boolean) => void): void {
    this.#probe(left, "after", (look) => done(look !== null && this.judge({}, left).healed));
  }

  /** Evaluates the observations so far. Those in `given` override the recorded ones. */
  judge(given: Partial<Observations> = {}, instance: Instance = this.#options.instance): Judgement {
    const nothing = { before: {}, during: {}, after: {} };
    return this.#options.fault.judge(instance, { ...nothing, ...this.looks, ...given });
  }

  /** Passes null if the probe failed. The caller decides what that means. */
  #probe(
    instance: Instance,
    when: keyof Observations,
    done: (look: Observation | null) => void,
  ): void {
    const { context, fault, others, gone } = this.#options;
    const left = withoutGone(instance, gone()) ?? instance;
    const active = others();
    if (when === "before") this.#inBaseline = active;
    fault.probe(context, visiblePart(left, active), (error, look) => {
      if (fault.hasOpaqueProbe && when === "during") {
        this.#isConfounded ||= [...active, ...others()].some(
          (one) => !this.#inBaseline.includes(one),
        );
        if (this.#isConfounded) return done(null);
      }
      if (error !== null) return done(null);
      this.looks[when] = look;
      done(look);
    });
  }
}
