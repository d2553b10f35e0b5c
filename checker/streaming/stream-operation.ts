import type { Anomaly } from "../contracts/anomaly.ts";
import type { Progress } from "../contracts/checker.ts";
import type { Operation } from "../history/operation.ts";
import { never } from "../history/operations.ts";

/**
 * A value in a stream: canonical JSON, or a number that represents itself. Tokens are equal iff `===`. Nothing is interned, so
 * a value is garbage-collected once no operation in the open window refers to it.
 */
export type Token = string | number;

export const nullToken = "null";

/** Before every event. Positions are integers below `never`, so that none is boxed. */
export const beforeAll = -1;

/** An operation's outcome. `leftOut` means that it did nothing and saw nothing. */
export type StreamOutcome = Operation["outcome"] | "leftOut";

/** The state shared by the operations of one key, or of the whole history if keys are not independent. */
export type Partition = {
  readonly key: string | undefined;
  /** Null once the partition is refuted or abandoned. */
  machine: KeyMachine | null;
  /** The operations in flight, in call order. */
  first: StreamOperation | null;
  last: StreamOperation | null;
};

/** An operation in a stream. `call` and `return` are positions in the order of all events. */
export class StreamOperation {
  readonly index: number;
  readonly process: number;
  readonly f: string;
  readonly key: string | undefined;
  /** Undefined without an argument; `inputVersion` is -1 unless that has exactly `value` and `version`. */
  readonly input: Token | undefined;
  readonly inputVersion: number;
  readonly call: number;
  /** `never` while the operation is in flight, and permanently if its outcome is unknown. */
  return: number = never;
  /** `open` while the operation is in flight. */
  outcome: StreamOutcome = "open";
  output: Token | undefined = undefined;
  outputVersion: number = -1;
  error: string | undefined = undefined;
  readonly partition: Partition;
  /** Links the in-flight operations of the same key, in call order. */
  previous: StreamOperation | null = null;
  next: StreamOperation | null = null;

  constructor(
    index: number,
    process: number,
    f: string,
    key: string | undefined,
    input: Token | undefined,
    inputVersion: number,
    call: number,
    partition: Partition,
  ) {
    this.index = index;
    this.process = process;
    this.f = f;
    this.key = key;
    this.input = input;
    this.inputVersion = inputVersion;
    this.call = call;
    this.partition = partition;
  }
}

/** Converts an operation to the form that models use. An operation in flight is open. */
export function toOperation(operation: StreamOperation): Operation {
  const { index, process, f, key, input, inputVersion, output, outputVersion } = operation;
  const { call, return: end, error } = operation;
  const outcome = operation.outcome === "leftOut" ? "open" : operation.outcome;
  return {
    index,
    process,
    f,
    ...(key === undefined ? {} : { key }),
    input: valueOfToken(input, inputVersion),
    ...(outcome === "ok" ? { output: valueOfToken(output, outputVersion) } : {}),
    ...(error === undefined ? {} : { error }),
    outcome,
    call,
    return: end === never ? Infinity : end,
  };
}

function valueOfToken(token: Token | undefined, version: number): unknown {
  if (token === undefined) return undefined;
  const value: unknown = typeof token === "number" ? token : JSON.parse(token);
  return version < 0 ? value : { value, version };
}

/** Checks the operations of one partition as they arrive. */
export interface KeyMachine {
  /** An operation was called. Nothing else is known about it yet. */
  call(operation: StreamOperation): void;
  /**
   * An operation ended, or its outcome will never be known (`open`). `oldest` is the earliest call still in flight, or the
   * present; every operation that ends from now on was called then or later. The first non-null result ends the machine.
   */
  end(operation: StreamOperation, oldest: number): StreamFinding | null;
  /** Any finding beyond those of `end`, assuming that every operation in flight stays open. */
  probe(): StreamFinding | null;
  /** Like `probe`, but final. */
  finish(): StreamFinding | null;
  /** The number of past operations, values and configurations that are stored. */
  readonly size: number;
}

export type StreamFinding =
  /** No order explains the events so far. */
  | { readonly verdict: "invalid"; readonly anomaly: Anomaly }
  /** The machine cannot continue, and `reason` says why. */
  | { readonly verdict: "unknown"; readonly reason: string; readonly progress?: MachineProgress };

/** The progress that a machine reports when it gives up. */
export type MachineProgress = Omit<Progress, "key" | "undecidedKeys">;

/** An anomaly at `operation`. `related` may have gaps and duplicates. */
export function invalid(
  operation: StreamOperation,
  kind: Anomaly["kind"],
  related: readonly (number | undefined)[],
  texts: { readonly expected: string; readonly observed: string },
): StreamFinding {
  const { index, key } = operation;
  const others = related.filter((other): other is number => other !== undefined && other !== index);
  const anomaly: Anomaly = {
    kind,
    ...(key === undefined ? {} : { key }),
    operation: index,
    related: [...new Set(others)].sort((a, b) => a - b),
    ...texts,
  };
  return { verdict: "invalid", anomaly };
}
