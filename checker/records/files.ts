import { HistoryError } from "../base/errors.ts";
import { groupBy } from "../base/group-by.ts";
import { fieldsOf } from "../base/json.ts";
import type { Exchange } from "../history/exchanges.ts";
import type { Op } from "../history/history.ts";

/**
 * One replica's contents of a file from an offset on: a string, in which a record takes one position per character, or a list,
 * in which it takes one position. The replica holds nothing after `data`, up to `to` if that is set.
 */
export type Region = {
  readonly replica: string;
  readonly from: number;
  readonly to: number;
  readonly data: string | readonly unknown[];
};

export type Read = { readonly call: Op; readonly end: Op; readonly regions: readonly Region[] };

/** An append or a write that may have happened. */
export type Mutation = {
  readonly call: Op;
  /** The index of its acknowledgement; Infinity without one. */
  readonly done: number;
  readonly text: string;
  /** -1 for an append without an acknowledgement. */
  readonly offset: number;
};

export type FileHistory = {
  readonly appends: readonly Mutation[];
  readonly writes: readonly Mutation[];
  readonly reads: readonly Read[];
  /** Appends that were recorded as failed. They only serve to explain damage. */
  readonly failed: readonly Mutation[];
};

/** Marks a position where nothing was written. */
export const padding = ".";

/** Throws a `HistoryError` for a value of another form. */
export function filesOf(exchanges: readonly Exchange[]): FileHistory[] {
  const possible = exchanges.filter(({ end }) => end?.type !== "fail");
  const failedAppends = groupBy(
    exchanges.filter(
      ({ call, end }) =>
        end?.type === "fail" &&
        call.f === "append" &&
        typeof call.value === "string" &&
        call.value !== "",
    ),
    ({ call }) => call.key,
  );
  return [...groupBy(possible, ({ call }) => call.key)].map(([key, own]) => {
    const of = (f: string): Exchange[] => own.filter(({ call }) => call.f.startsWith(f));
    const [appends, writes] = [of("append").map(mutationOf), of("write").map(mutationOf)];
    if (writes[0] !== undefined && appends.length > 0)
      refuse(writes[0].call, "either writes or appends on one file, not both");
    const [mutation] = [...appends, ...writes];
    if (mutation !== undefined && of("delete").length > 0)
      refuse(mutation.call, "a file that is never deleted");
    const reads = of("read").flatMap(({ call, end }) =>
      end?.type === "ok" ? { call, end, regions: regionsOf(end) } : [],
    );
    return { appends, writes, reads, failed: (failedAppends.get(key) ?? []).map(mutationOf) };
  });
}

function mutationOf({ call, end }: Exchange): Mutation {
  const isWrite = call.f === "write";
  const text = isWrite ? fieldsOf(call.value)["value"] : call.value;
  if (typeof text !== "string" || text === "") refuse(call, "a non-empty string to write");
  const done = end?.type === "ok" ? end : null;
  const placed = isWrite ? call : done;
  const offset = placed === null ? -1 : fieldsOf(placed.value)["offset"];
  if (placed !== null && !(Number.isSafeInteger(offset) && Number(offset) >= 0))
    refuse(placed, 'an offset, such as {"offset":0}');
  return { call, done: done?.index ?? Infinity, text, offset: Number(offset) };
}

function regionsOf(end: Op): Region[] {
  const expected = 'a list such as [{"replica":"n1","from":0,"data":"..."}]';
  if (!Array.isArray(end.value)) refuse(end, expected);
  return end.value.map((region) => {
    const { replica = end.node ?? "the store", from = 0, to = Infinity, data } = fieldsOf(region);
    const isData = typeof data === "string" || Array.isArray(data);
    if (!isData || !Number.isSafeInteger(from) || typeof to !== "number") refuse(end, expected);
    return { replica: String(replica), from: Number(from), to, data };
  });
}

function refuse({ index, value }: Op, expected: string): never {
  throw new HistoryError(
    `op ${index}: expected ${expected}, got ${JSON.stringify(value)?.slice(0, 80)}`,
    { index },
  );
}

export function covers({ from, to }: Region, offset: number): boolean {
  return from <= offset && offset < to;
}

/** The region's contents at the position of a string of this length. */
export function textAt({ from, data }: Region, offset: number, length: number): string {
  const at = offset - from;
  return typeof data === "string"
    ? data.slice(at, at + length).padEnd(length, padding)
    : String(data[at] ?? padding);
}
