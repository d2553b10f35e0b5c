import { defineModel } from "../contracts/define-model.ts";
import type { Model } from "../contracts/model.ts";
import { failedOf, type Operations, operationAt, outcomes } from "../history/operations.ts";
import { toColumns } from "../history/operations-of.ts";

const nameFunctions = ["create", "delete", "stat"];

/** Models whether a file with a given name exists. An append or a write creates its file. */
export const namespace: Model = defineModel<boolean>({
  name: "namespace",
  functions: ["append", "write", "read", "read-tail", ...nameFunctions],
  init: () => false,
  step(isThere, { f, outcome, output, error }) {
    if (outcome === "refused") return isThere === (error !== "ErrNoKey") ? isThere : undefined;
    if (f === "stat") return outcome !== "ok" || output === isThere ? isThere : undefined;
    if (f.startsWith("read")) return isThere;
    if (f === "append" || f === "write") return true;
    const wanted = f === "create";
    return outcome === "ok" && isThere === wanted ? undefined : wanted;
  },
  key: Number,
  isObserver: ({ f, outcome }) => f === "stat" || outcome === "refused",
  describeState: (isThere) => (isThere ? "there" : "absent"),
}) as Model;

/** Whether a rejection shows that the file exists, or that it does not. */
export function revealsName({ functions, f, errors, error }: Operations, row: number): boolean {
  const why = errors[error[row] as number];
  const isTaken = why === "exists" || why === "ErrVersion";
  return why === "ErrNoKey" || (isTaken && functions[f[row] as number] === "create");
}

/** The operations that change or reveal whether a file exists, for the files that have a `create`, `delete` or `stat`. */
export function namesIn(operations: Operations): Operations {
  const rows: { readonly table: Operations; readonly row: number; readonly call: number }[] = [];
  const named = new Set<number | undefined>();
  const tables = [operations, failedOf(operations)];
  const isAboutName = operations.functions.map((name) => nameFunctions.includes(name));
  for (const { count, f, key } of tables) {
    for (let row = 0; row < count; row++) if (isAboutName[f[row] as number]) named.add(key[row]);
  }
  for (const table of tables) {
    const { count, functions, f, key, outcome, call } = table;
    for (let row = 0; row < count; row++) {
      if (!named.has(key[row])) continue;
      const isRead = functions[f[row] as number]?.startsWith("read");
      if (outcome[row] === outcomes.refused ? revealsName(table, row) : !isRead)
        rows.push({ table, row, call: call[row] as number });
    }
  }
  rows.sort((a, b) => a.call - b.call);
  const names = toColumns(rows.map(({ table, row }) => operationAt(table, row)));
  names.callTime.set(rows.map(({ table, row }) => table.callTime[row] as number));
  names.returnTime.set(rows.map(({ table, row }) => table.returnTime[row] as number));
  return names;
}
