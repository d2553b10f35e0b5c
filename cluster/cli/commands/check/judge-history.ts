import type { Verdict } from "porcupine-ts";
import {
  type CheckFileInput,
  checkFile,
  type FileFacts,
  type ReadingProgress,
} from "porcupine-ts/node";
import { formatMoment, plural } from "../../../../reports/wording/describe.ts";
import type { Output } from "../../terminal/output.ts";
import { announceCheck } from "./announce-check.ts";
import { checkJson } from "./check-json.ts";
import { type ChosenChecker, checkerOf } from "./choose-checker.ts";
import { notesOnReading } from "./describe-reading.ts";
import { accountForTruncation } from "./incomplete-history.ts";
import { withHistory } from "./open-history.ts";
import { optionsOfRun } from "./options-of-run.ts";

/** The check settings that apply to every history. */
export type CheckRequest = Omit<
  CheckFileInput,
  "file" | "checker" | "options" | "onReading" | "onRead"
> & {
  /** Null: detect the checker from the history. */
  readonly chosen: ChosenChecker | null;
  readonly isExplained: boolean;
  /** Whether output lines name their history, because there are several. */
  readonly isNamed: boolean;
};

export type Judged = { readonly verdict: Verdict; readonly json: object };

/** Checks the named history (see `withHistory`) and prints the result. Errors name the history. */
export async function judgeHistory(
  name: string,
  { isExplained, isNamed, chosen, ...request }: CheckRequest,
  output: Output,
): Promise<Judged> {
  const prefix = isNamed ? `${name}: ` : "";
  const checked = await withHistory(name, async ({ file, folder, untilNs }) => {
    if (untilNs !== undefined) {
      const why = "when nodes lost more data than the system promises to survive";
      output.note(`${prefix}checking the history until ${formatMoment(untilNs)}, ${why}`);
    }
    try {
      const { checker, options } = chosen ?? checkerOf(file);
      const judged = await checkFile({
        ...request,
        file,
        checker,
        options: { ...(folder !== undefined && (await optionsOfRun(folder, checker))), ...options },
        onReading: (progress) => printReading(output, prefix, progress),
        onRead: (facts) => printFacts(output, prefix, facts, checker),
      });
      const result = accountForTruncation(judged.result, { file, checker, facts: judged.facts });
      return { ...judged, result, checker };
    } catch (error) {
      // Show the user's name for the history, not the path that was actually read.
      if (error instanceof Error) error.message = error.message.replaceAll(file, name);
      throw error;
    }
  });
  announceCheck(output, { ...checked, name, isExplained, isNamed });
  return { verdict: checked.result.verdict, json: checkJson({ ...checked, file: name }) };
}

function printReading(
  output: Output,
  prefix: string,
  { bytes, fileBytes, operations }: ReadingProgress,
): void {
  const share = Math.floor((100 * bytes) / fileBytes);
  output.progress(`${prefix}reading: ${share} %, ${plural(operations, "operation")} so far`);
}

function printFacts(output: Output, prefix: string, facts: FileFacts, checker: string): void {
  const { operationCount, lines, skipped, format } = facts;
  for (const note of notesOnReading(facts)) output.note(`${prefix}${note}`);
  const others = skipped === 0 ? "" : ` (${plural(skipped, "line")} without an operation)`;
  const all = lines === null ? "the first lines" : plural(lines, "line");
  const read = `read ${plural(operationCount, "operation")} from ${all} of ${format}${others}`;
  output.progress(`${prefix}${read}; running the ${checker} checker`);
}
