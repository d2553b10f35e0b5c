import { messageOf } from "porcupine-ts/internal";
import { codeOf, errorKind, systemErrorAdvice } from "../../run/execute/error-kind.ts";
import { exitCodes } from "./exit-code.ts";
import { visible, visiblePath } from "./output.ts";

/** An error from another thread. A message would drop its name, its code and its parts. */
export type SentError = { readonly sentText: string; readonly sentCode: number };

export function sent(error: unknown): SentError {
  return { sentText: formatError(error), sentCode: errorExitCode(error) };
}

export function errorExitCode(error: unknown): number {
  return (error as SentError | null)?.sentCode ?? exitCodes[errorKind(error)];
}

/** Formats an error for the user: one line, or with the stack for an internal error. It names the `file` that it is about. */
export function formatError(error: unknown, file = ""): string {
  if ((error as SentError | null)?.sentText) return (error as SentError).sentText;
  const folder = error instanceof Error && "logFolder" in error ? error.logFolder : null;
  return visible(textOf(error, file)) + (typeof folder === "string" ? `\n${logsLine(folder)}` : "");
}

/** Where the nodes' logs are, for a command that ends without a run's summary. */
export function logsLine(folder: string): string {
  return `logs    ${visiblePath(folder)}`;
}

function textOf(error: unknown, file: string): string {
  if (error instanceof AggregateError) {
    const [first, ...others] = error.errors;
    return [textOf(first, file), ...others.map((other) => `error: ${messageOf(other)}`)].join("\n");
  }
  if (errorExitCode(error) !== exitCodes.ourBug) {
    // A file can have several problems, and each is an error of its own.
    const isList = error instanceof Error && error.name === "WorkloadError";
    const message = isList ? messageOf(error).replace(/\n(?=\S)/g, "\nerror: ") : messageOf(error);
    const place = message.includes(file) ? "" : `${file}: `;
    return [`error: ${place}${message}`, ...causes(error), ...remedy(error)].join("\n  ");
  }
  const stack = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return `error: internal error. Please report it with this stack trace.\n${stack}`;
}

/** The causes that add something. A message about bad input already says what is wrong with a path. */
function causes(error: unknown): string[] {
  const lines: string[] = [];
  for (let at = error; at instanceof Error && at.cause instanceof Error; at = at.cause) {
    const isOfPath = /^E(NOENT|NOTDIR|ISDIR|EXIST)$/.test(codeOf(at.cause));
    if (isOfPath && errorExitCode(at) === exitCodes.badInput) break;
    if (!at.message.includes(at.cause.message)) lines.push(`caused by: ${at.cause.message}`);
  }
  return lines;
}

/** Advice for an operating system error. */
function remedy(error: unknown): string[] {
  const refusal = codeOf(error) === "E_DISK" ? (error as Error).cause : error;
  const known = systemErrorAdvice.get(codeOf(refusal));
  return known === undefined ? [] : [known];
}
