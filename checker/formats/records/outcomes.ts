import { refuse } from "../../base/errors.ts";
import { observations } from "../../history/served.ts";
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

type Context = {
  /** The function as the model knows it. */
  readonly f: string | null;
  readonly isRead: boolean;
  readonly line: number;
  /** Whether a result is known to be a value, whatever it looks like. */
  readonly isData: (result: unknown) => boolean;
};

/** The outcome of a record. Throws `HistoryError` for a status or a result that it does not understand. */
export function outcomeOf(cell: (field: RecordField) => unknown, context: Context): Outcome {
  const { f, line } = context;
  const [status, output, error] = [cell("status") ?? null, cell("output"), errorOf(cell("error"))];
  const stated = status === null ? undefined : outcomeOfWord(status);
  if (status !== null && stated === undefined) {
    const advice = "Use fail only if the operation certainly had no effect.";
    refuse(line, `expected ok, fail or unknown as the status, got ${shown(status)}. ${advice}`);
  }
  if (stated === "fail") return stated;
  if (isNoReturn(cell("return")) || cell("unknown") === true) return "info";
  if (stated !== "ok" && observations.has(error)) return "fail";
  if (
    stated === "info" ||
    (stated === undefined && error !== "" && outcomeOfWord(error) !== "ok")
  ) {
    return "info";
  }
  if (f === "cas" && (cell("swapped") ?? output) === false) return "fail";
  return stated ?? outcomeOfResult(output, context);
}

/** Without a status, a result is often the outcome. An error that counted as success would cause a false violation. */
function outcomeOfResult(result: unknown, { f, isRead, line, isData }: Context): Outcome {
  if ((result ?? "") === "" || typeof result === "object") return "ok";
  const outcome = outcomeOfWord(result);
  if (isRead) {
    const isSuspect = typeof result === "string" && (outcome !== undefined || isLikeError(result));
    if (!isSuspect || isData(result)) return "ok";
  } else if (outcome === undefined) {
    // Other functions return numbers such as versions and tokens.
    if ((typeof result === "number" && f !== "write") || isData(result)) return "ok";
  }
  if (outcome !== undefined) return outcome;
  const advice =
    "Replace it with ok, fail (certainly no effect) or unknown, or add a status column with these words.";
  refuse(line, `cannot tell whether the result ${shown(result)} means success. ${advice}`);
}

function isLikeError(text: string): boolean {
  const phrases = /\berr\b|error|exception|fail|timed?.?out|deadline|refused|reset|unavailable/i;
  return /^E[A-Z]{3,}$/.test(text) || phrases.test(text);
}
