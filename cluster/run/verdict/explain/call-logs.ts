import { type CheckedLog, signatureOf } from "porcupine-ts/internal";
import type { FailedCall, ServiceError } from "../../../../reports/application-result.ts";
import { groupBy } from "../../../../reports/group-by.ts";
import { isWithin, merged } from "../../../../reports/nodes/anomaly-windows.ts";
import { truncated } from "../../../../reports/wording/describe.ts";
import { runLines } from "../../../../workloads/src/clients/run-lines.ts";
import { hideSecrets } from "../../../interfaces/secrets/secrets.ts";
import { nodesBehind } from "../../../interfaces/topology.ts";
import { redactFile } from "../../../systems/archive/redact.ts";
import type { RunEvidence } from "../run-evidence.ts";
import { type Call, type Period, uniqueValue } from "./failed-calls.ts";

// Finds the log lines that a report shows with an application's suspect. A call is a client's operation, which is recognized in
// the logs by its unique values, such as `v42`. A lookup is Whitewater's own read for `eventually`.

export type ApplicationRun = Pick<RunEvidence, "topology" | "load" | "logs">;
export type LogSearch = (call: Call) => Pick<FailedCall, "logs" | "omittedLines">;

const linesPerNodeMax = 6;
const lineCharsMax = 300;
const errorsMax = 5;
/** A service may log an error just after its response. */
const logDelayNs = 0.1e9;
const errorWord =
  /(?:error|exception)\b(?!"?[:=] ?(?:null|nil|false|""))|\b(?:fatal|panic|fail(?:ed|ure)|warn(?:ing)?|refused|timed out|econn\w+)\b|\[E\]/i;

/** Finds the log lines that mention a call, except for those that Whitewater's own lookups caused. */
export function logSearch(
  { topology, load: { ops } }: ApplicationRun,
  all: readonly CheckedLog[],
): LogSearch {
  const drain = runLines.named(ops, "drain").find(({ value }) => value.stage === "end");
  const endNs =
    ops.slice(0, drain?.index).findLast(({ process }) => process !== "nemesis")?.time ?? 0;
  const lookups = runLines.named(ops, "lookups").flatMap(({ value }) => value.lookups);
  return ({ values }) => {
    const own = lookups.filter(({ request }) => excerpt(request, values) !== null);
    let count = 0;
    const shown = all.flatMap(({ node, lines }) => {
      const found = lines.flatMap(({ text: line, time = 0 }) => {
        const text = excerpt(line, values);
        if (text === null) return [];
        count += 1;
        // After the last call, an entry node gets only lookups, but a worker may still be at a job.
        const isLate = time > endNs && nodesBehind(topology.entry ?? [], topology).includes(node);
        return isLate || own.some(({ request }) => line.includes(request)) ? [] : { node, text };
      });
      return found.slice(0, linesPerNodeMax);
    });
    return { logs: shown, omittedLines: count - shown.length };
  };
}

/**
 * The errors that services logged in these periods, one line of each kind. Those that occur in the most periods come
 * first. An error that the load also caused before the first fault is routine.
 */
export function errorsDuring(
  periods: readonly Period[],
  logs: readonly CheckedLog[],
  firstFaultNs = 0,
): ServiceError[] {
  const windows = merged(periods.map(({ from, to }) => ({ from, to: to + logDelayNs })));
  const quietUntil = Math.min(firstFaultNs, windows[0]?.from ?? 0);
  const errors = logs.flatMap(({ node, lines }) =>
    // An indented line continues a stack trace.
    lines.flatMap(({ text, time: at = -1 }) =>
      at >= 0 && /^\S/.test(text) && errorWord.test(text) ? { node, text, at } : [],
    ),
  );
  const kinds = groupBy(errors, ({ text }) => signatureOf(text, errorWord)).flatMap((all) => {
    const during = all.filter(({ at }) => isWithin(windows, at));
    if (during[0] === undefined || all.some(({ at }) => at < quietUntil)) return [];
    // One request can log hundreds of lines, so the periods count instead.
    const met = windows.filter((window) => during.some(({ at }) => isWithin([window], at)));
    const score = met.length + during.length / all.length;
    return { ...during[0], count: during.length, score };
  });
  return kinds
    .sort((a, b) => b.score - a.score)
    .slice(0, errorsMax)
    .map(({ node, at, count, text }) => {
      const masked = redactFile("", text);
      return { node, at, count, text: around(masked, masked.search(errorWord)) };
    });
}

/** The part of a line around one of the values. Secrets are masked first, because a cut could split one. */
function excerpt(line: string, values: readonly string[]): string | null {
  if (!values.some((value) => line.includes(value))) return null;
  const text = hideSecrets(line);
  const match = [...text.matchAll(uniqueValue)].find(([value]) => values.includes(value));
  return match === undefined ? null : around(text, match.index);
}

function around(text: string, position: number): string {
  const start = Math.min(position - lineCharsMax / 2, text.length - lineCharsMax + 1);
  return truncated(start > 1 ? `…${text.slice(start)}` : text, lineCharsMax);
}
