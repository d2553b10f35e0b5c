import type { Random } from "../random.ts";
import type { Reference } from "../reference.ts";
import { type Call, callsOf, interleave } from "./calls.ts";
import { type Ending, unreliably } from "./outcomes.ts";

type Part = { readonly from?: number; readonly to?: number; readonly data: string | string[] };
type Write = { readonly offset: number; readonly value: string };
type Read = Call & { readonly parts: readonly Part[] };

const texts = ["a", "ab", "ba", "abc", "cc", "b.c"];
const absent: Ending = { type: "fail", error: "ErrNoKey" };

export const reference: Reference = {
  generate(random) {
    const mutation = random.pick([
      "append",
      "append",
      "append",
      "append",
      "write",
      "write",
      "write",
      "delete",
    ]);
    const isList = mutation === "append" && random.chance(0.3);
    const names = mutation === "delete" || random.chance(0.1) ? ["create", "stat"] : [];
    const states: string[][] = [[]];
    let isThere = false;
    const perform = (f: string, { offset, value }: Write): Ending => {
      if (random.chance(0.01)) return random.pick<Ending>([absent, { type: "ok", value: [7] }]);
      if (f.startsWith("read")) return { type: "ok", value: partsFrom(random, states, isList) };
      if (f === "stat") return { type: "ok", value: isThere !== random.chance(0.1) };
      if (f === "create" && isThere) return { type: "fail", error: "exists" };
      if (f === "delete" && !isThere) return absent;
      isThere = f !== "delete";
      if (f === "create" || f === "delete") return { type: "ok" };
      const cells = [...(states.at(-1) ?? [])];
      const record = isList ? [value] : [...value];
      if (f === "append" && random.chance(0.2)) cells.push(...random.pick([record, ["."]]));
      const at = f === "write" ? offset : Math.max(0, cells.length - Number(random.chance(0.05)));
      while (cells.length < at) cells.push(".");
      states.push(cells.toSpliced(at, record.length, ...record));
      return { type: "ok", value: { offset: at } };
    };
    const count = 4 + random.below(5);
    const ops = interleave(random, { count, clients: 1 + random.below(3) }, (number) => {
      const mutates = number < 5 && random.chance(number < 2 ? 0.85 : 0.4);
      const f = random.pick([...names, ...(mutates ? [mutation] : ["read", "read-tail"])]);
      const write = { offset: random.below(3), value: random.pick(texts) };
      const value = { write, append: write.value }[f];
      return { f, key: "k", value, complete: unreliably(random, () => perform(f, write)) };
    });
    return { ops, options: {} };
  },

  holds({ ops }) {
    const calls = callsOf(ops);
    const reads = calls
      .filter(
        ({ f, type, error }) => error === "ErrNoKey" || (f.startsWith("read") && type === "ok"),
      )
      .map((call) => ({ ...call, parts: (call.output ?? [{ data: "" }]) as Part[] }));
    if (reads.some(({ parts }) => parts.some(({ data }) => data === undefined))) return false;
    const hasNames = calls.some(({ f }) => ["create", "delete", "stat"].includes(f));
    if (hasNames && !canOrderNames(calls, false)) return false;
    const possible = (name: string) => calls.filter(({ f, type }) => f === name && type !== "fail");
    const writes = possible("write");
    if (writes.length === 0) return isLog(possible("append"), reads);
    return [0, 1, 2, 3, 4, 5].every((at) => isPosition(at, writes, reads));
  },
};

/** One or two replicas, each of which may be stale, damaged, cut to a range or split in two. */
function partsFrom(random: Random, states: readonly string[][], isList: boolean): Part[] {
  return Array.from({ length: 1 + random.below(2) }, (): Part[] => {
    const cells = [...random.pick(states.slice(random.chance(0.2) ? -2 : -1))];
    if (random.chance(0.08)) cells[random.below(cells.length + 1)] = random.pick([..."abc."]);
    const dataOf = (from: number, to?: number) =>
      isList ? cells.slice(from, to) : cells.slice(from, to).join("");
    if (random.chance(0.6)) return [{ data: dataOf(0) }];
    const from = random.below(4);
    const to = from + 1 + random.below(4);
    const rest = random.chance(0.15) ? [{ from: to, data: dataOf(to) }] : [];
    return [{ from, to, data: dataOf(from, to) }, ...rest];
  }).flat();
}

/** Undefined outside the part's range. */
function cellAt({ from = 0, to = Infinity, data }: Part, at: number): string | undefined {
  return at < from || at >= to ? undefined : (data[at - from] ?? ".");
}

function isLog(appends: readonly Call[], reads: readonly Read[]): boolean {
  const isText = reads.some(({ parts }) =>
    parts.some(({ data }) => typeof data === "string" && data !== ""),
  );
  const records = appends.map((call) => ({
    ...call,
    cells: isText ? [...String(call.input)] : [String(call.input)],
    offset: (call.output as Write | undefined)?.offset ?? NaN,
  }));
  const placed = records.filter(({ type }) => type === "ok");
  const owners = new Map<number, string>();
  for (const { offset, cells, input } of placed) {
    if (Number.isNaN(offset)) return false;
    for (const i of cells.keys()) {
      const owner = `${input} ${offset}`;
      if ((owners.get(offset + i) ?? owner) !== owner) return false;
      owners.set(offset + i, owner);
    }
  }
  // Builds every file from padding and records, and looks for one of which the part is an excerpt.
  const isExcerpt = ({ start, end, parts }: Read, part: Part): boolean => {
    const isShown = (at: number) => cellAt(part, at) !== undefined;
    const due = placed.filter(
      (one) => one.end < start && one.cells.some((_, i) => isShown(one.offset + i)),
    );
    const pieces = [["."], ...records.filter((one) => one.start < end).map(({ cells }) => cells)];
    const isSeam = (at: number) =>
      parts.some(
        ({ from, to }) => (at === part.to && at === from) || (at === part.from && at === to),
      );
    const fits = (cells: readonly string[], at: number): boolean =>
      cells.every(
        (cell, i) => (cellAt(part, at + i) ?? cell) === cell && (i === 0 || !isSeam(at + i)),
      ) &&
      due.every((one) =>
        one.offset === at
          ? one.cells.join() === cells.join()
          : one.offset < at || one.offset >= at + cells.length,
      );
    const lengths = new Set([0]);
    for (const at of lengths) {
      if (at >= (part.from ?? 0) + part.data.length && due.every(({ offset }) => offset < at))
        return true;
      for (const cells of pieces) if (fits(cells, at)) lengths.add(at + cells.length);
    }
    return false;
  };
  return reads.every((read) => read.parts.every((part) => isExcerpt(read, part)));
}

function isPosition(at: number, all: readonly Call[], reads: readonly Read[]): boolean {
  const cellOf = ({ input }: Call) => (input as Write).value[at - (input as Write).offset];
  const writes = all.filter((one) => cellOf(one) !== undefined);
  const agreed = new Map<number, string>();
  return reads.every((read) => {
    const begun = writes.filter(({ start }) => start < read.end);
    // What the read can see in every order that respects real time. A write with an unknown outcome may do nothing.
    const results = (left: readonly Call[], cell: string | undefined): (string | undefined)[] =>
      left.flatMap((next, i) => {
        if (left.some(({ end }) => end < next.start)) return [];
        if (next === read) return [cell];
        const cells = next.type === "ok" ? [cellOf(next)] : [cellOf(next), cell];
        return cells.flatMap((one) => results(left.toSpliced(i, 1), one));
      });
    const possible = new Set(results([...begun, read], "."));
    const isQuiet = begun.every(({ type, end }) => type === "ok" && end < read.start);
    return read.parts
      .flatMap((part) => cellAt(part, at) ?? [])
      .every((cell) => {
        if (isQuiet && !agreed.has(begun.length)) agreed.set(begun.length, cell);
        return possible.has(cell) && (!isQuiet || agreed.get(begun.length) === cell);
      });
  });
}

function canOrderNames(left: readonly Call[], isThere: boolean): boolean {
  if (left.length === 0) return true;
  return left.some((next) => {
    if (left.some(({ end }) => end < next.start)) return false;
    const { f, type, error, output } = next;
    const then = (state: boolean) =>
      canOrderNames(
        left.filter((one) => one !== next),
        state,
      );
    if (type === "fail") return error !== (isThere ? "ErrNoKey" : "exists") && then(isThere);
    if (f.startsWith("read")) return then(isThere);
    if (f === "stat") return (type === "info" || output === isThere) && then(isThere);
    if (type === "info" && then(isThere)) return true;
    return f !== (isThere ? "create" : "delete") && then(f !== "delete");
  });
}
