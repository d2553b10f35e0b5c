// Helpers for protocol watches, which check a built-in system's invariants on its traces. A story is the timeline of events
// with which a report explains a violation.
import type { Anomaly, CheckResult, Op } from "porcupine-ts";
import type { Story, StoryEvent } from "porcupine-ts/internal";
import type { NodeName } from "../../interfaces/node-env.ts";

const anomaliesMax = 10;

/** A violation of a protocol invariant, found in the traces. */
export type Breach<Name extends string> = {
  readonly promise: Name;
  readonly time: number;
  readonly nodes: readonly NodeName[];
  /** What happened, worded to follow "At 3.20 s". */
  readonly observed: string;
  /** Called only for the first few violations. */
  readonly story: () => Story;
};

/** Builds the verdict of a `ProtocolWatch`. `invariantTexts` describes each invariant. `kept` is the summary if all hold. */
export function resultOfWatch<Name extends string>(
  invariantTexts: Readonly<Record<Name, string>>,
  breaches: readonly Breach<Name>[],
  kept: string,
): CheckResult {
  const earliest = [...breaches].sort((a, b) => a.time - b.time).slice(0, anomaliesMax);
  const [first] = earliest;
  if (first === undefined) return { verdict: "valid", summary: kept, anomalies: [] };
  const anomalies = earliest.map(
    ({ promise: name, story, ...breach }): Anomaly => ({
      kind: "broken-invariant",
      related: [],
      ...breach,
      expected: `${name}: ${invariantTexts[name]}`,
      detail: { kind: "promise", name, promise: invariantTexts[name] },
      story: story(),
    }),
  );
  const summary = `${first.promise}: ${first.observed}`;
  return { verdict: "invalid", summary, anomalies, stats: { violations: breaches.length } };
}

/** Returns the time of the nemesis's last action on the nodes, in nanoseconds. */
export function healedAt(ops: readonly Op[]): number {
  const markers = [
    "liveness",
    "availability",
    "phase",
    "group",
    "round",
    "last-round",
    "last-write",
  ];
  return ops.findLast(({ process, f }) => process === "nemesis" && !markers.includes(f))?.time ?? 0;
}

/** Returns the story events for a client's invocation and its completion. */
export function seenByClient(ops: readonly Op[], call: Op | undefined): StoryEvent[] {
  if (call === undefined) return [];
  const { process, f, key, value, index, time } = call;
  const who = `client ${process}`;
  const asked = [f, key, JSON.stringify(value)?.replaceAll('"', "")].filter(Boolean).join(" ");
  const end = ops.find((op) => op.index > index && op.process === process);
  const told = {
    ok: "receives: ok",
    fail: `receives: failed (${end?.error})`,
    info: `outcome unknown (${end?.error})`,
  };
  return [
    { who, time, text: `sends (#${index}): ${asked}` },
    ...(end === undefined || end.type === "invoke"
      ? []
      : [{ who, time: end.time, text: told[end.type] }]),
  ];
}
