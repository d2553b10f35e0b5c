import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../cluster/interfaces/rng.ts";
import type { Instance, Observation } from "../fault.ts";
import type { SimulatorTiming } from "./nemesis-spec.ts";

/** One instance of a fault before it has begun: when it comes and goes. */
export type PlannedFault = {
  /** `FAULT-N` in order of `fromMs`, or the id of the script. */
  readonly id: string;
  readonly fault: string;
  /** Milliseconds since the nemesis started. The instance is injected from here on, ... */
  readonly fromMs: number;
  /** ... and healed here. */
  readonly untilMs: number;
  /**
   * What the instance is drawn from, or the instance itself. `told`: a step of a script begins and heals it. `turn`:
   * it begins at once, and a sequential schedule heals it.
   */
  readonly what:
    | { readonly kind: "draw"; readonly parameters: Observation; readonly rng: Rng }
    | { readonly kind: "play"; readonly instance: Instance; readonly timing?: SimulatorTiming }
    | {
        readonly kind: "told" | "turn";
        readonly instance: Instance;
        readonly leader: NodeName | null;
      };
};
