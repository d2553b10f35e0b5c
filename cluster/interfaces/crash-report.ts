// Finds the report of a crash in a program's output, and names the crash so that it has the same name in every run.

import { signatureOf } from "porcupine-ts/internal";

export type CrashKind = "panic" | "assertion" | "signal" | "fatal" | "exception";
/** `at` is the index of its first line. The same crash always has the same signature. */
export type CrashReport = {
  readonly kind: CrashKind;
  readonly at: number;
  readonly signature: string;
};

/**
 * The line that starts each kind of report. The kind that is closest to the cause comes first: a failed assertion, for example,
 * ends in a signal. A program may print the last two kinds on purpose, when it refuses to run.
 */
const headlines: Readonly<Record<CrashKind, RegExp>> = {
  panic: /^(?:panic|fatal error): |\bpanicked at |\bPANIC\b|^WARNING: DATA RACE/,
  assertion:
    /(?:\b\w+(?:\([^()]*\)[\w ]*)?: )?\bassertion .{1,300} failed|(?<!no )\bassert(?:ion)? fail(?:ed|ure)|\bfailed assert(?:ion)?[:(](?! <no )|(?<=\d\] )check failed: /i,
  signal:
    /\b\w+Sanitizer: [\w-]+|\bSIG(?:SEGV|ABRT|BUS|ILL|FPE)\b|Segmentation fault|\bsignal:? (?:[4678]|11)\b/,
  fatal:
    /\bFATAL\b|\b[Ff]atal(?: error)?: |\b[Uu]nrecoverable error|\blevel"?[:=] ?"?fatal\b|\bwhat\(\): /,
  exception:
    /(?<=^|^Caused by: |^Exception in thread ".*" )[\w.$]*(?:Error|Exception)\b(?! in thread)/,
};

/** How stack traces name a function. */
const frameFormats = [
  /\(([\w:]+)\+0x[\da-f]+\) ?\[0x/, // glibc
  /^\s*(?:#\d+|@) +0x[\da-f]+ +(?:in )?([\w:~]+)/, // gdb, sanitizers and glog
  /^\s*(?:[\w.-]+\/)*(\w+\.[\w.*()[\]]+)\([^()]*\)$/, // Go
  /^\s+\d+: +(?:0x[\da-f]+ - )?(\S+?::.*?)(?:::h[\da-f]{16})?$/, // Rust
  /^\s+at (?:async |new |\S+\/)?([\w.$<>]+) ?\(/, // Java and Node.js
];
/** Python prints the innermost frame last, above the error. */
const pythonFrame = /^\s+File ".*", line \d+,? in (\S+)/;
/** The frames that only report a crash, and are the same for all of them. */
const reporting =
  /^(?:runtime|zap|zapcore|logrus|std|core|google|java)[.:]|^__|^g?(?:raise|signal)$|panic|abort|assert|unwind|(?:back|stack)_?trace|(?:sig|crash|fatal)\w*handler|pthread_kill/i;

/** A report without a stack trace counts only this close to the end. The program survived an earlier one. */
const nearLines = 20;
const traceLines = 60;

/** `lines` is the output of one process. `fitsStatus` says whether a kind of report explains its exit status. */
export function findReport(
  lines: readonly string[],
  fitsStatus: (kind: CrashKind) => boolean,
): CrashReport | undefined {
  for (const kind of Object.keys(headlines) as CrashKind[]) {
    const at = lines.findLastIndex((line) => headlines[kind].test(line));
    if (at < 0) continue;
    const hasTrace = framesIn(lines.slice(at, at + traceLines)).length > 0;
    // Programs log many errors with their traces, and go on. A message may take three lines.
    const endsInTrace = lines.slice(at + 3, -nearLines).every((line) => /^\s/.test(line));
    // A sanitizer ends the process with a status of its own.
    const isCause = endsInTrace || fitsStatus(kind) || /\wSanitizer: /.test(lines[at] ?? "");
    // Rust prints no trace by default.
    const isTraced = hasTrace || (kind === "panic" && fitsStatus(kind));
    if (at >= lines.length - nearLines || (isTraced && isCause))
      return { kind, at, signature: nameReport(lines, kind, at) };
  }
  return undefined;
}

/** `panic: index out of range [N] in raft.(*log).term`. It has no commas, which separate the parts of a finding's name. */
function nameReport(lines: readonly string[], kind: CrashKind, at: number): string {
  const [line = "", ...rest] = lines.slice(at, at + traceLines);
  const above = kind === "exception" ? lines.slice(Math.max(0, at - 4), at).reverse() : [];
  const inPython = above.flatMap((one) => pythonFrame.exec(one)?.[1] ?? []);
  const frames = [...new Set([...inPython, ...framesIn(rest)])].filter((f) => !reporting.test(f));
  // The line of a signal has only addresses, so its frames must tell the crashes apart.
  const top = frames.slice(0, kind === "signal" ? 2 : 1).join(" < ");
  const text =
    kind === "signal" ? headlines.signal.exec(line)?.[0] : messageOf(line, rest, headlines[kind]);
  return `${text}${top && ` in ${top}`}`.replaceAll(",", "");
}

/** A banner, or a line that ends with a colon, has its message in the next line with words. */
function messageOf(line: string, rest: readonly string[], headline: RegExp): string {
  const own = signatureOf(line, headline);
  if (!/:$|^(?:panic|fatal|assertion failed)\W*$/i.test(own)) return own;
  const next = rest.find((one) => /[a-z]{3}/i.test(one)) ?? "";
  const message = signatureOf(next.replace(/^.*\d\d:\d\d:\d\d\S*/, ""), /\w/);
  return `${own.replace(/\W*$/, "")}: ${message}`;
}

function framesIn(lines: readonly string[]): string[] {
  return lines.flatMap((line) => frameFormats.flatMap((format) => format.exec(line)?.[1] ?? []));
}
