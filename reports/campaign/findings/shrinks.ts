import { fieldsOf, isListOf, isNumber, isText } from "../../schema/shapes.ts";
import type { ShrinkAttempt, ShrunkTest } from "../campaign.ts";
import type { CampaignSummary } from "../campaign-summary.ts";
import { mayBe } from "./name-finding.ts";

export type PastAttempt = ShrinkAttempt & Pick<CampaignSummary, "base" | "startedAt">;

/** All attempts to shrink this finding, oldest first. `campaigns` must be in time order. */
export function attemptsOf(name: string, campaigns: readonly CampaignSummary[]): PastAttempt[] {
  return campaigns.flatMap(({ shrinks = [], base, startedAt }) =>
    shrinks
      .filter(({ finding }) => mayBe(finding, name))
      .map((one) => ({ ...one, base, startedAt })),
  );
}

/** The latest minimal result, or else the latest result, or else the latest failure. */
export function bestAttempt(attempts: readonly PastAttempt[]): PastAttempt | undefined {
  const successes = attempts.filter(({ shrunk }) => shrunk !== undefined);
  return (
    successes.findLast(({ shrunk }) => shrunk?.isMinimal) ?? successes.at(-1) ?? attempts.at(-1)
  );
}

/** The folder of the shrunk run, relative to the campaign's. Null if the attempt has none. */
export function shrunkDir({ runDir, shrunk }: ShrinkAttempt): string | null {
  return runDir === null || shrunk === undefined ? null : `${runDir}/${shrunk.folder ?? "shrunk"}`;
}

/** The summary and the steps as one paragraph. */
export function shrunkInWords({ summary, steps }: ShrunkTest): string {
  return [summary, ...steps].join(" ");
}

function isOptionalCounts(value: unknown, keys: readonly string[]): boolean {
  return value === undefined || keys.every((key) => isNumber(fieldsOf(value)[key]));
}

export function isShrinkAttempt(value: unknown): value is ShrinkAttempt {
  const { finding, runDir, durationMs, shrunk, error } = fieldsOf(value);
  const { summary, steps, rate, faults, folder } = fieldsOf(shrunk);
  const isShrunk =
    isText(summary) &&
    isListOf(steps, isText) &&
    (folder === undefined || (isText(folder) && /^findings\/\w+\/shrunk$/.test(folder))) &&
    isOptionalCounts(rate, ["same", "other", "clean", "undecided"]) &&
    isOptionalCounts(faults, ["before", "after"]);
  const hasOutcome = shrunk === undefined ? isText(error) : isShrunk;
  return (
    isText(finding) && (runDir === null || isText(runDir)) && isNumber(durationMs) && hasOutcome
  );
}
