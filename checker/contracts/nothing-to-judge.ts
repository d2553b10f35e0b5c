import type { CheckResult } from "./checker.ts";

/** The result for a history without operations. A campaign of crashed tests does not prove that anything works. */
export const nothingToJudge: CheckResult = {
  verdict: "vacuous",
  summary: "no operations to check",
  anomalies: [],
};
