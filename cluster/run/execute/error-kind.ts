/** Who has to act on an error. Each kind has its own exit code. */
type ErrorKind = "badInput" | "environment" | "interrupted" | "ourBug";

/** Errors are recognized by name, because an error from another thread has lost its class. */
const inputErrors = new Set(["InputError", "WorkloadError", "ReportError", "HistoryError"]);

/** Operating system errors that no change to Whitewater can fix. */
export const systemErrorAdvice: ReadonlyMap<string, string> = new Map([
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

/** With several errors, the first counts, because it caused the others. */
export function errorKind(error: unknown): ErrorKind {
  if (error instanceof AggregateError) return errorKind(error.errors[0]);
  if (!(error instanceof Error)) return "ourBug";
  if (codeOf(error) === "E_INTERRUPTED") return "interrupted";
  if (systemErrorAdvice.has(codeOf(error)) || error.name === "ClusterError") return "environment";
  return inputErrors.has(error.name) ? "badInput" : "ourBug";
}

export function isDiskFull(error: unknown): error is Error {
  return error instanceof Error && /\b(?:ENOSPC|EDQUOT)\b/.test(error.message);
}

export function codeOf(error: unknown): string {
  return error instanceof Error && "code" in error ? String(error.code) : "";
}
