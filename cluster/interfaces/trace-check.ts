import type { CheckedResult } from "porcupine-ts/node";
import type { NodeName } from "./node-env.ts";

/** The interval, in nanoseconds, in which a node handled an operation. */
export type Moment = { readonly node: string; readonly from: number; readonly to: number };

export type TracesToCheck = {
  /** Holds `trace/NODE.jsonl` and `logs/NODE.log`. */
  readonly runDir: string;
  readonly nodes: readonly NodeName[];
  /**
   * Lines after this run time are ignored. The files of running nodes are copied one at a time, so later copies contain events
   * that earlier copies lack.
   */
  readonly untilNs: number;
  /** When nodes handled the operations that other checks refer to. */
  readonly moments?: readonly Moment[];
};

/** Checks the traces that a system's nodes recorded. Never throws. */
export type CheckTraces = (traces: TracesToCheck) => Promise<CheckedResult>;

/** The name of this check in `result.json`. */
export const traceChecker = "raft-invariants";
