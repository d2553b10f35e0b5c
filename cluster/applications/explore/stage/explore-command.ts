// Suggests the `whitewater explore` command that may narrow down a finding of an ordinary run.
import { existsSync } from "node:fs";
import { relative } from "node:path";
import type { FaultResult } from "../../../../reports/result.ts";
import { clients } from "../../../../reports/wording/node-list.ts";
import type { System } from "../../../interfaces/system.ts";
import { repeatCommand } from "../../../run/planning/repeat-command.ts";
import type { RunRequest } from "../../../run/run-request.ts";
import { whyNotExplorable } from "../plan/plan-exploration.ts";

/** The command tries the affected write on the suspect edge, or whichever of the two is known. */
export function exploreCommandOf(
  system: System,
  systemFiles: ReadonlyMap<string, string> | undefined,
  run: Parameters<typeof repeatCommand>[0],
): RunRequest["exploreCommand"] {
  const [file] = [...(systemFiles ?? [])].find(([, name]) => name === system.name) ?? [];
  // A stored run may name a file on another machine.
  if (file === undefined || !existsSync(file) || whyNotExplorable(system) !== undefined)
    return undefined;
  const { variant, image } = run.flags;
  return ({ suspect, calls: [first], faults: ids }, faults) => {
    const suspected = faults.filter(({ id }) => ids.includes(id));
    if (suspected.length > 0 && suspected.every(isBeyondTrials)) return undefined;
    const f = first?.f ?? "";
    const only = system.customOperations.get(f)?.isReadOnly === false ? [f] : undefined;
    const edge =
      suspect && "caller" in suspect && suspect.caller !== clients
        ? `${suspect.caller}:${suspect.callee}`
        : undefined;
    const flags = { ...(variant && { variant }), ...(image && { image }), trials: { only, edge } };
    return (only ?? edge) && repeatCommand({ ...run, source: relative(".", file), flags });
  };
}

/** A trial fails one call or kills its caller. It slows nothing down, sets no clock, and runs no shutdown code. */
function isBeyondTrials({ effect, detail: { signal = "SIGKILL" } }: FaultResult): boolean {
  return (
    Boolean(effect?.slow ?? effect?.throttled ?? effect?.skewed ?? effect?.upgraded) ||
    signal !== "SIGKILL"
  );
}
