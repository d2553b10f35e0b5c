import type { CheckResult, Op } from "porcupine-ts";
import type { NodeName, TraceRecord } from "./node-env.ts";

/** A protocol other than Raft that a system's nodes run among themselves. */
export type Protocol = {
  /** The name of the protocol's check in `result.json`. */
  readonly checker: string;
  /** The steps that the program passes to `NodeEnv.reach`. The `crash` fault kills a node at one of them. */
  readonly steps: readonly string[];
  /** The admin commands that the `admin` fault can send to a node with `POST /orders/NAME`. */
  readonly orders?: readonly string[];
  /** Creates a watch that must observe one run from its start. */
  watch(): ProtocolWatch;
};

/** Checks the traces of all nodes against the protocol's invariants. It has no side effects. */
export type ProtocolWatch = {
  /** Called for every record in chronological order. `timeNs` is relative to the start of the run. */
  observe(node: NodeName, record: TraceRecord, timeNs: number): void;
  /** Called after the last record. `ops` is the history. */
  judge(ops: readonly Op[]): CheckResult;
};
