import { constants } from "node:os";
import { type CrashKind, type CrashReport, findReport } from "./crash-report.ts";
import type { NodeName } from "./node-env.ts";
import { quotable } from "./utilities/plain-text.ts";

/** An exit of a node's program that no fault caused. A driver reports the facts that it has, and `classifyExit` assigns the blame. */
export type Exit = Partial<Ending> & {
  readonly node: NodeName;
  /** The reason that the program gave. If it has several lines, the first is the summary. */
  readonly reason: string;
  /** Nanoseconds since the boot request. In a `Load`, the time counts from the load, as in the history. */
  readonly atNs: number;
  /** True if the program called `fatal`. False if it threw an error or simply exited. */
  readonly isFatal: boolean;
  /** The last error in the program's log. */
  readonly message?: string | undefined;
  readonly report?: CrashReport | undefined;
  /** The program panicked or aborted. */
  readonly isPanic?: boolean;
  /** The kernel killed the process because it ran out of memory. */
  readonly isOutOfMemory?: boolean;
  /** The file system that has the output of the process was full. */
  readonly isDiskFull?: boolean;
  /** A `restart` policy in the system's files covers this exit. */
  readonly isRestarted?: boolean | undefined;
  /** What the driver can no longer control: this node, or the runtime that hosts all nodes. */
  readonly lost?: "node" | "runtime";
  /** On Kubernetes: whether the kubelet stopped the container after a probe, and whether a fault cut it off from the API server. */
  readonly pod?: { readonly hasFailedProbe: boolean; readonly hasLostApi: boolean };
};

/** An exit of a node's process or container. */
export type ProcessExit = Exit & {
  /** The last 20 log lines, oldest first, and the start of an error that fills them. For a long crash report, its first 40 lines. */
  readonly lastLines: readonly string[];
};

/** A fault asked the driver to start a node: after a kill, in an upgrade or its rollback, or for a join. */
export type NodeStart = Pick<Exit, "node" | "atNs">;

/** How a process exited according to the operating system: an exit code or a signal. */
export type Ending = { readonly code: number | null; readonly signal: string | null };

const linesMax = 20;
/** A race has two stacks. */
const crashLinesMax = 40;
const lineCharsMax = 500;

const crashSignal = /SIG(?:SEGV|ABRT|BUS|ILL|FPE|TRAP)$/;
const fatalLine = /(?:^|\s)fatal: (?<message>.*)$/;
const errorLine =
  /^(?:[A-Za-z]*(?:Error|Exception)\b|panic: |fatal error: |FATAL ERROR: |WARNING: DATA RACE).*/;

/** The exit codes of a Go panic, a Go data race and a Rust panic. */
const panicCodes = [2, 66, 101];
/** The log line and exit code of Go's `log.Fatal`. */
const goFatal = { line: /^\d{4}(?:\/\d\d){2} [\d:.]+ (?<message>.+)$/, code: 1 } as const;

/** Describes an unexpected exit from its exit status and the tail of its log. */
export function processExit({
  node,
  atNs,
  ending,
  log,
  isOutOfMemory = false,
}: Pick<Exit, "node" | "atNs" | "isOutOfMemory"> & {
  readonly ending: Ending;
  readonly log: string;
}): ProcessExit {
  const { code, signal } = ending;
  const lines = linesOf(log);
  const last = lines.at(-1) ?? "";
  const fatal = fatalLine.exec(last)?.groups?.["message"];
  const logged = code === goFatal.code ? goFatal.line.exec(last)?.groups?.["message"] : undefined;
  const [isAborted, hasPanicCode] = [
    crashSignal.test(signal ?? ""),
    panicCodes.includes(code ?? 0),
  ];
  // A kill may interrupt a report. Go exits with the code of a panic after a signal too.
  const fitsStatus = (kind: CrashKind): boolean =>
    kind === "fatal" ||
    (kind !== "exception" &&
      (isAborted || signal === "SIGKILL" || (hasPanicCode && kind !== "assertion")));
  const report = code === 0 || (fatal ?? logged) ? undefined : findReport(lines, fitsStatus);
  const tail = tailOf(lines);
  const isQuoted = report && (report.kind === "panic" || !tail.includes(lines[report.at] ?? ""));
  const lastLines = isQuoted ? lines.slice(report.at, report.at + crashLinesMax) : tail;
  const message = fatal ?? logged ?? lastLines.findLast((line) => errorLine.test(line));
  const cause = report && lines[report.at] !== message ? report.signature : message;
  const status = signal === null ? `exit status ${code}` : `killed by ${signal}`;
  const how = isOutOfMemory ? "killed by the kernel, out of memory" : status;
  return {
    node,
    reason: cause === undefined || isOutOfMemory ? how : `${cause} (${how})`,
    atNs,
    isFatal: fatal !== undefined,
    ...ending,
    message,
    isPanic: isAborted || (report?.kind === "panic" && hasPanicCode),
    report,
    isOutOfMemory,
    lastLines,
  };
}

/** Whether the program hit a bug. With any other exit, it may have refused to run. */
export function hitBug({ report, isPanic }: Exit): boolean {
  return isPanic === true || /panic|assertion|signal/.test(report?.kind ?? "");
}

const storageError =
  /\b(?:ENOSPC|EDQUOT|EROFS|EIO)\b|\b(?:errno|(?:os|system) error(?: number)?)\W{1,3}(?:5|28|30|122)\b|no space left|disk (?:is )?full|\bI\/?O ?(?:error|exception)|input\/output error|read-only file ?system/i;

/**
 * The exit of a process whose disk was failing, if it is a bug nevertheless. A store may give up at a failed write, also with a
 * panic or an abort. But a failed assertion or a segmentation fault that names no such error shows that the store mishandled it.
 * `logs` has what the process printed, and then its log files.
 */
export function crashDespiteDisk(
  logs: readonly string[],
  exitIn: (log: string) => ProcessExit,
): ProcessExit | null {
  const exits = logs.map(exitIn);
  const namesError = logs.some((log, at) => {
    const lines = linesOf(log);
    const start = exits[at]?.report?.at ?? lines.length;
    const around = lines.slice(Math.max(0, start - linesMax), start + crashLinesMax);
    return around.some((line) => storageError.test(line));
  });
  const isBroken = ({ report, signal }: Exit): boolean =>
    report?.kind === "assertion" || /SIGSEGV|signal:? 11\b/.test(`${signal} ${report?.signature}`);
  // A file also has the reports of earlier processes, so it cannot make an ordinary exit a crash.
  const broken = exits.find((exit, at) => isBroken(exit) && (at === 0 || exit.signal));
  return namesError ? null : (broken ?? null);
}

/** The exit of a process that Whitewater was stopping or killing, if it had also crashed. Whitewater's own signal is removed. */
export function crashDespite(end: "stop" | "kill", exit: ProcessExit): ProcessExit | null {
  if (!hitBug(exit)) return null;
  // Only a native trace shows that a crash had begun. Other runtimes also print the traces of errors that they survive.
  const isNative = exit.lastLines.some((line) => /\[0x\w+\]$|^\s*(#\d+|@) +0x/.test(line));
  if (exit.signal && !exit.isPanic) return isNative ? { ...exit, signal: null } : null;
  // Many programs take a request to stop for an error, and some panic at any error.
  return end === "stop" && exit.report?.kind === "panic" ? null : exit;
}

export function lastLinesOfLog(log: string): readonly string[] {
  return tailOf(linesOf(log));
}

function linesOf(log: string): string[] {
  return quotable(log)
    .split("\n")
    .map((line) => line.trimEnd().replaceAll("\t", "  ").slice(0, lineCharsMax))
    .filter((line) => line !== "");
}

function tailOf(lines: readonly string[]): readonly string[] {
  const tail = lines.slice(-linesMax);
  // An indented line continues an error, whose message would be cut off.
  const head = lines.slice(0, 1 - linesMax).findLastIndex((line) => /^\S/.test(line));
  const endsLog = tail.every((line) => /^(\s|[}\]]$|Caused by|Node\.js)/.test(line));
  if (!endsLog || !errorLine.test(lines[head] ?? "")) return tail;
  const before = lines.slice(head, -linesMax);
  return [...before.slice(0, linesMax), ...(before.length > linesMax ? ["…"] : []), ...tail];
}

/** Decodes an exit status from a shell or a container engine, where 129 and above means a signal. */
export function endingOf(status: number): Ending {
  const signal = Object.entries(constants.signals).find(([, number]) => number === status - 128);
  return signal === undefined ? { code: status, signal: null } : { code: null, signal: signal[0] };
}
