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
const ofTheMachine: ReadonlyMap<string, string> = new Map([
  ["ENOSPC", "make room on that disk, or name a folder on another one with --out"],
  ["EDQUOT", "your quota on that disk is used up: make room, or name another folder with --out"],
  ["EROFS", "that disk can only be read: name a folder on another one with --out"],
  ["EACCES", "your user may not do that: change the rights, or name another folder with --out"],
  ["EIO", "the disk is failing"],
  ["EMFILE", "this process may open no more files: see ulimit -n"],
  ["ENFILE", "this machine has too many open files"],
  ["ENOMEM", "this machine has no memory left"],
  [
    "ERR_WORKER_OUT_OF_MEMORY",
    "use a shorter run, or raise Node's heap limit with NODE_OPTIONS=--max-old-space-size=8192",
  ],
]);

/** The exit code for an error. With several errors, the first counts, because it caused the others. */
export function errorExitCode(error: unknown): number {
  if (error instanceof AggregateError) return errorExitCode(error.errors[0]);
  if (!(error instanceof Error)) return exitCodes.ourBug;
  const code = codeOf(error);
  if (code === "E_INTERRUPTED") return exitCodes.interrupted;
  if (ofTheMachine.has(code)) return exitCodes.environment;
  return exitCodeOfName.get(error.name) ?? exitCodes.ourBug;
}

/** Formats an error for the user: one line, or with the stack for an internal error. */
export function formatError(error: unknown): string {
  const folder = error instanceof Error && "logFolder" in error ? error.logFolder : null;
  return visible(textOf(error)) + (typeof folder === "string" ? `\n${logsLine(folder)}` : "");
}

/** Aligned with the `report` and `repeat` lines of a run. */
export function logsLine(folder: string): string {
  return `logs    ${visiblePath(folder)}`;
}

function textOf(error: unknown): string {
  if (error instanceof AggregateError) {
    const [first, ...others] = error.errors;
    return [textOf(first), ...others.map((other) => `  then: ${messageOf(other)}`)].join("\n");
  }
  if (errorExitCode(error) !== exitCodes.ourBug) {
    return [`whitewater: ${messageOf(error)}`, ...causes(error), ...remedy(error)].join("\n  ");
  }
  const stack = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return `whitewater: this is a bug of Whitewater, please report it\n${stack}`;
}

function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** The causes whose message is not already part of the error that they caused. */
function causes(error: unknown): string[] {
  const lines: string[] = [];
  for (let at = error; at instanceof Error && at.cause instanceof Error; at = at.cause) {
    if (!at.message.includes(at.cause.message)) lines.push(`because: ${at.cause.message}`);
  }
  return lines;
}

/** Advice for an operating system error. */
function remedy(error: unknown): string[] {
  const refusal = codeOf(error) === "E_DISK" ? (error as Error).cause : error;
  const known = ofTheMachine.get(codeOf(refusal));
  return known === undefined ? [] : [known];
}

function codeOf(error: unknown): string {
  return error instanceof Error && "code" in error ? String(error.code) : "";
}
