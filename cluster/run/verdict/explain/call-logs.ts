import type { FailedCall } from "../../../../reports/application-result.ts";
import { truncated } from "../../../../reports/wording/describe.ts";
import { runLines } from "../../../../workloads/clients/run-lines.ts";
import { hideSecrets } from "../../../interfaces/secrets.ts";
import { nodesBehind } from "../../../interfaces/topology.ts";
import type { RunEvidence } from "../run-evidence.ts";
import { type Call, uniqueValue } from "./failed-calls.ts";

export type ApplicationRun = Pick<RunEvidence, "topology" | "load" | "logs">;
export type LogSearch = (call: Call) => Pick<FailedCall, "logs" | "omittedLines">;

const linesPerNodeMax = 6;
const lineCharsMax = 300;

/** Finds the log lines that mention a call, except for those that Whitewater's own lookups caused. */
export function logSearch({ topology, load: { ops }, logs }: ApplicationRun): LogSearch {
  const all = logs?.(Number.POSITIVE_INFINITY) ?? [];
  const endNs = ops.findLast(({ process }) => process !== "nemesis")?.time ?? 0;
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

/** The part of a line around one of the values. Secrets are masked first, because a cut could split one. */
function excerpt(line: string, values: readonly string[]): string | null {
  if (!values.some((value) => line.includes(value))) return null;
  const text = hideSecrets(line);
  const match = [...text.matchAll(uniqueValue)].find(([value]) => values.includes(value));
  if (match === undefined) return null;
  const start = Math.min(match.index - lineCharsMax / 2, text.length - lineCharsMax + 1);
  return truncated(start > 1 ? `…${text.slice(start)}` : text, lineCharsMax);
}
