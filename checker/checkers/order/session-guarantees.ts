import { plural, times } from "../../base/plural.ts";
import type { Budget, Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import type { Operations } from "../../history/operations.ts";
import { CheckedKeys, initialOption } from "../evidence/registers/check-keys.ts";
import { sessionsOfCollection } from "../evidence/registers/list-sessions.ts";
import { orderOption } from "../evidence/registers/precedence.ts";
import { type Guarantee, sessionsOfRegister } from "../evidence/registers/sessions.ts";
import { versionedFunctions } from "../evidence/versions.ts";

/**
 * Checks what each process may expect of a key, given its own earlier operations (Terry et al. 1994):
 *
 * - monotonic reads: a read reflects what the process had read;
 * - read your writes: a read reflects what the process had written;
 * - monotonic writes: a write comes after the process's earlier writes;
 * - writes follow reads: a write comes after what the process had read.
 *
 * ../README.md has the definition for each data type. `vacuous`: no read had to reflect any write.
 */
export const checker: Checker = columnChecker({
  name: "session-guarantees",
  summary: "no client reads or writes anything older than what it has already read or written",
  options: { order: orderOption, initial: initialOption },
  separatesReads: true,
  needsClients: true,
  functions: versionedFunctions,
  checkOperations,
});

function checkOperations(
  operations: Operations,
  options: CheckOptions,
  budget: Budget,
): CheckResult {
  const isCausal = options["order"] === "causal";
  const keys = new CheckedKeys(operations, options, budget, {
    onRegister: (register) => sessionsOfRegister(register, isCausal),
    onCollection: (collection) => sessionsOfCollection(collection, isCausal),
    holds: ({ breaches }) => breaches.length === 0,
  });
  const broken: Record<Guarantee, number> = {
    "monotonic-reads": 0,
    "read-your-writes": 0,
    "monotonic-writes": 0,
    "writes-follow-reads": 0,
  };
  const breaches = keys.evaluations.flatMap((one) => one.breaches);
  for (const { guarantee } of breaches) broken[guarantee]++;
  keys.report(breaches);
  const compared = keys.evaluations.reduce((sum, one) => sum + one.compared, 0);
  const counts = Object.entries(broken).filter(([, count]) => count > 0);
  const what = counts.map(([guarantee, count]) => `${guarantee} ${times(count)}`).join(", ");
  return keys.result({
    verdict: compared === 0 ? "vacuous" : "valid",
    summary:
      compared === 0
        ? "no read had to reflect an earlier operation of a client on its key"
        : `no violations in ${plural(compared, "operation")}`,
    violated: what === "" ? null : `violated ${what}`,
    stats: { compared, broken },
  });
}
