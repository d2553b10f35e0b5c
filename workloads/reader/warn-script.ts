import type { ScriptStep } from "../../nemesis/plan/nemesis-spec.ts";
import type { PlannedFault } from "../../nemesis/plan/planned-fault.ts";
import { replaySchedule } from "../../nemesis/plan/replay-schedule.ts";
import { didYouMean, type Finding, type Path } from "../yaml/finding.ts";
import { formatDuration } from "../yaml/units.ts";
import type { NemesisContext } from "./nemesis-context.ts";

/** Faults that are verified by counters, which cannot distinguish two instances. */
const counted: ReadonlySet<string> = new Set(["slow-links", "lossy-links", "reset"]);

/** Warns about steps that `checkScript` accepts but are probably unintended: faults that do nothing or never run. */
export function* warnScript(
  script: readonly ScriptStep[],
  { faults, nodes = [], durationMs = Number.POSITIVE_INFINITY }: NemesisContext,
): Generator<Finding> {
  const planned = replaySchedule(script, durationMs);
  const pathOf = ({ id }: PlannedFault, key: string): Path => {
    const at = script.findIndex((step) => step.action === "inject" && step.id === id);
    return ["script", at, key];
  };
  const ids = planned.map(({ id }) => id);
  for (const [at, { action, id }] of script.entries()) {
    if (action === "inject" || ids.includes(id)) continue;
    const message = `this heal has no effect: no step injects ${id}${didYouMean(id, ids)}`;
    yield { path: ["script", at, "id"], message };
  }
  const late = planned.filter(({ fromMs }) => fromMs >= durationMs);
  if (late[0] !== undefined) {
    const which = `${late.length} of ${planned.length} faults start`;
    const message = `${which} after the end of the run (${formatDuration(durationMs)}) and will not be injected`;
    yield { path: pathOf(late[0], "at"), message };
  }
  const last = new Map<string, PlannedFault>();
  for (const one of planned) {
    const { id, fault, what } = one;
    if (what.kind !== "play") continue;
    const effect = faults.get(fault)?.effectOf?.(what.instance, { nodes, atlas: "within" });
    if (typeof effect === "string") {
      yield { path: pathOf(one, "instance"), message: `${id} has no effect: ${effect}` };
    }
    const before = counted.has(fault) ? last.get(fault) : undefined;
    if (before !== undefined && before.untilMs > one.fromMs) {
      const message = `${id} starts while ${before.id} is active, so the probes cannot verify them separately`;
      yield { path: pathOf(one, "at"), message };
    }
    last.set(fault, one);
  }
}
