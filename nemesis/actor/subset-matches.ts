import { createRng } from "../../cluster/interfaces/utilities/rng.ts";
import type { ClusterView } from "../fault.ts";
import type { FaultCall } from "../plan/nemesis-spec.ts";
import { subsetsIn } from "../targets/roles.ts";
import { drawNodes } from "../targets/select-nodes.ts";
import { nodesOf, type Subset } from "../targets/subsets.ts";

/** Tracks which selectors such as `{ shard: a }` ever matched a node. Shards and leaders cannot be checked before the boot. */
export class SubsetMatches {
  /** Why a subset has not matched so far, or null if it has. */
  readonly #problems = new Map<Subset, string | null>();

  /** Tries every subset of the call, including those that a random choice passes over. */
  note(call: FaultCall, view: ClusterView): void {
    for (const subset of subsetsIn(call)) {
      if (this.#problems.get(subset) === null) continue;
      const nodes = drawNodes(subset, view, createRng(0), () => null);
      this.#problems.set(subset, typeof nodes === "string" ? nodes : null);
    }
  }

  /** Why subsets of the call never matched. A subset whose turn never came only has to exist in `view`. */
  problemsOf(call: FaultCall, view: ClusterView): string[] {
    return subsetsIn(call)
      .map((one) => (this.#problems.has(one) ? this.#problems.get(one) : nodesOf(one, view)))
      .filter((problem) => typeof problem === "string");
  }
}
