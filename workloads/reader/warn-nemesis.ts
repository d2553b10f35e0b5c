import type { FaultSpec, NemesisSpec } from "../../nemesis/plan/nemesis-spec.ts";
import type { Finding } from "../yaml/finding.ts";
import { formatDurationRange } from "../yaml/units.ts";
import type { NemesisContext } from "./nemesis-context.ts";
import { lastingKey } from "./nemesis-schema.ts";
import { warnScript } from "./warn-script.ts";

/**
 * Warns about nemesis settings that are valid but probably unintended, and names the consequence of each. They are not errors,
 * because a schedule that was once accepted must keep working.
 */
export function* warnNemesis(nemesis: NemesisSpec, context: NemesisContext): Generator<Finding> {
  const { faults, script, quiet, overlap } = nemesis;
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

/** The minimum fraction of the time that the entry is active. A fault that runs only once counts as 0. */
function busyShare({ everyMs, forMs }: FaultSpec): number {
  return everyMs === undefined ? 0 : forMs.from / everyMs.to;
}

function warnEndless({ fault, everyMs, forMs }: FaultSpec, at: number): Finding {
  const every = everyMs === undefined ? "" : formatDurationRange(everyMs);
  const lasting = `${lastingKey(fault)} (${formatDurationRange(forMs)})`;
  const message = `every: expected more than ${lasting}, got ${every}. ${noRecovery}`;
  return { path: ["faults", at, "every"], message };
}
