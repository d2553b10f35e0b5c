import { existsSync } from "node:fs";
import { relative } from "node:path";
import { clients } from "../../../reports/wording/node-list.ts";
import type { Subject } from "../../interfaces/subject.ts";
import type { RunRequest } from "../run-request.ts";
import { whyNotExplorable } from "./plan-exploration.ts";
import { repeatCommand } from "./repeat-command.ts";

/** The command tries the affected write on the suspect edge, or whichever of the two is known. */
export function exploreCommandOf(
  subject: Subject,
  systemFiles: ReadonlyMap<string, string> | undefined,
  run: Parameters<typeof repeatCommand>[0],
): RunRequest["exploreCommand"] {
  const [file] = [...(systemFiles ?? [])].find(([, name]) => name === subject.name) ?? [];
  // A stored run may name a file on another machine.
  if (file === undefined || !existsSync(file) || whyNotExplorable(subject) !== undefined)
    return undefined;
  const { variant, image } = run.flags;
  return ({ suspect, calls: [first] }) => {
    const f = first?.f ?? "";
    const only = subject.customOperations.get(f)?.isReadOnly === false ? [f] : undefined;
    const edge =
      suspect && "caller" in suspect && suspect.caller !== clients
        ? `${suspect.caller}:${suspect.callee}`
        : undefined;
    const flags = { ...(variant && { variant }), ...(image && { image }), trials: { only, edge } };
    return (only ?? edge) && repeatCommand({ ...run, source: relative(".", file), flags });
  };
}
