import { driverTraits } from "../drivers.ts";
import type { RunFiles } from "../run-files.ts";
import { formatCount, plural } from "../wording/describe.ts";

/** Sentences that describe the missing or damaged evidence of a run. */
export type Evidence = {
  /** Null if the history has as many operations as the result records. */
  readonly history: string | null;
  /** Problems with traces, logs and messages, if any. */
  readonly inside: readonly string[];
  readonly hasTraces: boolean;
};

/** Lets a page warn that it was built from incomplete evidence. Pure. */
export function evidenceOf(files: RunFiles): Evidence {
  const { traces, windows, messages } = files.around;
  const { nodes, driver, provenance } = files.result;
  // Only built-in systems record traces and messages. Outside the simulator, their run names the hash of Whitewater's node program.
  const isRecording =
    driverTraits(driver).isDeterministic || "program" in provenance || "bundle" in provenance;
  const noMessages = isRecording && windows.length > 0 && messages.sent.length === 0;
  return {
    history: historyGap(files),
    hasTraces: nodes.some((node) => (traces[node]?.linesRead ?? 0) > 0),
    inside: [
      ...(isRecording ? absent("trace", nodes, traces) : []),
      ...absent("log", nodes, files.logs),
      ...(noMessages ? ["No messages between nodes were recorded around the anomaly."] : []),
      ...nodes.flatMap((node) => {
        const of = traces[node];
        if (of === undefined) return [];
        const { linesRead, unreadable } = of;
        if (unreadable > 0) {
          const all = plural(linesRead + unreadable, "line");
          return [`${formatCount(unreadable)} of ${all} of ${node}'s trace could not be read.`];
        }
        return linesRead === 0 ? [`The trace of ${node} is empty.`] : [];
      }),
    ],
  };
}

/** Returns null if the history has as many operations as the result records. */
export function historyGap({ result, table }: RunFiles): string | null {
  const { ok, fail, info } = result.operations;
  const recorded = ok + fail + info;
  if (table.size === recorded) return null;
  const problem = table.size < recorded ? "is truncated" : "does not belong to this result";
  return `The history ${problem}: result.json counts ${plural(recorded, "operation")}, but the history has ${formatCount(table.size)}.`;
}

/** The nodes without a trace. Empty if no node has a trace. */
export function missingTraces(nodes: readonly string[], traces: RunFiles["trace"]): string[] {
  const missing = nodes.filter((node) => (traces[node] ?? []).length === 0);
  return missing.length === nodes.length ? [] : missing;
}

function absent(
  what: string,
  nodes: readonly string[],
  found: Readonly<Record<string, unknown>>,
): string[] {
  const without = nodes.filter((node) => !Object.hasOwn(found, node));
  if (without.length === 0) return [];
  return without.length === nodes.length
    ? [`The ${what}s of all nodes are missing.`]
    : [`The ${what} is missing for ${without.join(", ")}.`];
}
