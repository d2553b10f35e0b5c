import type { Op } from "porcupine-ts";
import type { CheckedLog } from "porcupine-ts/internal";
import type { FaultRecord } from "../../../../nemesis/verdict/fault-records.ts";
import type { Place } from "../../../../reports/application-result.ts";
import { runLines } from "../../../../workloads/src/clients/run-lines.ts";
import { observedEdges, placesOf } from "../evidence/coverage.ts";
import type { ApplicationRun } from "./call-logs.ts";
import { type Call, type Period, uniqueValue } from "./failed-calls.ts";

// The periods that `attribute.ts` compares to choose a suspect. A fault can do harm until its targets have recovered, and a
// client's call can be harmed until its background work is done. A place is a service, or the calls between two services.

/** A fault at one of its places. */
export type Window = Period & {
  readonly id: string;
  readonly place: Place;
  /** Some traffic did not resume after it. */
  readonly silences: boolean;
  /** It only makes links or nodes slower. */
  readonly slows: boolean;
  /** The targets that never recovered. */
  readonly unrecovered: readonly string[];
};

/** The faults that may have had an effect, in the order in which they began. */
export function faultWindows({ topology, load }: ApplicationRun, calls: readonly Call[]): Window[] {
  const edges = observedEdges(load);
  return load.records.flatMap((record) => {
    const { id, injectedAt: from, healedAt, effective, missed, effect } = record;
    if (from === null || effective === false || missed !== undefined) return [];
    const stopped = healedAt === null ? [] : [...(effect.down ?? []), ...(effect.paused ?? [])];
    const ends = stopped.map((node) => recoveredAt(node, record, load, calls));
    const window = {
      id,
      from,
      to: Math.max(healedAt ?? Infinity, ...ends),
      silences: edges.some(({ silentAfter }) => silentAfter === id),
      slows: (effect.slow ?? effect.throttled) !== undefined,
      unrecovered: stopped.filter((_, at) => ends[at] === Infinity),
    };
    return placesOf(record, topology, edges).map((place) => ({ ...window, place }));
  });
}

/** An entry node has recovered when it serves a call again. For other nodes, only the probes can tell. */
function recoveredAt(
  node: string,
  { id, healed, healedAt, notReady }: FaultRecord,
  { ops, records }: ApplicationRun["load"],
  calls: readonly Call[],
): number {
  const judgedAt = runLines.named(ops, "judge").find(({ value }) => value.id === id)?.time ?? 0;
  const unready = runLines
    .named(ops, "unready")
    .find(({ value }) => value.after === id && value.nodes.includes(node));
  const hasFailed =
    unready !== undefined || (healed === false && (notReady?.includes(node) ?? true));
  const since = hasFailed ? (unready?.time ?? judgedAt) : Number(healedAt);
  const later = calls.filter((call) => call.node === node && call.from >= since);
  if (later.length > 0) return later.find(({ isServed }) => isServed)?.from ?? Infinity;
  if (!hasFailed) return judgedAt;
  const restart = records.find(
    (one) => one.healed && Number(one.injectedAt) > since && one.effect.down?.includes(node),
  );
  return restart?.injectedAt ?? Infinity;
}

/**
 * Extends each call by the longest background work of its operation in the warm-up. That is the time until a lookup that
 * had not shown a call began to show it. The burst that measures the rate leaves an unusual backlog, so its calls do not count.
 */
export function withBackgroundWork(calls: readonly Call[], ops: readonly Op[]): Call[] {
  const [start, end] = (["rate", "warm-up"] as const).map((f) => runLines.named(ops, f)[0]?.index);
  const byIndex = new Map(calls.map((call) => [call.op.index, call]));
  const pending = new Set<number>();
  const workNs = new Map<string, number>();
  for (const { time, value } of runLines.named(ops.slice(0, end ?? 0), "lookups")) {
    for (const { calls: all, holds, error } of value.lookups) {
      for (const index of error === undefined ? all : []) {
        const call = byIndex.get(index);
        if (call === undefined || index < (start ?? 0)) continue;
        // A call that a later one has replaced does not hold either, and a third may restore its state.
        if (index === all.at(-1) && !holds.includes(index)) pending.add(index);
        else if (pending.delete(index) && holds.includes(index))
          workNs.set(call.op.f, Math.max(workNs.get(call.op.f) ?? 0, time - call.to));
      }
    }
  }
  return calls.map((call) => ({ ...call, workNs: workNs.get(call.op.f) ?? 0 }));
}

/** From the request until the end of its background work. A request that was not served is not known to have any. */
export function exposureOf({ from, to, isServed, workNs = 0 }: Call): Period {
  return { from, to: isServed ? to + workNs : to };
}

/** Extends each call to the last log line that mentions it, because a queue can be much longer than in the warm-up. */
export function withLoggedWork(calls: readonly Call[], logs: readonly CheckedLog[]): Call[] {
  // The final lookups make services mention every call.
  const endNs = calls.at(-1)?.to ?? 0;
  const lastSeen = new Map<string, number>();
  for (const { text, time = Infinity } of logs.flatMap(({ lines }) => lines)) {
    // A later read mentions the value too, but is no work of the call.
    if (time > endNs || /\b(GET|HEAD|SELECT)\b/i.test(text)) continue;
    for (const value of text.match(uniqueValue) ?? [])
      lastSeen.set(value, Math.max(time, lastSeen.get(value) ?? 0));
  }
  return calls.map((call) => {
    const logged = call.values.map((value) => (lastSeen.get(value) ?? 0) - call.to);
    return { ...call, workNs: Math.max(call.workNs ?? 0, ...logged) };
  });
}
