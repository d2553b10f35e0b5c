import type { Op } from "./history.ts";

/** Rejections that reveal the store's contents. A node that returns one is serving requests. */
const observations: ReadonlySet<string> = new Set([
  "ErrVersion",
  "ErrNoKey",
  "held",
  "fenced",
  "empty",
  "exists",
]);

/** Whether the store performed the operation, or rejected it because of its current contents. */
export function isServed(op: Pick<Op, "type" | "error" | "rejected">): boolean {
  const { type, error = "", rejected } = op;
  return type === "ok" || (type === "fail" && (rejected === true || observations.has(error)));
}
