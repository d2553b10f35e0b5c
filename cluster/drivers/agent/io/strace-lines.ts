import { posix } from "node:path";
import { type IoPoint, partsOf, systemCalls } from "../../../interfaces/file-operations.ts";

/** With a point, strace holds each call of its kind for `holdMs`. It can select calls by a path, but not by a pattern. */
export function straceFlags(point: IoPoint | null, holdMs: number, data: string): string[] {
  const { kind, path } = partsOf(withoutNumbers(point?.operation ?? ""));
  // The other kinds may name a file by a relative path, which strace would not recognize.
  const isExact = ["write", "pwrite", "fsync"].includes(kind) && !path.includes("*");
  // A question mark lets strace skip the calls that this architecture lacks.
  const calls = (systemCalls[kind] ?? Object.values(systemCalls).flat()).map((name) => `?${name}`);
  const isBefore = point?.moment === "before";
  return [
    ...["--follow-forks", "-qq", "--signal=none", "--decode-fds", "-ttt", "--syscall-times"],
    // The written data stays out of the output, and no character of a path can be mistaken for syntax.
    ...["--string-limit=0", "-xx", `--trace=${calls}`],
    ...(isExact ? [`--trace-path=${posix.resolve(data, path)}`] : []),
    // With this flag, strace prints a call only at its end.
    ...(isBefore ? [] : ["--successful-only"]),
    ...(point ? [`--inject=${calls}:delay_${isBefore ? "enter" : "exit"}=${holdMs}ms`] : []),
  ];
}

export type TracedCall = {
  readonly operation: string;
  /** When the call began and ended, by the wall clock. Both are the same while it is unfinished. */
  readonly atMs: Readonly<Record<IoPoint["moment"], number>>;
};

/** The thread, the time, the call, the path of its descriptor, and its first string. */
const callPattern = /^(?:\[pid +(\d+)\] )?([\d.]+) (\w+)\((?:\w+<([^>]*)>(?:, )?)?(?:"([^"]*)")?/;
const sourceOfCopy = /(?<=copy_file_range\()\w+<[^>]*>[^,]*, [^,]+, /;

/** Undefined unless the line, which may be unfinished, is an operation inside `data`. A line omits the only thread's id. */
export function readCall(
  line: string,
  data: string,
  directoryOf: (thread: string | undefined) => string,
): TracedCall | undefined {
  const [, thread, time, call = "", opened, named] =
    callPattern.exec(line.replace(sourceOfCopy, "")) ?? [];
  const kind = Object.keys(systemCalls).find((one) => systemCalls[one]?.includes(call));
  if (kind === undefined || (opened ?? named) === undefined) return undefined;
  const base = opened === undefined ? directoryOf(thread) : decode(opened);
  if (!base.startsWith("/")) return undefined;
  const path = posix.relative(data, posix.resolve(base, decode(named ?? "")));
  if (path.split("/")[0] === "..") return undefined;
  const before = Number(time) * 1000;
  const after = before + Number(/<([\d.]+)>$/.exec(line)?.[1] ?? 0) * 1000;
  return { operation: withoutNumbers(`${kind} ${path || "."}`), atMs: { before, after } };
}

/** Sequence numbers and ids differ from file to file. A part of a UUID may have no digit. */
export function withoutNumbers(operation: string): string {
  return operation.replace(/[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}|[a-z]*\d[a-z\d]*/gi, "*");
}

function decode(escaped: string): string {
  return Buffer.from(escaped.replaceAll("\\x", ""), "hex").toString();
}
