import { canonicalJson, fieldsOf, isSameJson } from "../base/json.ts";
import type { Anomaly } from "../contracts/anomaly.ts";
import type { Total } from "../contracts/totals.ts";
import type { Operation } from "../history/operation.ts";
import type { Operations } from "../history/operations.ts";
import { countsOf } from "../reasons/elements.ts";
import { isDone } from "../reasons/wording.ts";
import { toList } from "./decide.ts";

/** `write` is one of the lost writes. */
type Lost = Total & { readonly write?: Operation | undefined };

/** `writes` may have taken effect. `state` is the result of the final read, or null if the key was absent. */
type Counter = (writes: readonly Operation[], state: unknown) => Lost;

const counters: Readonly<Record<string, Counter>> = {
  "append-list": missingElements,
  set: missingElements,
  "versioned-kv": missingVersions,
  register: revertedWrites,
  "cas-register": revertedWrites,
  kv: (writes, state) =>
    writes.some(({ f }) => f === "append")
      ? missingTexts(writes, String(state ?? ""))
      : revertedWrites(writes, state === "" ? null : state, ""),
};

/** A replica that lacks a write for less than this long may merely lag. */
export const lagNsMax = 1e9;

const noneProven: Lost = { count: 0, isExact: false };

/**
 * Counts the acknowledged writes of one key that its final read proves lost. `rows` are in call order.
 *
 * Only a read after the last write of the whole history counts as final. An earlier read that lacks a write may just
 * be stale. So may a final read, if another replica can still have the write.
 */
export function countLostWrites(
  model: string,
  operations: Operations,
  rows: Int32Array,
  isFinal: (row: number) => boolean,
): Total & { readonly example?: Anomaly } {
  const { node, callTime, returnTime } = operations;
  const all = toList(operations, rows).map((one, place) => ({ one, row: rows[place] ?? 0 }));
  const finals = all.filter(
    ({ one, row }) => isFinal(row) && (one.outcome === "ok" || one.error === "ErrNoKey"),
  );
  const reads = finals.map(({ one }) => one);
  const last = reads.at(-1);
  if (last === undefined) return noneProven;
  const state = last.output ?? null;
  const isDisputed = reads.some(
    (read) => read.return > last.call && !isSameJson(read.output ?? null, state),
  );
  if (isDisputed) return noneProven;
  const replicas = new Map(finals.map(({ one, row }) => [node[row], one.output ?? null]));
  const readAt = callTime[finals.at(-1)?.row ?? 0] ?? NaN;
  // The node that acknowledged the write was not read, and the others had little time to get it.
  const mayLag = (row: number): boolean =>
    node[row] !== -1 &&
    !replicas.has(node[row]) &&
    !replicas.has(-1) &&
    readAt - (returnTime[row] ?? NaN) < lagNsMax;
  const written = all.filter(({ one }) => !isRead(one) && one.outcome !== "refused");
  const writes = written.map(({ one, row }) =>
    mayLag(row) ? { ...one, outcome: "open" as const } : one,
  );
  const { write, count, isExact } = lostOnAll(counters[model], writes, [...replicas.values()]);
  const total = { count, isExact: isExact && !written.some(({ row }) => mayLag(row)) };
  if (write === undefined || total.count === 0) return total;
  const reason = `the final read by client ${last.process} lacks client ${write.process}'s earlier ${write.f} of ${JSON.stringify(write.input)}, which had been acknowledged`;
  const example: Anomaly = {
    kind: "lost-write",
    class: "lost-write",
    ...(last.key !== undefined && { key: last.key }),
    operation: last.index,
    related: [write.index],
    reason,
  };
  return { ...total, example };
}

/** A write is lost only if the last read of every replica lacks it. */
function lostOnAll(
  counter: Counter | undefined,
  writes: readonly Operation[],
  states: readonly unknown[],
): Lost {
  if (counter === undefined) return noneProven;
  const distinct = [...new Map(states.map((state) => [canonicalJson(state), state])).values()];
  const merged = counter === missingElements ? [distinct.flat()] : distinct;
  return merged
    .map((state) => counter(writes, state))
    .reduce((a, b) => (b.count < a.count ? b : a));
}

function isRead({ f }: Operation): boolean {
  return f === "read" || f === "get";
}

/** A write with an unknown outcome may take effect at any later time. */
function settledAt(write: Operation): number {
  return isDone(write) ? write.return : Infinity;
}

function missingElements(writes: readonly Operation[], state: unknown): Lost {
  const present = countsOf(Array.isArray(state) ? state.map(canonicalJson) : []);
  const lost: Operation[] = [];
  for (const write of writes.filter(isDone)) {
    const text = canonicalJson(write.input ?? null);
    const copies = present.get(text) ?? 0;
    if (copies === 0) lost.push(write);
    else if (write.f === "append") present.set(text, copies - 1);
  }
  return { count: lost.length, isExact: true, write: lost[0] };
}

/**
 * Every put that survives raises the version by one, so the final version limits how many survived. Comparing the puts
 * version by version would count a put that was applied at the wrong version as lost.
 */
function missingVersions(writes: readonly Operation[], state: unknown): Lost {
  const final = Number(fieldsOf(state)["version"] ?? 0);
  const versionOf = ({ input }: Operation): number => Number(fieldsOf(input)["version"]);
  const value = fieldsOf(state)["value"] ?? null;
  const isAbsent = final === 0 && value === null;
  const hasSource = writes.some((put) => isSameJson(put.input, { value, version: final - 1 }));
  // If the system numbers its versions wrongly, they prove no loss.
  if (!isAbsent && !hasSource) return noneProven;
  const acknowledged = writes.filter(isDone).map(versionOf);
  const byUnknownPuts = new Set(writes.map(versionOf).filter((version) => version < final));
  for (const version of acknowledged) byUnknownPuts.delete(version);
  const survivors = final - byUnknownPuts.size;
  const write = writes.find((put) => isDone(put) && versionOf(put) >= final);
  return { count: Math.max(0, acknowledged.length - survivors), isExact: false, write };
}

/** Writes that started after the final value was written. A loss that was later overwritten leaves no trace. */
function revertedWrites(
  writes: readonly Operation[],
  state: unknown,
  initial: unknown = null,
): Lost {
  const value = state ?? initial;
  const sources = writes.filter(({ f, input }) =>
    isSameJson(f === "cas" && Array.isArray(input) ? input[1] : (input ?? null), value),
  );
  if (sources.length === 0 && state !== null) return noneProven;
  const writtenBy = sources.reduce((latest, write) => Math.max(latest, settledAt(write)), -1);
  const lost = writes.filter((write) => isDone(write) && write.call > writtenBy);
  return { count: lost.length, isExact: false, write: lost[0] };
}

/** Appends that no put can have overwritten, and that the final string lacks. */
function missingTexts(writes: readonly Operation[], state: string): Lost {
  const puts = writes.filter(({ f }) => f === "put");
  const lastPut = puts.reduce((latest, put) => Math.max(latest, settledAt(put)), -1);
  const lost = writes.filter(
    (write) => isDone(write) && write.call > lastPut && !state.includes(String(write.input)),
  );
  return { count: lost.length, isExact: false, write: lost[0] };
}
