import { appendFileSync, statSync } from "node:fs";
import { messageOf } from "porcupine-ts/internal";
import { annotations, stepSummaryBytesMax } from "../../../reports/exports/github-annotations.ts";
import type { Suite } from "../../../reports/exports/suite.ts";
import type { Output } from "./output.ts";

/**
 * In GitHub Actions, annotates results that are not valid and adds `markdown` to the step summary. Does nothing elsewhere. An
 * unwritable summary causes a note, never a failure.
 */
export function writeGitHubAnnotations(
  suite: Suite,
  markdown: string,
  output: Pick<Output, "warn">,
  environment: Readonly<Record<string, string | undefined>> = process.env,
): void {
  if (environment["GITHUB_ACTIONS"] !== "true") return;
  for (const line of annotations(suite)) output.warn(line);
  const file = environment["GITHUB_STEP_SUMMARY"];
  if (file === undefined || file === "") return;
  try {
    const used = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
    const added = `${markdown}\n`;
    if (used + Buffer.byteLength(added) <= stepSummaryBytesMax) appendFileSync(file, added);
    else output.warn("warning: the GitHub step summary is full. See report.md for the rest.");
  } catch (error) {
    output.warn(`warning: cannot write the GitHub step summary: ${messageOf(error)}`);
  }
}
