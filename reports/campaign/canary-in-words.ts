import { plural } from "../wording/describe.ts";
import { type CanaryResult, isCaught } from "./campaign.ts";

/** `canary M28 was detected in 2 runs`; `canary M28 was missed: 5 runs found nothing`. */
export function canaryInWords(canary: CanaryResult, prefix = "canary "): string {
  const { name, runs } = canary;
  const executed = runs.filter(({ skipped }) => skipped === undefined).length;
  const failed = runs.filter(({ environment }) => environment !== undefined).length;
  if (isCaught(canary)) return `${prefix}${name} was detected in ${plural(executed, "run")}`;
  const why =
    executed > 0
      ? `${plural(executed, "run")} found nothing${failed === 0 ? "" : ` (${plural(failed, "environment failure")})`}`
      : `it was not run (${runs.at(-1)?.skipped ?? "reason unknown"})`;
  return `${prefix}${name} was missed: ${why}`;
}
