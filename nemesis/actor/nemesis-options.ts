import type { Control } from "../../cluster/interfaces/control.ts";
import type { Clock, NodeName } from "../../cluster/interfaces/node-env.ts";
import type { Rng } from "../../cluster/interfaces/rng.ts";
import type { Fault } from "../fault.ts";
import type { NemesisSpec } from "../plan/nemesis-spec.ts";
import type { NemesisLine } from "../verdict/fault-records.ts";
import type { Leadership } from "../verdict/leadership.ts";
import type { Requests, Simulated } from "./exact-replay.ts";

export type NemesisOptions = Requests & {
  readonly spec: NemesisSpec;
  /** Length of the run from now on. Infinite: a sequential schedule ends it. */
  readonly durationMs: number;
  /** The `timeouts.restart` of a system file. With it, a killed node counts as down until it is ready again. */
  readonly restartMs?: number | undefined;
  /** What a sequential schedule needs in addition. */
  readonly sequence?: {
    readonly leadership: Leadership;
    readonly recoveryMs: number;
    /** Ends the load. */
    readonly onEnd: () => void;
  };
  readonly rng: Rng;
  readonly faults: ReadonlyMap<string, Fault>;
  readonly control: Control;
  /** Who votes when all is well; all nodes when absent. */
  readonly voters?: readonly NodeName[];
  readonly clock: Clock;
  readonly simulated?: Simulated | undefined;
  /** Into the history, which adds `index` and `time`. */
  readonly record: (line: NemesisLine) => void;
  /** One short line each; null when nobody watches. */
  readonly onProgress: ((line: string) => void) | null;
};
