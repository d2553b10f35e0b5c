import type { CheckOptions, Verdict } from "porcupine-ts";
import {
  type CheckFileInput,
  checkFile,
  type FileFacts,
  type ReadingProgress,
  readInto,
  withFile,
} from "porcupine-ts/node";
import { formatMoment, plural } from "../../../../reports/wording/describe.ts";
import type { Output } from "../../terminal/output.ts";
import { announceCheck } from "./announce-check.ts";
import { checkJson } from "./check-json.ts";
import type { CheckReports } from "./check-report.ts";
import { type ChosenChecker, checkerFor } from "./choose-checker.ts";
import { notesOnReading, printNotes } from "./describe-reading.ts";
import { accountForTruncation, accountForUnknowns } from "./incomplete-history.ts";
import { withHistory } from "./open-history.ts";
import { optionsOfRun } from "./options-of-run.ts";

/** The check settings that apply to every history. */
export type CheckRequest = Omit<
  CheckFileInput,
  "file" | "checker" | "options" | "onReading" | "onRead"
> & {
  /** Null: detect the checker from the history. */
  readonly chosen: ChosenChecker | null;
  /** The options that `--option` gives to a checker. */
  readonly optionsFor: (checker: string) => Promise<CheckOptions>;
  readonly reports: CheckReports | null;
  readonly isExplained: boolean;
  /** Whether output lines name their history, because there are several. */
  readonly isNamed: boolean;
};

export type Judged = { readonly verdict: Verdict; readonly json: object };

/** Checks the named history (see `withHistory`) and prints the result. Errors name the history. */
export async function judgeHistory(
  name: string,
  { isExplained, isNamed, chosen, optionsFor, reports, ...request }: CheckRequest,
  output: Output,
): Promise<Judged> {
  const prefix = isNamed ? `${name}: ` : "";
  return await withHistory(name, async ({ file, folder, untilNs }) => {
    if (untilNs !== undefined) {
      const why = "when nodes lost more data than the system promises to survive";
      output.note(`${prefix}checking the history until ${formatMoment(untilNs)}, ${why}`);
    }
    try {
      const { checker, options } = checkerFor(file, chosen);
      const judged = await checkFile({
        ...request,
        file,
        checker,
        options: {
          ...(folder !== undefined && (await optionsOfRun(folder, checker))),
          ...(await optionsFor(checker)),
          ...options,
        },
        onReading: (progress) => printReading(output, prefix, progress),
        onRead: (facts) => printFacts(output, prefix, facts, checker),
      });
      const found = accountForUnknowns(judged.result, judged.facts);
      const result = accountForTruncation(found, { file, checker, facts: judged.facts });
      const checked = { ...judged, result, checker, name };
      announceCheck(output, { ...checked, isExplained, isNamed });
      const report = await reports?.add({
        ...checked,
        notes: judged.facts === null ? [] : notesOnReading(judged.facts),
        initial: request.initial,
        read: (sink, nil = request.nil) =>
          withFile(file, (fd) => readInto(fd, { ...request, nil }, sink, () => {})),
      });
      const json = checkJson({ ...checked, file: name });
      return { verdict: result.verdict, json: report === undefined ? json : { ...json, report } };
    } catch (error) {
      // Show the user's name for the history, not the path that was actually read.
      if (error instanceof Error) error.message = error.message.replaceAll(file, name);
      throw error;
    }
  });
}

function printReading(
  output: Output,
  prefix: string,
  { bytes, fileBytes, operations }: ReadingProgress,
): void {
  const share = Math.floor((100 * bytes) / fileBytes);
  // Records become operations only at the end of the file.
  const count = operations === 0 ? "" : `, ${plural(operations, "operation")} so far`;
  output.progress(`${prefix}reading: ${share} %${count}`);
}

function printFacts(output: Output, prefix: string, facts: FileFacts, checker: string): void {
  const { operationCount, lines, skipped, format } = facts;
  printNotes(output, facts, prefix);
  const others = skipped === 0 ? "" : ` (${plural(skipped, "line")} without an operation)`;
  const all = lines === null ? "the first lines" : plural(lines, "line");
  const read = `read ${plural(operationCount, "operation")} from ${all} of ${format}${others}`;
  output.progress(`${prefix}${read}; running the ${checker} checker`);
}
