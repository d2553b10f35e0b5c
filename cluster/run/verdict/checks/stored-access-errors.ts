// Earlier releases did not record `accessError`. This file recovers that field from their sentences, so that `check` gives their
// runs the same verdicts. The patterns must keep matching those releases, whatever today's messages say.
import type { Op } from "porcupine-ts";
import type { Demand, ServedLine } from "../../../../workloads/src/clients/run-lines.ts";

/** The first match wins. */
const sentences: readonly (readonly [RegExp, Op["accessError"]])[] = [
  [/login (failed: 429|was refused: .* response was [234])/, "login-rejected"],
  [/login (failed|was refused):/, "login-failed"],
  [/logged out: /, "logged-out"],
  [/(^|ended with )4(?!08)\d\d\b/, "client-error"],
];

/** `line` is the line `recovered` of the same history. */
export function withAccessErrors<Stored extends Op | Demand>(
  records: readonly Stored[],
  line: ServedLine,
): readonly Stored[] {
  if (line.hasAccessErrors) return records;
  return records.map((record) => {
    const [, accessError] = sentences.find(([pattern]) => pattern.test(record.error ?? "")) ?? [];
    return accessError ? { ...record, accessError } : record;
  });
}
