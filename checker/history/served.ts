import type { Op } from "./history.ts";
import { refusals } from "./pairing.ts";

/** Rejections that reveal the store's contents. A node that returns one is serving requests. */
export const observations: ReadonlySet<string | undefined> = new Set([
  ...refusals,
  "exists",
  "not-held",
  // For change feeds: the store has discarded the changes after a position.
  "history-gone",
]);

/** Whether the store performed the operation, or rejected it because of its current contents. */
export function isServed(op: Pick<Op, "type" | "error" | "rejected">): boolean {
  const { type, error = "", rejected } = op;
  return type === "ok" || (type === "fail" && (rejected === true || observations.has(error)));
}
