import type { Instance } from "../fault.ts";
import type { Injection, ScriptStep } from "./nemesis-spec.ts";
import type { Window } from "./plan-faults.ts";

export type ScriptedFault = Injection & Window & { readonly instance: Instance };

/** Plans a script without changes. A fault that the script never heals is healed at the end of the run. */
export function replaySchedule(script: readonly ScriptStep[], durationMs: number): ScriptedFault[] {
  const heals = new Map<string, number>();
  for (const { action, id, atMs } of script) {
    if (action === "heal" && !heals.has(id)) heals.set(id, atMs);
  }
  return script
    .filter((step) => step.action === "inject")
    .map((step) => {
      const instance = { detail: {}, effect: {}, ...step.instance };
      return { ...step, instance, fromMs: step.atMs, untilMs: heals.get(step.id) ?? durationMs };
    })
    .sort((one, other) => one.fromMs - other.fromMs);
}
