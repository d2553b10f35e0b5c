import type { CheckResult } from "./checker.ts";

/** The result for a history without operations. A campaign of crashed tests does not prove that anything works. */
export const nothingToCheck: CheckResult = {
  verdict: "vacuous",
  summary: "no operations to check",
  anomalies: [],
};
