import type { ScriptStep } from "./nemesis-spec.ts";
import type { PlannedFault } from "./planned-fault.ts";

/** Plans a script without changes. A fault that the script never heals is healed at the end of the run. */
export function replaySchedule(script: readonly ScriptStep[], durationMs: number): PlannedFault[] {
  const heals = new Map<string, number>();
  for (const { action, id, atMs } of script) {
    if (action === "heal" && !heals.has(id)) heals.set(id, atMs);
  }
  return script
    .flatMap((step) => {
      if (step.action !== "inject") return [];
      const { id, fault, atMs, simulator: timing } = step;
      const instance = { detail: {}, effect: {}, ...step.instance };
      const what = { kind: "play", instance, ...(timing && { timing }) } as const;
      return [{ id, fault, fromMs: atMs, untilMs: heals.get(id) ?? durationMs, what }];
    })
    .sort((one, other) => one.fromMs - other.fromMs);
}
