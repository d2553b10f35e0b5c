// `init` guesses some `eventually` checks, and marks them `inferred`. Such a check is `unproven` until it holds without faults.
import type { Op } from "porcupine-ts";
import type { Lookup, LookupRule } from "porcupine-ts/internal";
import { runLines } from "../run-lines.ts";
import type { CalledObject } from "./called-objects.ts";

/** Learns in the warm-up which inferred expectations fit the system, and keeps `unproven` in their rules up to date. */
export class Inferences {
  readonly #rules: Record<string, LookupRule>;
  /** The operations after which a lookup has missed an object, as it does after a rename. */
  readonly #missed = new Set<string>();
  #isWarmUp = true;

  constructor(rules: Record<string, LookupRule>) {
    this.#rules = rules;
  }

  /** Takes each line of the history. */
  push(op: Op): void {
    if (runLines.read(op)?.f === "warm-up") this.#isWarmUp = false;
  }

  note({ calls }: CalledObject, { holds, isAbsent, error }: Lookup): void {
    for (const { f, invocation, completion } of this.#isWarmUp ? calls : []) {
      const rule = this.#rules[f];
      if (rule?.unproven === undefined || completion?.type !== "ok") continue;
      if (isAbsent || error !== undefined) this.#missed.add(f);
      const doubt = this.#missed.has(f) ? "existence" : "content";
      this.#rules[f] = { ...rule, unproven: holds.includes(invocation.index) ? undefined : doubt };
    }
  }
}
