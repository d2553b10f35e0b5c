import type { Diagnostic } from "../../workloads/src/yaml/diagnostic.ts";
import { boolean, key, mapping, type Schema, sentence } from "../../workloads/src/yaml/schema.ts";
import { adminCommandsAmong } from "../interfaces/running.ts";
import type { SystemConfig } from "./system-config.ts";

export const maintenanceSchema: Schema = key(
  mapping("a mapping with membership, upgrade or admin", {
    membership: key(boolean, "Whether a search may run `join` and `leave`. Default: `false`."),
    upgrade: key(
      mapping(
        "a mapping with to and rollback",
        {
          to: key(sentence, "A name under `versions`."),
          rollback: key(boolean, "Whether the nodes may be downgraded again. Default: `true`."),
        },
        "to",
      ),
      "The version that a search may upgrade the nodes to, in any order.",
    ),
    admin: key(
      { title: "a list of names", type: "array", uniqueItems: true, items: sentence },
      "The admin commands that are safe on any node and at any time.",
    ),
  }),
  "The operator's actions that a search combines with faults. Default: none.",
);

/** `maintenance` only permits what other keys define. */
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
