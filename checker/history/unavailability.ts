import type { Op } from "./history.ts";
import type { Unserved, Wait } from "./lanes.ts";
import type { Operation } from "./operation.ts";
import { pairOperations } from "./pairing.ts";

/** The period around a position in a history during which no client operation was acknowledged. */
export type Silence = {
  /** The last acknowledged operation before the position and the first after it; `undefined` if there is none. */
  readonly last: Operation | undefined;
  readonly next: Operation | undefined;
  /** When `last` was acknowledged, in nanoseconds; 0 if there is none. */
  readonly startNs: number;
  /** For example, `no operation was acknowledged after 6.82 s`. */
  readonly text: string;
};

/** `place` is the position in `ops` of a non-client line. */
export function silenceAt(ops: readonly Op[], place: number): Silence {
  let last: Operation | undefined;
  let next: Operation | undefined;
  for (const operation of pairOperations(ops)) {
    const at = operation.return;
    if (operation.outcome !== "ok") continue;
    if (at < place && at > (last?.return ?? -1)) last = operation;
    if (at > place && at < (next?.return ?? Number.POSITIVE_INFINITY)) next = operation;
  }
  const timeOf = (operation: Operation): number => ops[operation.return]?.time ?? 0;
  const startNs = last === undefined ? 0 : timeOf(last);
  const from = last === undefined ? "" : formatTime(startNs);
  const to = next === undefined ? "" : formatTime(timeOf(next));
  return { last, next, startNs, text: textOf(from, to) };
}

/** The same for reads or writes alone. `last` and `next` are invocations. */
export function silenceOf({ of, shard, last, next }: Unserved): {
  last: Op | undefined;
  next: Op | undefined;
  text: string;
} {
  const what = `${of === "reads" ? "read" : "write"}${shard === undefined ? "" : ` in shard ${shard}`}`;
  const endOf = (one: Wait | undefined): string => (one ? formatTime(one.endNs) : "");
  const text = textOf(endOf(last), endOf(next), what);
  return { last: last?.request, next: next?.request, text };
}

function textOf(from: string, to: string, what = "operation"): string {
  if (from === "" && to === "") return `no ${what} was ever acknowledged`;
  if (from === "") return `no ${what} was acknowledged before ${to}`;
  return `no ${what} was acknowledged ${to === "" ? `after ${from}` : `from ${from} to ${to}`}`;
}

/** Formats a time since the start of the run, such as `6.82 s`. */
export function formatTime(ns: number): string {
  return `${(ns / 1e9).toFixed(2)} s`;
}
