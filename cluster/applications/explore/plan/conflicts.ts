// Which tables, keys and paths two calls share. That decides which pairs are related, and sets priorities and names.
import { type SeenCall, savepointStatement } from "../../../interfaces/named-calls.ts";

export function isWrite({ kind }: SeenCall): boolean {
  return kind === "write" || kind === "step";
}

export function isCommit(call: SeenCall | undefined): boolean {
  return call?.name.startsWith("COMMIT") === true;
}

/** The verb and the table, such as `UPDATE posts`. The hash is left out, because it changes with each new column. */
export function labelOf({ name }: Pick<SeenCall, "name">): string {
  return name.replace(/ [\da-f]{4}$/, "");
}

/** A commit, or the `EXEC` of Redis, lists the writes of its transaction. */
export function targetsOf(call: SeenCall): string[] {
  const labels = (call.parts ?? [call.name]).map((name) => labelOf({ name }));
  // The paths under `/charges` name the same objects.
  return labels.map((label) => label.replace(/.* /, "").replace(/^(\/[^/]*).*/, "$1"));
}

/** Whether the call uses a table, a key or a path that one of the others writes. */
export function usesWritesOf(call: SeenCall, others: readonly SeenCall[]): boolean {
  const used = [...targetsOf(call), ...(call.sources ?? [])];
  return others.some(
    (one) =>
      isWrite(one) &&
      one.callee === call.callee &&
      targetsOf(one).some((target) => used.includes(target)),
  );
}

/** A script, a procedure or a function may use any table or key of its store, whatever its name. */
function isRoutine(call: SeenCall): boolean {
  const names = call.parts ?? [call.name];
  return isWrite(call) && names.some((name) => /^(EVAL|FCALL|CALL|DO|SELECT) /.test(name));
}

export function mayUseWritesOf(call: SeenCall, others: readonly SeenCall[]): boolean {
  const writes = others.filter((one) => isWrite(one) && one.callee === call.callee);
  return usesWritesOf(call, writes) || writes.some((one) => isRoutine(one) || isRoutine(call));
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

/** A savepoint is a boundary too, but within a transaction. */
function separatesTransactions({ kind, text }: SeenCall): boolean {
  return kind === "write" || (kind === "boundary" && !savepointStatement.test(text));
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
  return shared.find(({ name }) => !name.startsWith("INSERT")) ?? shared[0] ?? writes[0];
}
