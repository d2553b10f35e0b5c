import { isSameJson } from "../base/json.ts";
import type { Op } from "./history.ts";
import { internError } from "./names.ts";
import type { Operation } from "./operation.ts";
import { never, type Operations, outcomes } from "./operations.ts";
import { leftOut, OperationsBuilder } from "./operations-builder.ts";
import { outcomeOf, pairOperations } from "./pairing.ts";
import { perHistory } from "./per-history.ts";
import { observations } from "./served.ts";

/** The operations of a history as columns, with times and nodes. Throws `HistoryError` like `pairOperations`. */
export const operationsOf: (ops: readonly Op[]) => Operations = perHistory((ops) =>
  toColumns(pairOperations(ops), ops),
);

/** Converts operations, in call order, to columns. Includes times and nodes if `ops` is given. */
export function toColumns(list: Iterable<Operation>, ops: readonly Op[] = []): Operations {
  const builder = new OperationsBuilder();
  for (const operation of list) {
    const row = builder.addRow();
    builder.index[row] = operation.index;
    builder.process[row] = operation.process;
    builder.f[row] = builder.functions.intern(operation.f);
    if (operation.key !== undefined) builder.key[row] = builder.keys.intern(operation.key);
    builder.setInput(row, operation.input);
    builder.setOutput(row, operation.output);
    builder.error[row] = internError(builder.errors, operation.error ?? "");
    builder.outcome[row] = outcomes[operation.outcome];
    builder.call[row] = operation.call;
    builder.return[row] = operation.return === Infinity ? never : operation.return;
    if (ops.length === 0) continue;
    builder.callTime[row] = ops[operation.call]?.time ?? NaN;
    const completion = ops[operation.return];
    if (completion === undefined) continue;
    builder.returnTime[row] = completion.time;
    if (completion.node !== undefined) builder.node[row] = builder.nodes.intern(completion.node);
  }
  for (const [{ index, time, process, f, key, value }, end] of unsuccessful(ops)) {
    if (Array.isArray(end.value) && !isSameJson(end.value, value))
      builder.partial.set(index, end.value);
    if (outcomeOf(end) !== null) continue;
    const row = builder.addRow();
    builder.index[row] = index;
    builder.process[row] = Number(process);
    builder.f[row] = builder.functions.intern(f);
    if (key !== undefined) builder.key[row] = builder.keys.intern(key);
    builder.setInput(row, value);
    builder.outcome[row] = leftOut;
    builder.call[row] = index;
    builder.return[row] = end.index;
    builder.callTime[row] = time;
    builder.returnTime[row] = end.time;
    // Other errors are free text, and could overflow the table.
    if (observations.has(end.error)) builder.error[row] = builder.errors.intern(end.error ?? "");
  }
  return builder.finish();
}

/** The invocation and the completion of each operation that ended with `fail` or `info`. */
function unsuccessful(ops: readonly Op[]): [Op, Op][] {
  const failed: [Op, Op][] = [];
  const pending = new Map<Op["process"], Op>();
  for (const op of ops) {
    if (op.process === "nemesis") continue;
    const invocation = pending.get(op.process);
    if (op.type === "invoke") pending.set(op.process, op);
    else if (invocation !== undefined && op.type !== "ok") failed.push([invocation, op]);
  }
  return failed;
}
