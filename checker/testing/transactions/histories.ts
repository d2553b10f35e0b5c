import type { Op } from "../../history/history.ts";

type Accesses = readonly (readonly [f: "append" | "w" | "r", key: string, value: unknown])[];

/** Committed transactions, each in a separate process. All of them begin before the first one ends. */
export function together(...transactions: readonly Accesses[]): Op[] {
  return numbered([...transactions.map(begin), ...transactions.map(commit)]);
}

/** Committed transactions, one after another. */
export function inTurn(...transactions: readonly Accesses[]): Op[] {
  return numbered(
    transactions.flatMap((accesses, process) => [
      begin(accesses, process),
      commit(accesses, process),
    ]),
  );
}

type Line = Omit<Op, "index" | "time">;

export function begin(accesses: Accesses, process: number): Line {
  const asked = accesses.map(([f, key, value]) => [f, key, f === "r" ? null : value]);
  return { process, type: "invoke", f: "txn", value: asked };
}

export function commit(accesses: Accesses, process: number): Line {
  return { process, type: "ok", f: "txn", value: accesses };
}

export function numbered(lines: readonly Line[]): Op[] {
  return lines.map((line, index) => ({ index, time: index * 1_000_000, ...line }));
}
