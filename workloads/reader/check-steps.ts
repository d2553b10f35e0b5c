import { type Diagnostic, didYouMean, unexpected } from "../yaml/diagnostic.ts";
import type { Mapping } from "../yaml/yaml-source.ts";

/** These roles exist only after a leader change. */
const lateRoles: readonly string[] = ["old-leader", "new-leader"];

/** Checks the rules for a step-by-step script that a schema cannot express. Takes the unvalidated steps. */
export function* checkSteps(steps: readonly Mapping[]): Generator<Diagnostic> {
  const begun = new Set<string>();
  let hasNewLeader = false;
  for (const [at, step] of steps.entries()) {
    const { until, heal, fault, id = fault } = step;
    hasNewLeader ||= until !== undefined;
    if (typeof heal === "string" && !begun.has(heal)) {
      const message = `heal: no earlier step injects ${heal}${didYouMean(heal, [...begun])}`;
      yield { path: ["script", at, "heal"], message };
    }
    if (typeof fault !== "string" || typeof id !== "string") continue;
    if (begun.has(id)) {
      const path = ["script", at, step["id"] === undefined ? "fault" : "id"];
      yield unexpected(path, "a unique id", id);
    }
    begun.add(id);
    for (const [key, value] of Object.entries(step)) {
      const early = lateRoles.find((role) => value === role);
      if (early === undefined || hasNewLeader) continue;
      const message = `${key}: ${early} is available only after a step with until: new leader`;
      yield { path: ["script", at, key], message };
    }
  }
}
