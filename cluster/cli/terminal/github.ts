import { appendFileSync, statSync } from "node:fs";
import { annotations, stepSummaryBytesMax } from "../../../reports/exports/github-annotations.ts";
import type { Suite } from "../../../reports/exports/suite.ts";
import type { Output } from "./output.ts";

/**
 * In GitHub Actions, annotates results that are not valid and adds `markdown` to the step summary. Does nothing elsewhere. An
 * unwritable summary causes a note, never a failure.
 */
export function tellGitHub(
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
    else output.warn("the summary of this step is full: report.md has what is missing there");
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    output.warn(`cannot write the summary of this step: ${reason}`);
  }
}
