import type { Anomaly } from "porcupine-ts";
import type { CheckerResult } from "../../result.ts";
import { isOfExits } from "./node-checks.ts";

/** The last log lines of a node that exited unexpectedly or failed to restart, oldest first. */
export type LastWords = { readonly node: string; readonly lines: readonly string[] };

/** The lines that a real driver kept, by node. Empty in a simulation, which keeps the error instead. */
export function lastWords(checks: readonly CheckerResult[]): LastWords[] {
  return checks
    .filter((check) => isOfExits(check) && check.verdict === "invalid")
    .flatMap(({ stats }) => Object.entries(stats?.["lastLines"] ?? {}))
    .map(([node, lines]) => ({ node, lines: Array.isArray(lines) ? lines.map(String) : [] }));
}

/** The lines that belong to an anomaly. Older results have only the lines of each node's first exit. */
export function lastWordsOf(check: CheckerResult, anomaly: Anomaly): readonly string[] {
  if (anomaly.detail?.kind === "exit" && anomaly.detail.lines) return anomaly.detail.lines;
  const node = anomaly.nodes?.[0];
  if (check.anomalies.find(({ nodes }) => nodes?.[0] === node) !== anomaly) return [];
  return lastWords([check]).find((words) => words.node === node)?.lines ?? [];
}
