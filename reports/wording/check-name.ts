import type { CheckResult } from "porcupine-ts";
import { groupsOfCheck } from "porcupine-ts/internal";
import { printable } from "./describe.ts";

/** The phase to which a check was limited, or null. */
export function phaseOf({ stats }: Pick<CheckResult, "stats">): string | null {
  return typeof stats?.["phase"] === "string" ? printable(stats["phase"]) : null;
}

/** `service (read)`. A workload can use one checker once for each phase or client group. */
export function checkName(
  check: Pick<CheckResult, "stats"> & { readonly checker: string },
): string {
  const scope =
    phaseOf(check) ??
    groupsOfCheck(check.stats ?? {})
      ?.map(printable)
      .join(", ");
  return scope === undefined ? check.checker : `${check.checker} (${scope})`;
}
