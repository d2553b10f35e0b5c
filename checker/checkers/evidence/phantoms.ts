import { failedSetterOf } from "../../history/failed-calls.ts";
import { never, type Operations } from "../../history/operations.ts";
import { whyFailed } from "../../reasons/recorded-as-failed.ts";

/** The `expected` text for a `row` that saw `value`, if an operation recorded as failed wrote it; otherwise null. */
export function expectedOfPhantom(
  operations: Operations,
  row: number,
  value: unknown,
): string | null {
  const { key, keys, return: returned } = operations;
  const seenBy = { key: keys[key[row] ?? -1], return: returned[row] ?? never };
  const failed = failedSetterOf(operations, value, seenBy);
  if (failed === null) return null;
  const { f, index } = failed;
  const which = `only the ${f} at index ${index} wrote ${JSON.stringify(value)}`;
  return `${which}, and it was recorded as failed (${whyFailed(f)})`;
}
