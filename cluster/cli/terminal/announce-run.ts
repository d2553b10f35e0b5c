import { join } from "node:path";
import {
  isOfTrials,
  undecidedFile,
  undecidedLines,
} from "../../../reports/explanation/by-checker/trial-view.ts";
import type { RunResult } from "../../../reports/result.ts";
import { readDiagnosis } from "../../../reports/store/diagnosis.ts";
import { readFocuses, writtenPage } from "../../../reports/store/run-folder.ts";
import { row } from "../../../reports/summary/blocks.ts";
import { runSummary } from "../../../reports/summary/run-summary.ts";
import { shellWord } from "../../../reports/wording/pasteable.ts";
import { uncheckedAside } from "../../../reports/wording/unchecked.ts";
import { findSavedLogs } from "../../run/lifecycle/saved/saved-logs.ts";
import { notesFile } from "../read-notes.ts";
import { type Output, visiblePath } from "./output.ts";
import { pathRow, printSummary } from "./print-summary.ts";

/** Prints the summary of a finished run. Its totals start with the words `verdict`. */
export async function announceRun(
  output: Output,
  runDir: string,
  result: RunResult,
  verdict: string,
): Promise<void> {
  if (output.isTerse)
    return output.verdict(result.verdict, result.sentence + uncheckedAside(result));
  // After a disk error the files may be incomplete, and that must not hide the verdict.
  const focuses =
    result.verdict === "invalid" ? await readFocuses(runDir, result).catch(() => []) : [];
  const diagnosis = await readDiagnosis(runDir, result);
  const pathOf = (file: string): string => visiblePath(join(runDir, file));
  const hasSettings = result.verdict === "vacuous" && !result.checks.some(isOfTrials);
  const files = [
    hasSettings && row("Settings", `edit \`${pathOf("workload.yaml")}\` and run that file`),
    pathRow("Logs", findSavedLogs(runDir)),
    // If there is no report, `environment` gives the reason.
    pathRow("Report", writtenPage(runDir)),
  ];
  const { length } = undecidedLines(result);
  const append = `cat ${shellWord(pathOf(undecidedFile))} >> ${notesFile}`;
  const acceptAll = length > 1 && `To accept all ${length} undecided results: ${append}`;
  printSummary(
    output,
    runSummary({ result, focuses, ...(diagnosis && { diagnosis }), verdict, files, acceptAll }),
  );
}
