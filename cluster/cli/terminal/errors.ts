import { messageOf } from "porcupine-ts";
import { exitCodes } from "./exit-code.ts";
import { visible, visiblePath } from "./output.ts";

/** Keyed by name, because an error from another thread has lost its class. */
const exitCodeOfName: ReadonlyMap<string, number> = new Map([
  ["InputError", exitCodes.badInput],
  ["WorkloadError", exitCodes.badInput],
  ["ReportError", exitCodes.badInput],
  ["HistoryError", exitCodes.badInput],
  ["ClusterError", exitCodes.environment],
]);

/** Operating system errors that no change to Whitewater can fix. */
const systemErrorAdvice: ReadonlyMap<string, string> = new Map([
  ["ENOSPC", "Free some disk space, or use --out with a folder on another disk."],
  [
    "EDQUOT",
    "Your disk quota is used up. Free some space, or use --out with a folder on another disk.",
  ],
  ["EROFS", "The disk is read-only. Use --out with a folder on another disk."],
  ["EACCES", "Permission was denied. Change the permissions, or use --out with another folder."],
  ["EIO", "The disk reported an I/O error, and may be failing."],
  ["EMFILE", "This process has too many open files. Raise the limit with `ulimit -n`."],
  ["ENFILE", "This machine has too many open files."],
  ["ENOMEM", "This machine is out of memory."],
  [
    "ERR_WORKER_OUT_OF_MEMORY",
    "Use a shorter run, or raise Node's heap limit with NODE_OPTIONS=--max-old-space-size=8192",
  ],
]);

/** The exit code for an error. With several errors, the first counts, because it caused the others. */
export function errorExitCode(error: unknown): number {
  if (error instanceof AggregateError) return errorExitCode(error.errors[0]);
  if (!(error instanceof Error)) return exitCodes.ourBug;
  const code = codeOf(error);
  if (code === "E_INTERRUPTED") return exitCodes.interrupted;
  if (systemErrorAdvice.has(code)) return exitCodes.environment;
  return exitCodeOfName.get(error.name) ?? exitCodes.ourBug;
}

/** Formats an error for the user: one line, or with the stack for an internal error. */
export function formatError(error: unknown): string {
  const folder = error instanceof Error && "logFolder" in error ? error.logFolder : null;
  return visible(textOf(error)) + (typeof folder === "string" ? `\n${logsLine(folder)}` : "");
}

/** Where the nodes' logs are, for a command that ends without a run's summary. */
export function logsLine(folder: string): string {
  return `logs    ${visiblePath(folder)}`;
}

function textOf(error: unknown): string {
  if (error instanceof AggregateError) {
    const [first, ...others] = error.errors;
    return [textOf(first), ...others.map((other) => `error: ${messageOf(other)}`)].join("\n");
  }
  if (errorExitCode(error) !== exitCodes.ourBug) {
    // A file can have several problems, and each is an error of its own.
    const isList = error instanceof Error && error.name === "WorkloadError";
    const message = isList ? messageOf(error).replace(/\n(?=\S)/g, "\nerror: ") : messageOf(error);
    return [`error: ${message}`, ...causes(error), ...remedy(error)].join("\n  ");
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

export function codeOf(error: unknown): string {
  return error instanceof Error && "code" in error ? String(error.code) : "";
}
