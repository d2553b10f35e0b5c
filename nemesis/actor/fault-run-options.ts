import type { NodeName } from "../../cluster/interfaces/node-env.ts";
import type { Observation } from "../fault.ts";
import type { Cause } from "../plan/triggers.ts";
import type { ProofOptions } from "../probes/effect-proof.ts";
import type { FaultLine } from "../verdict/fault-records.ts";
import type { OtherHeals } from "./heal-limit.ts";

// The options of one injection of a fault. Its baseline is the probe before the injection, which is clean if it shows no effect
// yet. Another fault hides a target when it has stopped that node, so that no probe can observe it.

/** When an instance is injected. */
export type Timing =
  /** At once. It brings its baseline, or is `direct`. */
  | { readonly kind: "now" }
  /** Right after its baseline probe. */
  | { readonly kind: "probe" }
  /** At a time of the clock. The replay of a `probe` timing is probed even while another fault hides its targets. */
  | { readonly kind: "time"; readonly atNs: number; readonly replaysProbe: boolean }
  /** When a script calls `step`. */
  | { readonly kind: "step" };

export type FaultRunOptions = ProofOptions &
  OtherHeals & {
    readonly id: string;
    readonly timing: Timing;
    /** The leader when the targets were chosen, if it should be recorded. */
    readonly leader?: NodeName | null | undefined;
    readonly cause?: Cause | undefined;
    /** A clean baseline that was taken earlier. It replaces the probes before the injection. */
    readonly before?: Observation | undefined;
    /** Whether the baseline is taken at the injection itself, as only the simulator can. */
    readonly direct?: boolean;
    /** Whether other faults ignore this one until it is injected. */
    readonly unreserved?: boolean;
    /** When the heal begins. If infinite, only `end` or `step` starts it. */
    readonly untilNs: number;
    /** The `timeouts.restart` of a system file; absent for a built-in system. */
    readonly restartMs?: number | undefined;
    /** Whether heals can no longer be expected to succeed. A failed heal is then not retried. */
    readonly isGivenUp: () => boolean;
    /** The time that the limits of the heal count. */
    readonly limitNowNs: () => number;
    readonly whyOutside?: () => string | undefined;
    readonly emit: (line: FaultLine) => void;
    /** Called after every change of `phase`. */
    readonly onPhase: () => void;
  };
