import type { Op } from "./history.ts";

const looks: ReadonlySet<string> = new Set([
  "get",
  "read",
  "read-tail",
  "stat",
  "sync-get",
  "watch",
  "move-session",
  "drop-session",
]);

/** Whether an operation changes nothing: a read, or a transaction of reads. */
export function isReadOnly({ f, value, custom }: Pick<Op, "f" | "value" | "custom">): boolean {
  if (custom !== undefined) return custom === "read";
  if (looks.has(f)) return true;
  return f === "txn" && Array.isArray(value) && value.every((part) => part?.[0] === "r");
}
