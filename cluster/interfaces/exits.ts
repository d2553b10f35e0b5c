import { constants } from "node:os";
import type { NodeName } from "./node-env.ts";
import { plainText } from "./utilities/plain-text.ts";

/** An exit of a node's program that no fault caused. */
export type Exit = {
  readonly node: NodeName;
  /** The reason that the program gave. If it has several lines, the first is the summary. */
  readonly reason: string;
  /** Nanoseconds since the start of the run. */
  readonly atNs: number;
  /** True if the program called `fatal`. False if it threw an error or simply exited. */
  readonly isFatal: boolean;
};

/** An exit of a node's process or container. */
export type ProcessExit = Exit & {
  /** The host killed the process, could not run it or can no longer monitor it. This says nothing about the program. */
  readonly isEnvironment: boolean;
  /** The only sign of an environment failure is a disk error in the log. */
  readonly isDiskError?: true;
  /** The runtime that hosts the nodes no longer responds, so none of the nodes can be controlled. */
  readonly isOutOfReach?: true;
  /** This system's nodes are restarted when they exit, so the exit is counted but is not a finding. */
  readonly isStartedAgain?: true;
  /** The kubelet stopped the container, because its liveness or startup probe failed. */
  readonly isByProbe?: true;
  /** The last 20 log lines at most, oldest first. For a Go crash or data race, the first 40 lines of its report. */
  readonly lastLines: readonly string[];
};

/** How a process exited according to the operating system: an exit code or a signal. */
export type Ending = { readonly code: number | null; readonly signal: string | null };

const linesMax = 20;
/** A race has two stacks. */
const crashLinesMax = 40;
const lineCharsMax = 500;

/** Signals that come from outside the program: the OOM killer, an operator, or a host shutdown. */
const sentFromOutside: ReadonlySet<string> = new Set(["SIGKILL", "SIGTERM", "SIGINT", "SIGHUP"]);

/** Errors that the host causes, unless a fault has touched the node's disk. */
const diskErrors = /\b(?:ENOSPC|EDQUOT|EROFS|EIO)\b/;
/** Errors that only the host can cause. */
const machineErrors = /\b(?:EMFILE|ENFILE|ENOMEM|EACCES|EADDRINUSE|EADDRNOTAVAIL)\b/;

/** A shell's exit codes for a missing or non-executable program, and Node's exit code for an unknown flag. */
const neverRan: ReadonlySet<number> = new Set([126, 127, 9]);
/** Node prints this before any line of the program has run. */
const notFound = /\bCannot find (?:module|package)\b/;

const fatalLine = /(?:^|\s)fatal: (?<message>.*)$/;
const errorLine =
  /^(?:[A-Za-z]*(?:Error|Exception)\b|panic: |fatal error: |FATAL ERROR: |WARNING: DATA RACE).*/;

/** The first line of a Go crash report, by exit code. The stack of each goroutine follows that line. */
const goCrashLines: ReadonlyMap<number | null, RegExp> = new Map([
  [2, /^(?:panic|fatal error): /],
  [66, /^WARNING: DATA RACE$/],
]);
const rustPanic = { line: /\bpanicked at /, code: 101 } as const;
/** The log line and exit code of Go's `log.Fatal`. */
const goFatal = { line: /^\d{4}(?:\/\d\d){2} [\d:.]+ (?<message>.+)$/, code: 1 } as const;

/** Classifies an unexpected exit from its exit status and the tail of its log. */
export function processExit({
  node,
  atNs,
  ending,
  log,
  isOutOfMemory = false,
}: {
  readonly node: NodeName;
  readonly atNs: number;
  readonly ending: Ending;
  /** The tail of the log. */
  readonly log: string;
  /** The kernel killed the process because it ran out of memory. */
  readonly isOutOfMemory?: boolean;
}): ProcessExit {
  const { code, signal } = ending;
  const lastLines = lastLinesOfLog(log, code);
  const last = lastLines.at(-1) ?? "";
  const fatal = fatalLine.exec(last)?.groups?.["message"];
  const logged = code === goFatal.code ? goFatal.line.exec(last)?.groups?.["message"] : undefined;
  const message = fatal ?? logged ?? lastLines.findLast((line) => errorLine.test(line)) ?? null;
  const status = signal === null ? `exit status ${code}` : `killed by ${signal}`;
  const how = isOutOfMemory ? "killed by the kernel, out of memory" : status;
  const isByHost =
    isOutOfMemory ||
    (signal !== null && sentFromOutside.has(signal)) ||
    (code !== null && neverRan.has(code)) ||
    (message !== null && (machineErrors.test(message) || notFound.test(message)));
  const isDiskError = !isByHost && message !== null && diskErrors.test(message);
  return {
    node,
    reason: message === null || isOutOfMemory ? how : `${message} (${how})`,
    atNs,
    isFatal: fatal !== undefined,
    isEnvironment: isByHost || isDiskError,
    ...(isDiskError && { isDiskError }),
    lastLines,
  };
}

/** Whether the program panicked or aborted. An error code alone may be deliberate. */
export function isPanic({ code, signal }: Ending, log: string): boolean {
  if (signal !== null) return /^SIG(?:SEGV|ABRT|BUS|ILL|FPE|TRAP)$/.test(signal);
  const report = code === rustPanic.code ? rustPanic.line : goCrashLines.get(code);
  return plainText(log)
    .split("\n")
    .some((line) => report?.test(line));
}

/** Returns the last lines of the log, or the first lines of a Go crash report, whose stacks can be long. */
export function lastLinesOfLog(log: string, code: number | null = null): readonly string[] {
  const lines = plainText(log)
    .split("\n")
    .map((line) => line.trimEnd().replaceAll("\t", "  ").slice(0, lineCharsMax))
    .filter((line) => line !== "");
  const crash = lines.findLastIndex((line) => goCrashLines.get(code)?.test(line));
  return crash < 0 ? lines.slice(-linesMax) : lines.slice(crash, crash + crashLinesMax);
}

/** Decodes an exit status from a shell or a container engine, where 129 and above means a signal. */
export function endingOf(status: number): Ending {
  const signal = Object.entries(constants.signals).find(([, number]) => number === status - 128);
  return signal === undefined ? { code: status, signal: null } : { code: null, signal: signal[0] };
}
