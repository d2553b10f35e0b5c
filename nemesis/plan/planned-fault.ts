import type { Rng } from "../../cluster/interfaces/rng.ts";
import type { Instance, Observation } from "../fault.ts";
import type { SimulatorTiming } from "./nemesis-spec.ts";

/** A fault instance that has not begun, with its start and end times. */
export type PlannedFault = {
  /** `FAULT-N`, numbered in order of `fromMs`, or the id from the script. */
  readonly id: string;
  readonly fault: string;
  /** The earliest injection time, in milliseconds since the nemesis started. */
  readonly fromMs: number;
  /** The time of the heal, on the same scale. */
  readonly untilMs: number;
  /** The parameters from which to create the instance, or the instance itself. */
  readonly what:
    | { readonly kind: "draw"; readonly parameters: Observation; readonly rng: Rng }
    | { readonly kind: "play"; readonly instance: Instance; readonly timing?: SimulatorTiming };
};
