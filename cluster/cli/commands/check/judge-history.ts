import type { Verdict } from "porcupine-ts";
import {
  type CheckFileInput,
  checkFile,
  type FileFacts,
  type ReadingProgress,
} from "porcupine-ts/node";
import { plural } from "../../../../reports/wording/describe.ts";
import { InputError } from "../../../interfaces/errors.ts";
import type { Output } from "../../terminal/output.ts";
import { announceCheck } from "./announce-check.ts";
import { checkJson } from "./check-json.ts";
import { type ChosenChecker, checkerOf } from "./choose-checker.ts";
import { notesOnReading } from "./describe-reading.ts";
import { accountForTruncation } from "./incomplete-history.ts";
import { openHistory } from "./open-history.ts";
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

/** Checks the named history (see `openHistory`) and prints the result. Errors name the history. */
export async function judgeHistory(
  name: string,
  { isExplained, isNamed, chosen, ...request }: CheckRequest,
  output: Output,
): Promise<Judged> {
  const prefix = isNamed ? `${name}: ` : "";
  const { result, checkMs, checker, ...checked } = await ofNamed(name, async () => {
    const { file, folder, close } = await openHistory(name);
    try {
      const { checker, options } = chosen ?? checkerOf(file);
      const judged = await checkFile({
        ...{ ...request, file, checker },
        options: { ...(folder !== undefined && (await optionsOfRun(folder, checker))), ...options },
        onReading: (progress) => tellReading(output, prefix, progress),
        onRead: (facts) => tellFacts(output, prefix, facts, checker),
      });
      const result = accountForTruncation(judged.result, { file, checker, facts: judged.facts });
      return { ...judged, result, checker };
    } catch (error) {
      // Show the user's name for the history, not the path that was actually read.
      if (error instanceof Error) error.message = error.message.replaceAll(file, name);
      throw error;
    } finally {
      close();
    }
  });
  announceCheck(output, {
    name,
    checker,
    result,
    facts: checked.facts,
    checkMs,
    isExplained,
    isNamed,
  });
  const json = checkJson({ file: name, checker, result, checkMs, ...checked });
  return { verdict: result.verdict, json };
}

/** An unreadable file is an input error. */
export async function ofNamed<T>(name: string, read: () => Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (error) {
    if (error instanceof Error && "syscall" in error) {
      throw new InputError(`cannot read ${name}: expected a history file`, { cause: error });
    }
    throw error;
  }
}

function tellReading(
  output: Output,
  prefix: string,
  { bytes, fileBytes, operations }: ReadingProgress,
): void {
  const share = Math.floor((100 * bytes) / fileBytes);
  output.progress(`${prefix}reading: ${share} %, ${plural(operations, "operation")} so far`);
}

function tellFacts(output: Output, prefix: string, facts: FileFacts, checker: string): void {
  const { operationCount, lines, skipped, format } = facts;
  for (const note of notesOnReading(facts)) output.note(`${prefix}${note}`);
  const others = skipped === 0 ? "" : ` (${plural(skipped, "line")} without an operation)`;
  const all = lines === null ? "the first lines" : plural(lines, "line");
  const read = `read ${plural(operationCount, "operation")} from ${all} of ${format}${others}`;
  output.progress(`${prefix}${read}; running the ${checker} checker`);
}
