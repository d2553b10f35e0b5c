import type { Workload } from "./workload.ts";

/** Returns a numeric option of a check, or `otherwise` if the workload does not set it. */
export function checkOption(
  { check }: Pick<Workload, "check">,
  checker: string,
  name: string,
  otherwise: number,
): number {
  const value = check.find((candidate) => candidate.checker === checker)?.options[name];
  return typeof value === "number" ? value : otherwise;
}
