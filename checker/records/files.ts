import { refuseOp } from "../base/errors.ts";
import { fieldsOf } from "../base/json.ts";
import { isCount } from "../base/numbers.ts";
import { hasAnswer } from "../checkers/evidence/reads.ts";
import {
  never,
  type Operations,
  operationAt,
  outcomes,
  passingValueAt,
  valueAt,
} from "../history/operations.ts";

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

/** `call` and `end` are positions in the order of all events. */
export type Read = {
  readonly row: number;
  readonly call: number;
  readonly end: number;
  readonly regions: readonly Region[];
  /** `regions` without those that repeat the range and the text of another replica. */
  readonly distinct: readonly Region[];
};

/** An append or a write. */
export type Mutation = {
  /** The index of its invocation. */
  readonly index: number;
  readonly process: number;
  readonly call: number;
  /** It cannot take effect after this position. */
  readonly end: number;
  /** The position of its acknowledgement; `never` without one. */
  readonly done: number;
  readonly text: string;
  /** -1 for an append without an acknowledgement. */
  readonly offset: number;
};

export type FileHistory = {
  /** The mutations that did not fail, in call order. */
  readonly appends: Mutation[];
  readonly writes: Mutation[];
  /** The acknowledged appends, by offset. */
  readonly placed: Mutation[];
  /** In the order of their returns. */
  readonly reads: Read[];
  /** The operations whose result has the wrong form. */
  readonly malformed: { readonly row: number; readonly expected: string }[];
  /** Whether some read returned text, so that offsets count characters. */
  isText: boolean;
};

/** Marks a position where nothing was written. */
export const padding = ".";

const anOffset = 'an offset, such as {"offset":0}';
const someRegions = 'a list such as [{"replica":"n1","from":0,"data":"..."}]';

/** Collects the operations of one key. Throws a `HistoryError` for an argument or a mix of functions that is not supported. */
export function fileOf(operations: Operations, rows: Int32Array): FileHistory {
  const { functions, f, outcome, call, return: end } = operations;
  const file: FileHistory = {
    appends: [],
    writes: [],
    placed: [],
    reads: [],
    malformed: [],
    isText: false,
  };
  let isDeleted = false;
  for (const row of rows) {
    const name = functions[f[row] as number] as string;
    // Any function that is rejected for a missing file has seen that the file holds nothing.
    if (name.startsWith("read") || outcome[row] === outcomes.refused) {
      if (!hasAnswer(operations, row)) continue;
      const regions = regionsAt(operations, row);
      if (regions === null) {
        file.malformed.push({ row, expected: someRegions });
        continue;
      }
      const distinct = regions.filter((one) => one === regions.find((other) => isSame(one, other)));
      file.reads.push({
        row,
        call: call[row] as number,
        end: end[row] as number,
        regions,
        distinct,
      });
      file.isText ||= regions.some(({ data }) => typeof data === "string");
    } else if (name === "write") file.writes.push(mutationAt(operations, row, true));
    else if (name === "append") {
      const append = mutationAt(operations, row, false);
      file.appends.push(append);
      if (append.offset >= 0) file.placed.push(append);
      else if (append.done !== never) file.malformed.push({ row, expected: anOffset });
    } else isDeleted ||= name === "delete";
    if (file.writes.length > 0 && file.appends.length > 0)
      refuse(operations, row, "either writes or appends on one file, not both");
    if (isDeleted && file.writes.length + file.appends.length > 0)
      refuse(operations, row, "that a file with data is never deleted");
  }
  file.placed.sort((a, b) => a.offset - b.offset);
  file.reads.sort((a, b) => a.end - b.end);
  return file;
}

function mutationAt(operations: Operations, row: number, isWrite: boolean): Mutation {
  const { values, input, output, outcome } = operations;
  const given = passingValueAt(values, input, row);
  const text = isWrite ? fieldsOf(given)["value"] : given;
  if (typeof text !== "string" || text === "")
    refuse(operations, row, "a non-empty string to write");
  const { offset } = fieldsOf(isWrite ? given : valueAt(values, output, row));
  if (isWrite && !isCount(offset)) refuse(operations, row, anOffset);
  const end = operations.return[row] as number;
  return {
    index: operations.index[row] as number,
    process: operations.process[row] as number,
    call: operations.call[row] as number,
    end,
    done: outcome[row] === outcomes.ok ? end : never,
    text,
    offset: isCount(offset) ? offset : -1,
  };
}

/** Null for a result of another form. A missing file is one empty region. */
function regionsAt({ values, output, nodes, node }: Operations, row: number): Region[] | null {
  const parts = passingValueAt(values, output, row) ?? [{ data: [] }];
  if (!Array.isArray(parts)) return null;
  const regions: Region[] = [];
  for (const part of parts) {
    const { replica, from = 0, to = Infinity, data } = fieldsOf(part);
    const isData = typeof data === "string" || Array.isArray(data);
    if (!isData || !isCount(from) || typeof to !== "number") return null;
    regions.push({
      replica: String(replica ?? nodes[node[row] as number] ?? "the store"),
      from,
      to: Math.max(to, from + data.length),
      // An empty string does not show that offsets count characters.
      data: data === "" ? [] : data,
    });
  }
  return regions;
}

function isSame(one: Region, other: Region): boolean {
  return one.from === other.from && one.to === other.to && one.data === other.data;
}

function refuse(operations: Operations, row: number, expected: string): never {
  const { index, f, input } = operationAt(operations, row);
  const got = JSON.stringify(input)?.slice(0, 80) ?? f;
  refuseOp(index, `expected ${expected}, got ${got}`);
}

export function covers({ from, to }: Region, offset: number): boolean {
  return from <= offset && offset < to;
}

/** The region's contents at the position of a string of this length. */
export function textAt({ from, data }: Region, offset: number, length: number): string {
  const at = offset - from;
  if (typeof data === "string" && length > 1)
    return data.slice(at, at + length).padEnd(length, padding);
  const element = data[at] ?? padding;
  return typeof element === "string" ? element : JSON.stringify(element);
}
