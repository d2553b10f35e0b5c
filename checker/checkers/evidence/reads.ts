import { whyNoResult } from "../../contracts/accounting.ts";
import { type Operations, outcomes } from "../../history/operations.ts";

export function isReadFunction(name: string | undefined): boolean {
  return name === "read" || name === "get";
}

export function isReadAt({ functions, f }: Operations, row: number): boolean {
  return isReadFunction(functions[f[row] ?? 0]);
}

/** Whether a read observed the state: it was acknowledged, or rejected because the key was absent. */
export function hasAnswer({ outcome, error, errors }: Operations, row: number): boolean {
  if (outcome[row] === outcomes.ok) return true;
  return outcome[row] === outcomes.refused && errors[error[row] ?? 0] === "ErrNoKey";
}

/** Why a row is neither a write that may have happened nor a read with a result; null if it is one of them. */
export function whyUnused(operations: Operations, row: number): string | null {
  if (!isReadAt(operations, row))
    return operations.outcome[row] === outcomes.refused ? "failed" : null;
  return hasAnswer(operations, row) ? null : whyNoResult(operations, row);
}
