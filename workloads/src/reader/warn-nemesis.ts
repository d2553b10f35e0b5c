import type { FaultSpec, NemesisSpec, ScriptStep } from "../../../nemesis/plan/nemesis-spec.ts";
import { isPlanned } from "../../../nemesis/plan/plan-faults.ts";
import { replaySchedule, type ScriptedFault } from "../../../nemesis/plan/replay-schedule.ts";
import { type Diagnostic, didYouMean, type Path } from "../yaml/diagnostic.ts";
import { formatDuration, formatDurationRange } from "../yaml/units.ts";
import type { NemesisContext } from "./nemesis-context.ts";

/**
 * Warns about nemesis settings that are valid but probably unintended, and names the consequence of each. They are not errors,
 * because a schedule that was once accepted must keep working.
 */
export function* warnNemesis(nemesis: NemesisSpec, context: NemesisContext): Generator<Diagnostic> {
  const { faults, script, quiet, overlap, gapMs, sequential } = nemesis;
  if (gapMs && !sequential && !faults.some((entry) => isPlanned(entry) && !entry.everyMs)) {
    const message = "gap has no effect, because each fault has its own times";
    yield { path: ["gap"], message };
  }
  if (script !== undefined) {
    if (quiet.firstMs + quiet.lastMs > 0) {
      const message = "quiet has no effect, because the script sets the time of each fault";
      yield { path: ["quiet"], message };
    }
    yield* warnScript(script, context);
    return;
  }
  const endless = faults.filter((entry) => busyShare(entry) >= 1);
  for (const entry of endless) yield warnEndless(entry, faults.indexOf(entry));
  const share = faults.reduce((sum, entry) => sum + busyShare(entry), 0);
  if (overlap || endless.length > 0 || share < 1) return;
  const message = `faults: without overlap, these faults take up the whole run. ${noRecovery}`;
  yield { path: ["faults"], message };
}

const noRecovery =
  "Each fault starts as soon as the previous fault is healed, so recovery is never tested.";

/** The minimum fraction of the time that the entry is active. A fault that runs only once, or waits for recovery, counts as 0. */
function busyShare(entry: FaultSpec): number {
  const { everyMs, forMs } = entry;
  return everyMs === undefined || !isPlanned(entry) ? 0 : forMs.from / everyMs.to;
}

function warnEndless({ everyMs, forMs }: FaultSpec, at: number): Diagnostic {
  const every = everyMs === undefined ? "" : formatDurationRange(everyMs);
  const lasting = `the fault's duration (${formatDurationRange(forMs)})`;
  const message = `every: expected more than ${lasting}, got ${every}. ${noRecovery}`;
  return { path: ["faults", at, "every"], message };
}

/** Warns about steps that `checkScript` accepts but are probably unintended: faults that do nothing or never run. */
function* warnScript(
  script: readonly ScriptStep[],
  { faults, nodes = [], topology, durationMs = Number.POSITIVE_INFINITY }: NemesisContext,
): Generator<Diagnostic> {
  const planned = replaySchedule(script, durationMs);
  const pathOf = ({ id }: ScriptedFault, key: string): Path => {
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
  const last = new Map<string, ScriptedFault>();
  for (const one of planned) {
    const { id, fault, instance } = one;
    const effect = faults
      .get(fault)
      ?.effectOf?.(instance, { nodes, topology, faultLimits: "within" });
    if (typeof effect === "string") {
      yield { path: pathOf(one, "instance"), message: `${id} has no effect: ${effect}` };
    }
    const before = faults.get(fault)?.isExclusive ? last.get(fault) : undefined;
    if (before !== undefined && before.untilMs > one.fromMs) {
      const message = `${id} starts while ${before.id} is active, so the probes cannot verify them separately`;
      yield { path: pathOf(one, "at"), message };
    }
    last.set(fault, one);
  }
}
