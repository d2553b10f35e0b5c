import type { Anomaly, Op } from "porcupine-ts";
import { type Exchange, type StoryEvent, storyOf } from "porcupine-ts/internal";
import type { CheckerResult } from "../../../../reports/result.ts";
import { plural } from "../../../../reports/wording/describe.ts";
import { everyStep, type OperationSpec } from "../../../../workloads/src/operation-spec.ts";
import { sizeOf } from "../../../../workloads/src/value-size.ts";
import { formatCount } from "../../../interfaces/utilities/format-count.ts";
import {
  bytesOf,
  type Corruption,
  corruptionIn,
  tokenBytesMin,
  tokens,
} from "../../../interfaces/utilities/sized-values.ts";

// The `integrity` check, for operations with a `size`. The history has a short token, such as `v12:4096B`, in place of each large
// value. For a value that came back changed, it has a description of the corruption.

const anomaliesMax = 20;

/** Whether the history holds tokens instead of values. */
export function hasTokens(operations: readonly OperationSpec[]): boolean {
  return everyStep(operations).some((operation) => (sizeOf(operation)?.[1] ?? 0) >= tokenBytesMin);
}

/** Checks that each value behind a token came back intact. */
export function checkIntegrity(exchanges: readonly Exchange[]): CheckerResult {
  const writes = new Map<string | undefined, Op>();
  const anomalies: Anomaly[] = [];
  let [intact, corrupt] = [0, 0];
  for (const { call } of exchanges) {
    for (const token of JSON.stringify(call.value)?.match(tokens) ?? [])
      if (!writes.has(token)) writes.set(token, call);
  }
  for (const { call, end } of exchanges) {
    if (end?.type !== "ok") continue;
    const text = JSON.stringify(end.value) ?? "";
    const named = text.match(tokens) ?? [];
    const found = corruptionIn(text);
    // A write's completion repeats its own value, which proves nothing.
    if (found === null) intact += named.filter((token) => writes.get(token) !== call).length;
    else if (corrupt++ < anomaliesMax)
      anomalies.push(anomalyOf(found, [call, end], writes.get(found.token)));
  }
  const result = { checker: "integrity", anomalies, stats: { intact, corrupt }, tookMs: 0 };
  const [first] = anomalies;
  if (first !== undefined) {
    const summary = `${plural(corrupt, "response")} had a corrupt value, such as op ${first.operation}: ${first.observed}`;
    return { ...result, verdict: "invalid", summary };
  }
  if (intact === 0)
    return { ...result, verdict: "vacuous", summary: "no read returned a value with a `size`" };
  return { ...result, verdict: "valid", summary: `${plural(intact, "value")} read back intact` };
}

function anomalyOf(
  found: Corruption,
  [call, end]: readonly [Op, Op],
  write: Op | undefined,
): Anomaly {
  const observed = describe(found);
  const event = ({ process, time }: Op, text: string): StoryEvent => ({
    who: `client ${process}`,
    time,
    text,
  });
  const from = end.node === undefined ? "" : ` from ${end.node}`;
  return {
    kind: "corrupt-data",
    ...(call.key !== undefined && { key: call.key }),
    operation: call.index,
    related: write === undefined ? [] : [write.index],
    expected: found.token ?? "a value that a client wrote",
    observed,
    reason: `a ${call.f}${from} returned ${observed}`,
    story: storyOf("The value", [
      ...(write === undefined ? [] : [event(write, `writes ${found.token}`)]),
      { ...event(end, `receives ${observed}`), mark: "wrong" },
    ]),
  };
}

function describe({ token, length, offset, endsAs }: Corruption): string {
  if (token === undefined) return `${plural(length, "byte")} that match no written value`;
  const bytes = bytesOf(token);
  const isCut = offset === length && length < bytes;
  const how = endsAs !== undefined ? `with the end of ${endsAs}` : isCut ? "truncated" : "changed";
  return `${token} ${how} (expected ${plural(bytes, "byte")}, got ${formatCount(length)}, first difference at offset ${formatCount(offset)})`;
}
