import { refuse } from "../../base/errors.ts";
import { isRefusal } from "../../history/pairing.ts";
import { shown } from "../op-fields.ts";
import { errorOf } from "../op-lines.ts";
import type { RecordField } from "./columns.ts";
import { isNoReturn } from "./times.ts";

export type Outcome = "ok" | "fail" | "info";

/** `error` and `false` do not say whether the operation took effect, so they are unknown. */
const words: readonly (readonly [Outcome, RegExp])[] = [
  ["ok", /^:?(?:ok|success|succeeded|true|yes|committed|done)$/i],
  ["fail", /^:?(?:fail|failed|failure|abort|aborted|rejected)$/i],
  ["info", /^:?(?:info|unknown|timeout|timed[-_ ]?out|indeterminate|pending|error|false|no)$/i],
];

export function outcomeOfWord(cell: unknown): Outcome | undefined {
  const text = typeof cell === "object" ? "" : String(cell);
  return words.find(([, pattern]) => pattern.test(text))?.[0];
}

/** The outcome of a record. `f` is the function as the model knows it. Throws `HistoryError` for an unknown status. */
export function outcomeOf(
  cell: (field: RecordField) => unknown,
  { f, isRead, line }: { f: string | null; isRead: boolean; line: number },
): Outcome {
  const [status, output, error] = [cell("status") ?? null, cell("output"), errorOf(cell("error"))];
  const stated = status === null ? undefined : outcomeOfWord(status);
  if (status !== null && stated === undefined) {
    const advice = "Use fail only if the operation certainly had no effect.";
    refuse(line, `expected ok, fail or unknown as the status, got ${shown(status)}. ${advice}`);
  }
  if (stated === "fail") return stated;
  if (isNoReturn(cell("return")) || cell("unknown") === true) return "info";
  if (stated !== "ok" && isRefusal(error)) return "fail";
  if (
    stated === "info" ||
    (stated === undefined && error !== "" && outcomeOfWord(error) !== "ok")
  ) {
    return "info";
  }
  if (f === "cas" && (cell("swapped") ?? output) === false) return "fail";
  // Without a status, a write's result is often its outcome.
  return stated ?? (isRead || typeof output !== "string" ? "ok" : (outcomeOfWord(output) ?? "ok"));
}
