import { namesRole } from "../../../nemesis/targets/roles.ts";
import { type Diagnostic, didYouMean, type Path, unexpected } from "../yaml/diagnostic.ts";
import type { Mapping } from "../yaml/yaml-source.ts";
import { checkTrigger } from "./trigger.ts";

/** These roles exist only after a leader change. */
const lateRoles: readonly string[] = ["old-leader", "new-leader"];

/** Checks the rules for a step-by-step script that a schema cannot express. Takes the unvalidated steps, and their entry if they have one. */
export function* checkSteps(steps: readonly Mapping[], entry?: Mapping): Generator<Diagnostic> {
  const begun = new Set<string>(entry ? [String(entry["fault"])] : []);
  let hasNewLeader = entry?.["until"] === "failover";
  let hasEvent = false;
  for (const [at, step] of steps.entries()) {
    const { until, heal, fault, id = fault } = step;
    hasNewLeader ||= until === "new leader";
    hasEvent ||= until !== undefined;
    yield* checkTrigger(until, ["script", at, "until"]);
    if (step["optional"] && until === undefined)
      yield { path: ["script", at, "optional"], message: "optional: needs until in the same step" };
    if (!hasEvent)
      yield* refuseEventNode(step, ["script", at], "is available only after a step with until");
    if (typeof heal === "string" && !begun.has(heal)) {
      const message = `heal: no earlier step injects ${heal}${didYouMean(heal, [...begun])}`;
      yield { path: ["script", at, "heal"], message };
    }
    if (typeof fault !== "string" || typeof id !== "string") continue;
    if (begun.has(id)) {
      const message = "fault: an earlier step has this name as its id; give this step a unique id";
      yield "id" in step
        ? unexpected(["script", at, "id"], "a unique id", id)
        : { path: ["script", at, "fault"], message };
    }
    begun.add(id);
    for (const [key, value] of Object.entries(step)) {
      const early = lateRoles.find((role) => [value].flat(2).includes(role));
      if (early === undefined || hasNewLeader) continue;
      const message = `${key}: ${early} is available only after a step with until: new leader`;
      yield { path: ["script", at, key], message };
    }
  }
}

export function* refuseEventNode(fault: Mapping, path: Path, why: string): Generator<Diagnostic> {
  for (const [key, value] of Object.entries(fault)) {
    if (namesRole({ [key]: value }, "event-node"))
      yield { path: [...path, key], message: `${key}: event-node ${why}` };
  }
}
