import { messageOf } from "../base/errors.ts";
import { plural } from "../base/plural.ts";
import type { Anomaly } from "../contracts/anomaly.ts";
import type { Budget, Checker, CheckOptions } from "../contracts/checker.ts";
import { part, type ShownResult, withParts } from "../contracts/parts.ts";
import type { Op } from "../history/history.ts";
import { pairOperations } from "../history/pairing.ts";
import { Findings } from "./evidence/findings.ts";
import { defaultPatterns, routineLines, signatureOf } from "./evidence/log-patterns.ts";

/** The log of one node. The caller passes a list of them as the option `logs`, because a history has no logs. */
export type CheckedLog = {
  readonly node: string;
  /** `time` is in nanoseconds on the history's clock, and is absent if the line has no timestamp. */
  readonly lines: readonly { readonly text: string; readonly time?: number }[];
  /** Why a part of the log is missing, as a clause. */
  readonly gap?: string;
};

const patternList = {
  title: "a list of regular expressions",
  type: "array",
  items: { title: "a regular expression", type: "string", minLength: 1 },
};

const parts = [part("whole-logs", "the whole log of every node")];

/** Searches the nodes' logs. `invalid`: a line matches a pattern and is not allowed. `vacuous`: there are no lines. */
export const checker: Checker = {
  name: "logs",
  summary: "no node logs a panic, a fatal error, a sanitizer report or one of your patterns",
  options: {
    patterns: {
      ...patternList,
      description: "Log lines that fail the check, in addition to the default patterns.",
    },
    allow: {
      ...patternList,
      description: "Log lines that never fail the check, even if they match a pattern.",
    },
    defaults: {
      type: "boolean",
      default: true,
      description: "Whether to search for the default patterns, such as `panic:` and `FATAL`.",
    },
  },
  required: [],
  needsLogs: true,
  advice: "List the system's log files under `logs` in its system file, or remove the check",
  parts: () => parts,
  check: (ops, options, budget) => withParts(check(ops, options, budget), parts),
};

/** Enough for the start of a stack trace. */
const excerptLines = 30;
const lineLengthMax = 500;

function check(ops: readonly Op[], options: CheckOptions, budget?: Budget): ShownResult {
  pairOperations(ops);
  const logs = (options["logs"] ?? []) as readonly CheckedLog[];
  const { found, allowed, failure } = search(logs, options, budget?.matchLines);
  const lines = logs.reduce((sum, log) => sum + log.lines.length, 0);
  const stats = { lines, allowed, matches: found.reduce((sum, { count }) => sum + count, 0) };
  const gaps = logs.flatMap(({ gap }) => gap ?? []);
  const silent = logs.filter((log) => log.lines.length === 0 && log.gap === undefined);
  if (lines === 0) {
    const summary = ["there were no node logs to read", ...gaps].join("; ");
    return { verdict: "vacuous", summary, anomalies: [], stats };
  }
  const findings = new Findings();
  for (const one of found) findings.add("logged-error", () => anomalyOf(one), undefined, one.count);
  const { anomalies } = findings;
  const summary = [
    anomalies[0] === undefined
      ? `no errors in ${plural(lines, "log line")} of ${plural(logs.length - silent.length, "node")}`
      : `${plural(stats.matches, "log line")} matched; ${anomalies[0].observed}`,
    ...(allowed > 0 ? [`${plural(allowed, "matching line")} allowed`] : []),
    ...(failure === undefined ? [] : [messageOf(failure)]),
  ].join("; ");
  if (silent.length > 0) gaps.unshift(`no log of ${silent.map(({ node }) => node).join(", ")}`);
  const shown = { "whole-logs": gaps.join("; ") || logs.length };
  return { verdict: found.length > 0 ? "invalid" : "valid", summary, anomalies, stats, shown };
}

type Match = {
  readonly log: CheckedLog;
  readonly position: number;
  /** The time of the line, or of the last line before it that has a timestamp. */
  readonly time: number | undefined;
  readonly pattern: RegExp;
  readonly signature: string;
  readonly count: number;
};

/** Returns the earliest match of each signature, in time order. */
function search(
  logs: readonly CheckedLog[],
  options: CheckOptions,
  matchLines: Budget["matchLines"] = (pattern, lines) => lines.filter((line) => pattern.test(line)),
): { found: Match[]; allowed: number; failure: unknown } {
  const compile = (name: string): RegExp[] =>
    ((options[name] ?? []) as readonly string[]).map((source) => new RegExp(source));
  const defaults = options["defaults"] === false ? [] : defaultPatterns;
  const texts = logs.flatMap(({ lines }) => lines.map(({ text }) => text));
  let failure: unknown;
  const linesOf = (pattern: RegExp): readonly string[] => {
    if (defaults.includes(pattern)) return texts.filter((text) => pattern.test(text));
    try {
      return matchLines(pattern, texts);
    } catch (error) {
      failure ??= error;
      return [];
    }
  };
  // The first pattern that matches each line.
  const matched = new Map<string, RegExp>();
  for (const pattern of [...compile("patterns"), ...defaults]) {
    for (const text of linesOf(pattern)) if (!matched.has(text)) matched.set(text, pattern);
  }
  const excused = new Set(compile("allow").flatMap((one) => matchLines(one, [...matched.keys()])));
  const first = new Map<string, Match>();
  let allowed = 0;
  for (const log of logs) {
    let time: number | undefined;
    for (const [position, { text, time: stamp }] of log.lines.entries()) {
      time = stamp ?? time;
      const pattern = matched.get(text);
      if (pattern === undefined) continue;
      const isRoutine = defaults.includes(pattern) && routineLines.some((one) => one.test(text));
      if (isRoutine || excused.has(text)) {
        allowed++;
        continue;
      }
      const signature = signatureOf(text, pattern);
      const match = { log, position, time, pattern, signature, count: 0 };
      const known = first.get(signature) ?? match;
      first.set(signature, {
        ...(byTime(match, known) < 0 ? match : known),
        count: known.count + 1,
      });
    }
  }
  // A pattern that is too slow must not hide what the others found.
  if (failure !== undefined && first.size === 0) throw failure;
  return { found: [...first.values()].sort(byTime), allowed, failure };
}

function byTime(one: Match, other: Match): number {
  return (one.time ?? Number.MAX_VALUE) - (other.time ?? Number.MAX_VALUE);
}

function anomalyOf({ log, position, time, pattern, signature, count }: Match): Anomaly {
  const lines = log.lines
    .slice(position, position + excerptLines)
    .map(({ text }) => (text.length > lineLengthMax ? `${text.slice(0, lineLengthMax)}…` : text));
  const isTimed = log.lines[position]?.time !== undefined;
  return {
    kind: "logged-error",
    related: [],
    nodes: [log.node],
    ...(time !== undefined && { time: Math.max(0, time) }),
    expected: `no log line contains "${pattern.exec(log.lines[position]?.text ?? "")?.[0].slice(0, 80)}"`,
    observed: `${log.node} logged: ${lines[0]?.trim()}`,
    detail: { kind: "log", line: position + 1, lines, isTimed, signature, count },
  };
}
