import { fieldsOf } from "../../base/json.ts";
import { isCount } from "../../base/numbers.ts";
import { forms, type Operations, outcomes, valueAt } from "../../history/operations.ts";
import { models } from "../../models.ts";
import { isReadAt } from "./reads.ts";
import type { Timeline } from "./timelines.ts";

/** The functions of all models. The effect of any other function is unknown. */
export const versionedFunctions: readonly string[] = [
  ...new Set(Object.values(models).flatMap(({ functions }) => functions)),
];

/**
 * The data types whose reads show which writes they reflect. Counters, queues and locks are not among them. Every put to a
 * `versioned` key names the version that it replaces. A `numbered` key is a register whose gets also return a version.
 */
export type DataType = "register" | "versioned" | "numbered" | "string" | "list" | "set";

/** The data type of each key, or null. A key that nobody wrote has the data type that all written keys have. */
export function dataTypesOf(
  operations: Operations,
  keys: readonly Timeline[],
): (DataType | null)[] {
  const isWritten = keys.map(({ calls }) => calls.some((row) => !isReadAt(operations, row)));
  const types = keys.map(({ calls }) => dataTypeOf(operations, calls));
  const [common, other] = new Set(types.filter((_, at) => isWritten[at]));
  return common === undefined || other !== undefined ? types : types.fill(common);
}

/** The data type that some operations act on, or null. The writes decide wherever they can, because a result may be rubbish. */
function dataTypeOf(operations: Operations, rows: Int32Array): DataType | null {
  const { functions, f, input, output, outcome, values } = operations;
  const used = new Set<string>();
  const [writes, reads]: [number[], number[]] = [[], []];
  for (const row of rows) {
    used.add(functions[f[row] ?? 0] ?? "");
    if (!isReadAt(operations, row)) writes.push(row);
    else if (outcome[row] === outcomes.ok) reads.push(row);
  }
  const usesOnly = (...names: string[]): boolean => [...used].every((one) => names.includes(one));
  const given = (row: number): unknown => valueAt(values, input, row);
  const result = (row: number): unknown => valueAt(values, output, row);
  const showsLists = (): boolean => reads.some((row) => Array.isArray(result(row)));
  if (writes.length === 0) {
    if (!used.has("get")) return showsLists() ? "list" : "register";
    return reads.some((row) => hasVersion(result(row))) ? "versioned" : "register";
  }
  if (usesOnly("read", "append")) return "list";
  if (usesOnly("read", "add")) {
    const showsSums = !showsLists() && reads.some((row) => typeof result(row) === "number");
    return showsSums && writes.every((row) => typeof given(row) === "number") ? null : "set";
  }
  if (used.has("append")) {
    const areStrings = writes.every((row) => typeof given(row) === "string");
    return areStrings && usesOnly("get", "put", "append") ? "string" : null;
  }
  if (usesOnly("get", "put")) {
    if (writes.every((row) => input.form[row] === forms.versioned || hasVersion(given(row)))) {
      return "versioned";
    }
    const isNumbered = reads.every(
      (row) => hasVersion(result(row)) || (result(row) ?? null) === null,
    );
    if (isNumbered && reads.some((row) => hasVersion(result(row)))) return "numbered";
  }
  const isReadable = (row: number): boolean =>
    functions[f[row] ?? 0] !== "cas" || input.form[row] === forms.pair;
  const isRegister = usesOnly("read", "get", "write", "put", "cas") && writes.every(isReadable);
  return isRegister ? "register" : null;
}

/** A stored document may have a field `version` of its own, so that field alone is not enough. */
export function hasVersion(value: unknown): value is { value?: unknown; version: number } {
  const fields = fieldsOf(value);
  return isCount(fields["version"]) && ("value" in fields || Object.keys(fields).length === 1);
}
