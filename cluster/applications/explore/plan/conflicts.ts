// Which tables, keys and paths two calls share. That decides which pairs are related, and sets priorities and names.
import type { SeenCall } from "../../../interfaces/named-calls.ts";

export function isWrite({ kind }: SeenCall): boolean {
  return kind === "write" || kind === "step";
}

export function changesData(call: SeenCall): boolean {
  return isWrite(call) && !call.isEmpty;
}

export function isCommit(call: SeenCall | undefined): boolean {
  return call?.verb === "COMMIT";
}

/** Whether the call uses a table, a key or a path that one of the others writes. */
export function usesWritesOf(call: SeenCall, others: readonly SeenCall[]): boolean {
  const used = [...call.targets, ...(call.sources ?? [])];
  return others.some(
    (one) =>
      isWrite(one) &&
      one.callee === call.callee &&
      one.targets.some((target) => used.includes(target)),
  );
}

/** A routine may use any table or key of its store, whatever its name. */
export function mayUseWritesOf(call: SeenCall, others: readonly SeenCall[]): boolean {
  const writes = others.filter((one) => isWrite(one) && one.callee === call.callee);
  const isRoutine = isWrite(call) && call.isRoutine;
  return usesWritesOf(call, writes) || writes.some((one) => isRoutine || one.isRoutine);
}

export function inConflict(one: readonly SeenCall[], other: readonly SeenCall[]): boolean {
  return (
    one.some((call) => mayUseWritesOf(call, other)) ||
    other.some((call) => mayUseWritesOf(call, one))
  );
}

/** The position of the first statement in the transaction that this commit ends. */
export function startOfTransaction(calls: readonly SeenCall[], commit: number): number {
  const { connection, transaction } = calls[commit] ?? {};
  if (transaction) return calls.findIndex((call) => call.transaction === transaction);
  const own = calls.slice(0, commit + 1).filter((call) => call.connection === connection);
  const inside = own.slice(own.slice(0, -1).findLastIndex(separatesTransactions) + 1);
  const first = inside.find((call) => call.kind === "read" || isWrite(call));
  return first ? calls.indexOf(first) : commit;
}

function separatesTransactions({ kind, isSavepoint }: SeenCall): boolean {
  return kind === "write" || (kind === "boundary" && !isSavepoint);
}

/**
 * The first write from the call at this position on, preferably to a table that the other operation writes too. A commit stands
 * for the writes of its transaction.
 */
export function firstWriteFrom(
  calls: readonly SeenCall[],
  from: number,
  others: readonly SeenCall[],
): SeenCall | undefined {
  const start = isCommit(calls[from]) ? startOfTransaction(calls, from) : from;
  const writes = calls.slice(start).filter((call) => isWrite(call) && !isCommit(call));
  const shared = writes.filter((call) => usesWritesOf(call, others));
  // An insertion overwrites nothing.
  return shared.find(({ verb }) => verb !== "INSERT") ?? shared[0] ?? writes[0];
}
