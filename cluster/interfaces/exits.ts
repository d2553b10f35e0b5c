import { constants } from "node:os";
import type { NodeName } from "./node-env.ts";
import { plainText } from "./plain-text.ts";

/** An end of a node's program that no fault asked for. */
export type Exit = {
  readonly node: NodeName;
  /** What it said of it; of several lines, the first tells. */
  readonly reason: string;
  /** Nanoseconds of the run. */
  readonly atNs: number;
  /** It ended itself by `fatal`; else its code threw, or it just ended. */
  readonly isFatal: boolean;
};

/** An end of a node's process or container. */
export type ProcessExit = Exit & {
  /** The machine ended it, could not run it, or cannot watch it any more: nothing is known of the program. */
  readonly isEnvironment: boolean;
  /** What runs the nodes answers no more: nothing can be done to any of them either. */
  readonly isOutOfReach?: true;
  /** The system is one whose nodes are started again when they end: counted, no finding. */
  readonly isStartedAgain?: true;
  /** Of its log, oldest first: at most 20. Of a crash or a data race in Go the 40 that say why and where. */
  readonly lastLines: readonly string[];
};

/** How a process ended, as the system tells it: a code or a signal. */
export type Ending = { readonly code: number | null; readonly signal: string | null };

const linesMax = 20;
/** A race has two stacks. */
const crashLinesMax = 40;
const lineCharsMax = 500;

/** Sent from outside: by the kernel that has no memory left, by an operator, by a machine that goes down. */
const sentFromOutside: ReadonlySet<string> = new Set(["SIGKILL", "SIGTERM", "SIGINT", "SIGHUP"]);

/** What only the machine can be blamed for: no driver of real nodes breaks disks or takes ports. */
const machineErrors =
  /\b(?:ENOSPC|EDQUOT|EROFS|EIO|EMFILE|ENFILE|ENOMEM|EACCES|EADDRINUSE|EADDRNOTAVAIL)\b/;

/** A shell's for a program that is not there or cannot be run, and Node's for a flag that it does not know. */
const neverRan: ReadonlySet<number> = new Set([126, 127, 9]);
/** Said by Node before a line of the program ran. */
const notFound = /\bCannot find (?:module|package)\b/;

const fatalLine = /(?:^|\s)fatal: (?<said>.*)$/;
const errorLine =
  /^(?:[A-Za-z]*(?:Error|Exception)\b|panic: |fatal error: |FATAL ERROR: |WARNING: DATA RACE).*/;

/** A program in Go that crashes says why, and then where each of its goroutines was; by the status that it ends with. */
const goCrashLines: ReadonlyMap<number | null, RegExp> = new Map([
  [2, /^(?:panic|fatal error): /],
  [66, /^WARNING: DATA RACE$/],
]);
/** What Go's `log.Fatal` said, which ends a program with this status. */
const goFatal = { line: /^\d{4}(?:\/\d\d){2} [\d:.]+ (?<said>.+)$/, code: 1 } as const;

/** What became of a process that ended unasked, from how it did and the end of its log. */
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
  /** The end of it. */
  readonly log: string;
  /** The kernel has ended it for want of memory. */
  readonly isOutOfMemory?: boolean;
}): ProcessExit {
  const lines = plainText(log)
    .split("\n")
    .map((line) => line.trimEnd().replaceAll("\t", "  ").slice(0, lineCharsMax));
  const { code, signal } = ending;
  const lastLines = wordsOfEnd(
    lines.filter((line) => line !== ""),
    code,
  );
  const last = lastLines.at(-1) ?? "";
  const fatal = fatalLine.exec(last)?.groups?.["said"];
  const logged = code === goFatal.code ? goFatal.line.exec(last)?.groups?.["said"] : undefined;
  const said = fatal ?? logged ?? lastLines.findLast((line) => errorLine.test(line)) ?? null;
  const how = isOutOfMemory ? "the kernel ended it, out of memory" : howItEnded(ending);
  return {
    node,
    reason: said === null || isOutOfMemory ? how : `${said} (${how})`,
    atNs,
    isFatal: fatal !== undefined,
    isEnvironment:
      isOutOfMemory ||
      (signal !== null && sentFromOutside.has(signal)) ||
      (code !== null && neverRan.has(code)) ||
      (said !== null && (machineErrors.test(said) || notFound.test(said))),
    lastLines,
  };
}

/** The last lines, or the first ones of a crash whose stacks are longer. */
function wordsOfEnd(lines: readonly string[], code: number | null): readonly string[] {
  const crash = lines.findLastIndex((line) => goCrashLines.get(code)?.test(line));
  return crash < 0 ? lines.slice(-linesMax) : lines.slice(crash, crash + crashLinesMax);
}

/** A status as a shell and a container engine tell it: from 129 on a signal. */
export function endingOf(status: number): Ending {
  const signal = Object.entries(constants.signals).find(([, number]) => number === status - 128);
  return signal === undefined ? { code: status, signal: null } : { code: null, signal: signal[0] };
}

function howItEnded({ code, signal }: Ending): string {
  return signal === null ? `exit status ${code}` : `ended by ${signal}`;
}
