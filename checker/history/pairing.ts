import { refuseOp } from "../base/errors.ts";
import { foreignPart } from "../base/json.ts";
import { int32Max, isCount } from "../base/numbers.ts";
import type { Op } from "./history.ts";
import type { Operation } from "./operation.ts";
import { perHistory } from "./per-history.ts";

/** The errors of a `fail` that reveal something about the store's state. */
export const refusals: ReadonlySet<string | undefined> = new Set([
  "ErrVersion",
  "ErrNoKey",
  // For locks: the lock was held, or a later holder had written.
  "held",
  "fenced",
  // For queues: there was nothing to dequeue.
  "empty",
]);

/** Whether a `fail` with this error observed the state; with any other it saw nothing. */
export function isRefusal(error: string | undefined): boolean {
  return refusals.has(error);
}

/**
 * Pairs each invocation with its completion and checks that single-threaded clients could have recorded the history.
 *
 * Returns operations in invocation order. Omits nemesis lines and operations that certainly did nothing and saw nothing (a
 * `fail` whose error is not in `refusals`). An operation without a completion is `open`, like one with `info`. `call` and
 * `return` are positions in `ops`.
 *
 * Throws `HistoryError` for an index that differs from the position, a second invocation while one is pending, a completion
 * without an invocation or with a different `f` or `key`, a process that acts after `info`, a field whose type does not match
 * `Op`, or a value that is not JSON.
 */
export const pairOperations: (ops: readonly Op[]) => readonly Operation[] = perHistory(pairNow);

/** What a completion is compared with. */
type Pending = { readonly index: number; readonly f: string; readonly key?: string | undefined };

/**
 * Returns a function that takes a history's lines in order, and throws the errors of `pairOperations`. `onReturn` receives
 * the value that `onCall` returned for the same operation.
 */
export function pairLines<Call extends Pending>(
  onCall: (op: Op, process: number) => Call,
  onReturn: (call: Call, op: Op) => void,
): (op: Op) => void {
  const pending = new Map<number, Call>();
  const retired = new Set<number>();
  let position = 0;
  return (op) => {
    if (op.index !== position) refuseOp(op.index, `expected index ${position}, got ${op.index}`);
    position++;
    refuseForeignFields(op);
    if (op.process === "nemesis") return;
    if (retired.has(op.process)) {
      refuseOp(op.index, `process ${op.process} is used again after an info completion`);
    }
    refuseForeignValue(op);

    const call = pending.get(op.process);
    if (op.type === "invoke") {
      if (call !== undefined) {
        refuseOp(op.index, `process ${op.process} invokes while op ${call.index} is pending`);
      }
      pending.set(op.process, onCall(op, op.process));
      return;
    }
    if (call === undefined) {
      refuseOp(op.index, `process ${op.process} completes an operation that it never invoked`);
    }
    checkSameOperation(call, op);
    pending.delete(op.process);
    if (op.type === "info") retired.add(op.process);
    onReturn(call, op);
  };
}

/** The length of `pairOperations(ops)`, with the same errors. It keeps no operation in memory. */
export const countOperations: (ops: readonly Op[]) => number = perHistory((ops) => {
  let count = 0;
  const take = pairLines(
    (invocation) => {
      count++;
      return invocation;
    },
    (_, completion) => {
      if (outcomeOf(completion) === null) count--;
    },
  );
  for (const op of ops) take(op);
  return count;
});

function pairNow(ops: readonly Op[]): Operation[] {
  countOperations(ops);
  /** By the index of the invocation. */
  const completions: (Op | undefined)[] = new Array(ops.length);
  const invocations: Op[] = [];
  const pending = new Map<Op["process"], number>();
  for (const op of ops) {
    if (op.process === "nemesis") continue;
    if (op.type === "invoke") {
      invocations.push(op);
      pending.set(op.process, op.index);
    } else completions[pending.get(op.process) as number] = op;
  }

  const operations: Operation[] = [];
  for (const invocation of invocations) {
    const operation = pair(invocation, completions[invocation.index]);
    if (operation !== null) operations.push(operation);
  }
  return operations;
}

const types: ReadonlySet<unknown> = new Set(["invoke", "ok", "fail", "info"]);

/** Rejects fields whose types do not match `Op`, as the readers do, because ops may come from plain JavaScript. */
function refuseForeignFields(op: Op): void {
  const { process, type, f, key, error } = op;
  if (process !== "nemesis" && !(isCount(process) && process <= int32Max)) {
    refuseField(op, `an integer in 0..${int32Max} or "nemesis" as "process"`, process);
  }
  if (!types.has(type)) refuseField(op, `"invoke", "ok", "fail" or "info" as "type"`, type);
  if (typeof f !== "string") refuseField(op, `a string as "f"`, f);
  if (key !== undefined && typeof key !== "string") refuseField(op, `a string as "key"`, key);
  if (error !== undefined && typeof error !== "string")
    refuseField(op, `a string as "error"`, error);
}

function refuseField(op: Op, expected: string, got: unknown): never {
  const seen = got === undefined ? "nothing" : (JSON.stringify(got) ?? typeof got);
  refuseOp(op.index, `expected ${expected}, got ${seen}`);
}

/** Values are compared by their JSON, so a value without a JSON form could be mistaken for another value. */
function refuseForeignValue(op: Op): void {
  const foreign = foreignPart(op.value);
  if (foreign !== null)
    refuseOp(op.index, `expected a JSON value, got ${foreign}: write it as a string`);
}

function checkSameOperation(invocation: Pending, completion: Op): void {
  if (completion.f !== invocation.f) {
    refuseOp(
      completion.index,
      `completes "${completion.f}", but op ${invocation.index} invoked a different function`,
    );
  }
  if (completion.key !== undefined && completion.key !== invocation.key) {
    refuseOp(
      completion.index,
      `completes key ${completion.key}, but op ${invocation.index} has a different key`,
    );
  }
}

function pair(invocation: Op, completion: Op | undefined): Operation | null {
  const outcome = completion === undefined ? "open" : outcomeOf(completion);
  if (outcome === null) return null;
  // One object literal, then the rare fields: histories have a million operations.
  const operation: { -readonly [field in keyof Operation]: Operation[field] } = {
    index: invocation.index,
    process: invocation.process as number,
    f: invocation.f,
    input: invocation.value,
    outcome,
    call: invocation.index,
    return: completion === undefined || outcome === "open" ? Infinity : completion.index,
  };
  if (invocation.key !== undefined) operation.key = invocation.key;
  if (outcome === "ok") operation.output = completion?.value;
  if (completion?.error !== undefined) operation.error = completion.error;
  return operation;
}

/** The outcome that a completion records; null if the operation did nothing and saw nothing. */
export function outcomeOf({ type, error }: Op): Operation["outcome"] | null {
  if (type === "ok") return "ok";
  if (type === "fail") return isRefusal(error) ? "refused" : null;
  return error === "ErrMaybe" ? "maybe" : "open";
}
