import type { Verdict } from "porcupine-ts";
import { mergeVerdicts } from "porcupine-ts/internal";
import { checkFile, type FileFacts, type ReadingProgress, readHistory } from "porcupine-ts/node";
import { readInto, withFile } from "porcupine-ts/node/internal";
import type { CheckedHistory } from "../../../../reports/history/render-history.ts";
import { checkName } from "../../../../reports/wording/check-name.ts";
import { formatMoment, plural } from "../../../../reports/wording/describe.ts";
import { isCustomCheck } from "../../../../workloads/src/custom-check.ts";
import { maskResult } from "../../../interfaces/secrets/mask-data.ts";
import { secretForms } from "../../../interfaces/secrets/secrets.ts";
import type { Output } from "../../terminal/output.ts";
import { announceCheck } from "./announce-check.ts";
import { checkJson } from "./check-json.ts";
import type { CheckRequest, NamedCheck } from "./check-request.ts";
import { type ChosenChecker, checkerFor } from "./choose-checker.ts";
import { notesOnReading, printNotes } from "./describe-reading.ts";
import { fullerHistory } from "./fuller-history.ts";
import { accountForTruncation } from "./incomplete-history.ts";
import { maskedReader } from "./masked-reader.ts";
import { withHistory } from "./open-history.ts";
import { optionsOfRun } from "./options-of-run.ts";
import { storedVerdict } from "./stored-verdict.ts";

export type Judged = { readonly verdict: Verdict; readonly json: object };

/** Checks the named history (see `withHistory`) and prints the result. Errors name the history. */
export async function judgeHistory(
  name: string,
  request: CheckRequest,
  output: Output,
): Promise<Judged> {
  const { isExplained, isNamed, reports } = request;
  const prefix = isNamed ? `${name}: ` : "";
  return await withHistory(name, async ({ file: named, folder, untilNs }) => {
    const mayChoose = folder !== undefined && request.format === "auto";
    const file = (mayChoose ? await fullerHistory(named) : null) ?? named;
    if (file !== named)
      output.note(`${prefix}reading history.txt, because history.edn lacks the results of polls`);
    if (untilNs !== undefined) {
      const why = "when nodes lost more data than the system promises to survive";
      output.note(`${prefix}checking the history until ${formatMoment(untilNs)}, ${why}`);
    }
    try {
      const history = { file, folder, prefix };
      const all = (await checkAll(history, request, output)).map((one) => {
        const result = accountForTruncation(one.result, { ...one, file });
        return { ...maskResult({ ...one, result }), name };
      });
      const verdict = mergeVerdicts(all.map(({ result }) => result.verdict));
      const checked = all.find(({ result }) => result.verdict === verdict) as (typeof all)[0];
      const others = all.filter((one) => one !== checked);
      const repeated = all.map(({ checker, result }) => checkName({ ...result, checker }));
      const stored = folder === undefined ? null : maskResult(storedVerdict(folder, repeated));
      const mayHoldSecrets =
        reports !== null && secretForms.size > 0 && checked.facts?.format === "jsonl";
      // Some checkers keep the reads of nil whatever the request says.
      const nil = checked.facts?.nilReads ? request.nil : "absent";
      const drawn: CheckedHistory = {
        notes: checked.facts === null ? [] : notesOnReading(checked.facts),
        initial: request.initial,
        read: (sink) => withFile(file, (fd) => readInto(fd, { ...request, nil }, sink, () => {})),
        ...(mayHoldSecrets && { read: maskedReader(await readHistory(file, request)) }),
        ...checked,
      };
      const result = output.isTerse ? checked.result : await forHeadlines(drawn);
      announceCheck(output, { ...checked, result, stored, others, isExplained, isNamed });
      const report = await reports?.add(drawn);
      const json = {
        ...checkJson({ ...checked, file: name }),
        ...(stored !== null && { stored }),
        ...(others.length > 0 && {
          otherChecks: others.map((one) => checkJson({ ...one, file: name })),
        }),
      };
      return { verdict, json: report === undefined ? json : { ...json, report } };
    } catch (error) {
      // Show the user's name for the history, not the path that was actually read.
      if (error instanceof Error) error.message = error.message.replaceAll(file, name);
      throw error;
    }
  });
}

/** A checker stops at a key's first anomaly, so it cannot distinguish a stale read from a rollback. */
async function forHeadlines(checked: CheckedHistory): Promise<CheckedHistory["result"]> {
  const kinds = checked.checker === "linearizable" ? ["stale-read", "lost-write"] : ["stale-read"];
  // A second reading of the history is costly, and only lists report these two as `unordered`.
  if (checked.facts?.model === "append-list") kinds.push("unordered");
  if (!checked.result.anomalies.some(({ kind }) => kinds.includes(kind))) return checked.result;
  const { withReportedKinds } = await import("../../../../reports/history/render-history.ts");
  return withReportedKinds(checked, kinds);
}

type History = {
  readonly file: string;
  readonly folder: string | undefined;
  readonly prefix: string;
};

/** The check that the flags or the file select, or otherwise the checks of the run that wrote the history. */
async function checkAll(
  history: History,
  request: CheckRequest,
  output: Output,
): Promise<NamedCheck[]> {
  const { file, folder } = history;
  const check = checkerFor(file, request.chosen);
  const builtIn = (checker: string, place = 0) =>
    checkBuiltIn(history, { checker, place, options: check.options }, request, output);
  if (folder === undefined && !isCustomCheck(check)) return [await builtIn(check.checker)];
  // Loaded lazily, so that checking a plain history starts quickly.
  const { checkCustom, customChecksFor } = await import("./check-custom.ts");
  const { repeatChecks } = await import("./repeat-checks.ts");
  const { custom, hasBuiltIn } = await customChecksFor(check, folder, request, output);
  const own = await checkCustom(custom, file, request, output);
  const repeated =
    folder !== undefined && request.chosen === null
      ? await repeatChecks({ file, folder, usual: check.checker, own, builtIn }, request, output)
      : null;
  return repeated ?? (hasBuiltIn ? [await builtIn(check.checker), ...own] : own);
}

async function checkBuiltIn(
  { file, folder, prefix }: History,
  { checker, place, options }: ChosenChecker & { readonly place: number },
  request: CheckRequest,
  output: Output,
): Promise<NamedCheck> {
  const given = await request.optionsFor(checker);
  const judged = await checkFile({
    ...request,
    file,
    checker,
    options: {
      ...(folder !== undefined && (await optionsOfRun(folder, checker, given["phase"], place))),
      ...given,
      ...options,
    },
    onReading: (progress) => printReading(output, prefix, progress),
    onRead: (facts) => printFacts(output, prefix, facts, checker),
  });
  return { ...judged, checker };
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
