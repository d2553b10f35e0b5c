import { withClientNames } from "porcupine-ts/internal";
import { resultSections } from "../../../../reports/summary/exploration-summary.ts";
import { describeAccounting, totalOf } from "../../../../reports/wording/accounting.ts";
import { checkName } from "../../../../reports/wording/check-name.ts";
import { formatCount, printable, withClients } from "../../../../reports/wording/describe.ts";
import { exitCodes } from "../../terminal/exit-code.ts";
import { verdictRow } from "../../terminal/layout.ts";
import type { Output } from "../../terminal/output.ts";
import { printSummary } from "../../terminal/print-summary.ts";
import type { Checked } from "./check-json.ts";
import { explanationOf } from "./explanation.ts";
import { type StoredVerdict, storedRows } from "./stored-verdict.ts";

type Announced = Pick<Checked, "checker" | "result" | "facts" | "checkMs"> & {
  readonly name: string;
  /** Further checks of this history, none with a worse verdict. */
  readonly others?: readonly Pick<Checked, "checker" | "result">[];
  readonly stored?: StoredVerdict | null;
  readonly exitCode?: number;
  readonly isExplained?: boolean;
  /** One of several histories gets no header and no totals. */
  readonly isNamed?: boolean;
};

/** Prints the result for one history, in the layout of a run. */
export function announceCheck(output: Output, checked: Announced): void {
  const { name, checker, result, facts, checkMs, isExplained = false, isNamed = false } = checked;
  const { verdict, accounting } = result;
  const { stored } = checked;
  const named = (text: string): string => withClients(withClientNames(text, facts?.clientNames));
  const summary = `${isNamed ? `${name}: ` : ""}${named(result.summary)}`;
  if ((output.isTerse || isNamed) && stored && stored.verdict !== verdict) {
    output.warn(printable(`${name}: the stored verdict of the whole run is ${stored.verdict}`));
  }
  if (output.isTerse) {
    output.verdict(verdict, summary);
    return;
  }
  const header = [name, facts?.format, facts?.model && `${facts.model} model`];
  if (!isNamed) output.say(`${header.filter(Boolean).join(" · ")}\n`);
  const others = (isNamed ? [] : (checked.others ?? [])).map((other) => {
    const label = checkName({ ...other.result, checker: other.checker });
    return { mark: other.result.verdict, label, text: named(other.result.summary) };
  });
  output.rows([
    ...others,
    { mark: verdict, label: checkName({ ...result, checker }), text: summary },
  ]);
  for (const line of explanationOf(result, isExplained, facts?.sourceLines)) {
    output.paragraph(named(line.trimStart()), " ".repeat(line.search(/\S|$/)));
  }
  if (isNamed) return;
  const explored = {
    checks: [{ ...result, checker, tookMs: 0 }],
    subject: stored?.subject ?? "SYSTEM",
    seed: stored?.seed,
  };
  printSummary(output, resultSections(explored, true));
  // A reader may drop operations that its checker ignores, and only the accounting has those.
  const count = accounting ? totalOf(accounting) : facts?.operationCount;
  const took = checkMs === null ? "" : `, checked in ${formatCount(Math.round(checkMs))} ms`;
  output.say("");
  output.rows([
    verdictRow(verdict, checked.exitCode ?? exitCodes[verdict]),
    ...(count === undefined ? [] : [{ label: "Operations", text: formatCount(count) + took }]),
    ...(accounting ? [{ label: "Examined", text: describeAccounting(accounting) }] : []),
    ...(stored ? storedRows(stored, verdict) : []),
  ]);
}
