import type { Diagnostic } from "../../workloads/src/yaml/diagnostic.ts";
import { adminCommandsAmong } from "../interfaces/running.ts";
import type { SystemConfig } from "./system-config.ts";

/** `maintenance` lists the operator's actions that a search may combine with faults. Other keys must define each of them. */
export function* checkMaintenance(written: SystemConfig): Generator<Diagnostic> {
  const { membership, upgrade, admin = [] } = written.maintenance ?? {};
  const problem = (path: Diagnostic["path"], text: string): Diagnostic => ({
    path: ["maintenance", ...path],
    message: `maintenance.${path[0]}: ${text}`,
  });
  // Without `members`, nothing shows what a command did before a fault interrupted it.
  const parts = [written, ...Object.values(written.roles ?? {})];
  if (membership && !parts.some(({ members }) => members))
    yield problem(["membership"], "also needs `join`, `leave` and `members`");
  if (upgrade && !Object.hasOwn(written.versions ?? {}, upgrade.to))
    yield problem(["upgrade", "to"], `${upgrade.to} is not a name under \`versions\``);
  const names = Object.keys(written.admin ?? {}).concat(adminCommandsAmong(written.commands ?? {}));
  for (const [at, name] of admin.entries())
    if (!names.includes(name))
      yield problem(["admin", at], `${name} is not an admin command of this file`);
}
