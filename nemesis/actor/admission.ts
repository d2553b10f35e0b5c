import type { Rng } from "../../cluster/interfaces/rng.ts";
import { type Effect, marked } from "../effect.ts";
import type { ClusterView, Fault, Instance, Observation } from "../fault.ts";
import { hasLimits } from "../plan/fault-limits.ts";
import type { Known } from "../probes/view-cluster.ts";
import { hasQuorums } from "../verdict/quorums.ts";
import { whyNotRestarted, whyNotSurvivable } from "../verdict/survivable.ts";
import type { ActiveFaults } from "./active-faults.ts";
import type { NemesisOptions } from "./nemesis-options.ts";

/** A restart that takes longer than this no longer holds up every other fault. */
const slowRestartMs = 10_000;

export const anotherActive = "another fault was active";

export type Draw = { readonly parameters: Observation; readonly rng: Rng };

/** Decides whether an instance may start, given the active faults of its schedule, the fault limits and the driver. */
export class Admission {
  readonly #options: NemesisOptions;
  readonly #known: Known;
  readonly #active: ActiveFaults;

  constructor(options: NemesisOptions, known: Known, active: ActiveFaults) {
    this.#options = options;
    this.#known = known;
    this.#active = active;
  }

  /** Returns a random instance, or a short reason why none is possible right now. */
  resolve(fault: Fault, view: ClusterView, draw: Draw): Instance | string {
    const { overlap } = this.#options.spec;
    const slow = overlap ? [] : this.#slowRestarts();
    if (!overlap && this.#active.size > slow.length) return anotherActive;
    return this.resolveAtOnce(fault, view, draw, slow);
  }

  /** As `resolve`, for a fault that does not wait for others. It must leave every quorum next to the `slow` restarts. */
  resolveAtOnce(
    fault: Fault,
    view: ClusterView,
    { parameters, rng }: Draw,
    slow: readonly Effect[] = [],
  ): Instance | string {
    const drawn = fault.resolve(view, parameters, rng);
    const instance = typeof drawn === "string" ? drawn : this.#fit(fault, drawn);
    // A schedule without overlap did not ask for two faults that together take a quorum away.
    if (typeof instance !== "string" && slow.length > 0) {
      if (!hasQuorums(this.#known.topology, [...slow, instance.effect])) {
        return `${marked(slow, "down").join(", ")} had not finished restarting`;
      }
    }
    if (typeof instance === "string" || this.#known.atlas === "beyond") return instance;
    return this.#whyNot(instance.effect) ?? instance;
  }

  /** Returns a scripted instance with its full effect, or the reason why it is skipped. */
  complete(fault: Fault, instance: Instance): Instance | string {
    const effect = fault.effectOf?.(instance, this.#known) ?? instance.effect;
    if (typeof effect === "string") return effect;
    const whyNot = hasLimits(this.#options.spec, this.#known.hasRealDisks)
      ? this.#whyNot(effect)
      : whyNotRestarted(this.#known.effects(), effect);
    return whyNot ?? this.#fit(fault, { ...instance, effect });
  }

  #fit(fault: Fault, instance: Instance): Instance | string {
    return fault.fit?.(instance, this.#options.control.capabilities) ?? instance;
  }

  #slowRestarts(): Effect[] {
    const beforeNs = this.#options.clock.now() - slowRestartMs * 1e6;
    return this.#active
      .restarting()
      .flatMap(({ healedNs, instance }) => ((healedNs ?? 0) < beforeNs ? instance.effect : []));
  }

  #whyNot(effect: Effect): string | null {
    const { topology, effects } = this.#known;
    return whyNotSurvivable(topology, effects(), effect, this.#options.survivesDataLoss);
  }
}
