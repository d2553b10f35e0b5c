import assert from "node:assert/strict";
import { checkers } from "porcupine-ts";
import type { Workload } from "./workload.ts";

/** Returns a numeric option of a check. If the workload does not set it, `otherwise` applies, and then the checker's default. */
export function checkOption(
  { check }: Pick<Workload, "check">,
  checker: string,
  name: string,
  otherwise?: number,
): number {
  const value =
    check.find((candidate) => candidate.checker === checker)?.options[name] ??
    otherwise ??
    Object(checkers[checker]?.options[name]).default;
  assert(typeof value === "number", `the option ${name} of ${checker} has no default`);
  return value;
}
