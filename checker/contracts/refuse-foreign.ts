import { refuseOp } from "../base/errors.ts";
import type { Op } from "../history/history.ts";
import type { Operation } from "../history/operation.ts";
import { forms, type Operations, operationAt } from "../history/operations.ts";
import { operationsOf } from "../history/operations-of.ts";
import type { Checker } from "./checker.ts";
import type { Model } from "./model.ts";
import { withParts } from "./parts.ts";

// Rejects the operations that a model or a checker cannot interpret (foreign ones), so that they cannot cause a wrong verdict.

/** The function name of transactions. */
export const transactionFunction = "txn";

/** Throws a `HistoryError` for an operation that the model does not know or cannot read. */
export function refuseForeign(model: Model, operation: Operation): void {
  const { index, f } = operation;
  if (!isKnownTo(model, f)) refuseFunction(`model ${model.name}`, model.functions, { index, f });
  if (operation.input === undefined && model.needArgument?.includes(f)) refuseNoArgument(operation);
  const problem = model.malformed?.(operation);
  if (problem !== undefined) refuseOp(index, problem);
}

/** Like `refuseForeign`, but throws for the first unsupported row. Uses only the columns where they suffice. */
export function refuseForeignRows(model: Model, operations: Operations): void {
  const { count, f, functions } = operations;
  const isKnown = functions.map((name) => isKnownTo(model, name));
  const isReadable = model.malformed === undefined ? () => true : model.readable?.(operations);
  for (let row = 0; row < count; row++) {
    if (isKnown[f[row] ?? 0] === true && isReadable?.(row) === true) continue;
    refuseForeign(model, operationAt(operations, row));
  }
  refuseMissingArguments(model.needArgument ?? [], operations);
}

/** In every built-in checker, these functions store their argument. */
const storing = ["write", "put", "cas", "add", "remove", "append", "enqueue"];

/** Without the argument, the read that returns what was really stored would look like a phantom. */
function refuseMissingArguments(names: readonly string[], operations: Operations): void {
  const { count, f, functions, input } = operations;
  const needsOne = functions.map((name) => names.includes(name));
  for (let row = 0; row < count; row++) {
    if (input.form[row] === forms.none && needsOne[f[row] ?? 0])
      refuseNoArgument(operationAt(operations, row));
  }
}

function refuseNoArgument({ index, f }: Operation): never {
  const advice = 'Record the argument in "value".';
  refuseOp(index, `expected a value in the invocation of ${f}, got none. ${advice}`);
}

/** By default, no option is `required`. */
type ColumnSpec = Omit<Checker, "check" | "required"> &
  Partial<Pick<Checker, "required">> &
  Required<Pick<Checker, "functions" | "checkOperations">>;

/** Completes a checker of operations in columns. It then rejects unsupported functions and missing arguments, and counts its parts. */
export function columnChecker(spec: ColumnSpec): Checker {
  const checkOperations: typeof spec.checkOperations = (operations, options, budget) => {
    refuseForeignFunctions(spec, operations);
    refuseMissingArguments(storing, operations);
    return withParts(spec.checkOperations(operations, options, budget), spec.parts?.(options));
  };
  return {
    ...spec,
    required: spec.required ?? [],
    checkOperations,
    check: (ops, options, budget) => checkOperations(operationsOf(ops), options, budget),
  };
}

/**
 * Throws a `HistoryError` for the first operation whose function the checker does not support. If the operation were skipped,
 * its effect would be reported as an anomaly.
 */
function refuseForeignFunctions(
  { name, functions: known }: ColumnSpec,
  operations: Operations,
): void {
  const { f, functions, index, count } = operations;
  const isKnown = functions.map((one) => known.includes(one));
  if (!isKnown.includes(false)) return;
  const row = f.subarray(0, count).findIndex((one) => isKnown[one] !== true);
  if (row < 0) return;
  const foreign = { index: index[row] ?? 0, f: functions[f[row] ?? 0] ?? "" };
  refuseFunction(`checker ${name}`, known, foreign);
}

/** Like `refuseForeignFunctions`, for the lines of a history. */
export function refuseForeignLines(
  { name, functions: known = [] }: Checker,
  ops: readonly Op[],
): void {
  const foreign = ops.find(({ process, f }) => process !== "nemesis" && !known.includes(f));
  if (foreign !== undefined) refuseFunction(`checker ${name}`, known, foreign);
}

/** Throws a `HistoryError`, with advice, for an operation whose function `who` does not support. */
export function refuseFunction(
  who: string,
  known: readonly string[],
  { index, f }: Pick<Operation, "index" | "f">,
): never {
  if (f === transactionFunction) {
    const message = `${who} checks single operations, but this is a transaction. Use the transactions checker (whitewater check --checker transactions).`;
    refuseOp(index, message);
  }
  const message =
    `${who} has no function "${f}", expected one of: ${known.join(", ")}. ` +
    `Rename it with whitewater check --map ${f}=${synonymOf(f, known) ?? "NAME"}, or skip it with --ignore ${f}.`;
  refuseOp(index, message);
}

const synonyms = [
  "read get load fetch r",
  "write put set store w",
  "cas compare-and-set compare-and-swap",
  "add insert broadcast increment",
  "enqueue push",
  "dequeue pop",
  "acquire lock",
  "release unlock",
].map((names) => names.split(" "));

/** Suggests only a function with the same meaning, because a wrong mapping gives a wrong verdict. */
function synonymOf(f: string, known: readonly string[]): string | undefined {
  const same = synonyms.find((names) => names.includes(f.toLowerCase()));
  return known.find((name) => same?.includes(name));
}

/** A model with an empty list accepts every function. */
function isKnownTo({ functions }: Model, f: string): boolean {
  return functions.length === 0 || functions.includes(f);
}
