import type { Op } from "../../history/history.ts";
import type { Random } from "../random.ts";
import { type Call, callsOf, interleave, type Planned, subsets } from "./calls.ts";

/** What the references of sets and counters share. */

export type Add = Pick<Call, "f" | "input">;

/** Whether a read that includes exactly these adds may return this result. */
type Shows = (adds: readonly Add[], result: unknown) => boolean;

export type Collection = { readonly adds: readonly Call[]; readonly reads: readonly Call[] };

/** By key: the adds that did not fail, and the reads with a result. */
export function collectionsOf(ops: readonly Op[]): Collection[] {
  const calls = callsOf(ops);
  return [...new Set(calls.map(({ key }) => key))].map((key) => {
    const own = calls.filter((call) => call.key === key);
    return {
      adds: own.filter(({ f, type }) => f !== "read" && type !== "fail"),
      reads: own.filter(
        ({ f, type, error }) => f === "read" && (type === "ok" || error === "ErrNoKey"),
      ),
    };
  });
}

/** Whether every read includes some of the adds, and each fresh read includes all that it must. */
export function explainsReads(
  { adds, reads }: Collection,
  { shows, fresh, settledMs = 0 }: { shows: Shows; fresh: readonly Call[]; settledMs?: unknown },
): boolean {
  const explains = (offered: readonly Call[], read: Call): boolean =>
    subsets(offered.filter(({ start }) => start < read.end)).some((included) => {
      if (!shows(included, read.output)) return false;
      if (!fresh.includes(read)) return true;
      const acknowledged = adds.filter(({ type, end }) => type === "ok" && end < read.start);
      const earlier = reads.filter(({ endMs }) => endMs + Number(settledMs) <= read.startMs);
      return (
        acknowledged.every((add) => included.includes(add)) &&
        earlier.every((other) => explains(included, other))
      );
    });
  return reads.every((read) => explains(adds, read));
}

/** Whether a read starts `settledMs` after the last write. A write that just failed counts as the last event before its call. */
export function isSettled(ops: readonly Op[], read: Call, settledMs: unknown): boolean {
  if (typeof settledMs !== "number") return true;
  const calls = callsOf(ops);
  const isVoid = ({ type, error }: Call): boolean => type === "fail" && error !== "ErrNoKey";
  const eventsOf = (call: Call): number[] =>
    isVoid(call) || call.end === Infinity ? [call.start] : [call.start, call.end];
  const last = Math.max(...calls.filter(({ f }) => f !== "read").flatMap(eventsOf));
  const before = calls
    .filter((call) => !isVoid(call))
    .flatMap(eventsOf)
    .filter((at) => at <= last);
  return (
    read.start > last &&
    before.every((at) => (ops[at]?.time ?? 0) / 1e6 + settledMs <= read.startMs)
  );
}

export function elementsOf(adds: readonly Add[]): unknown[] {
  const inputs = (name: string) => adds.filter(({ f }) => f === name).map(({ input }) => input);
  return [...new Set(inputs("add")), ...inputs("append")];
}

export const showsElements: Shows = (adds, result) => {
  const text = (list: unknown[]) =>
    list
      .map((one) => JSON.stringify(one))
      .sort()
      .join();
  const list = result ?? [];
  return Array.isArray(list) && text(list) === text(elementsOf(adds));
};

/** An ending other than `ok`. */
export function mishap(random: Random): ReturnType<Planned["complete"]> {
  return random.pick([
    { type: "info", error: "timeout" },
    { type: "info", error: "timeout" },
    { type: "info", error: "timeout" },
    { type: "info", error: "ErrMaybe" },
    { type: "fail", error: "refused" },
    { type: "fail", error: "ErrNoKey" },
  ] as const);
}

/** A history in which most reads return the acknowledged adds and some others. */
export function collectionHistory(
  random: Random,
  newAdd: () => Add,
  resultOf: (adds: readonly Add[]) => unknown,
): Op[] {
  const count = 4 + random.below(7);
  const keys = random.chance(0.15) ? ["a", "b"] : ["a"];
  const unknown = random.pick([0.1, 0.4, 0.7]);
  const adds: (Add & { key: string; visible: number })[] = [];
  return interleave(random, { count, clients: 1 + random.below(3) }, (number) => {
    const key = random.pick(keys);
    if (number === 0 || random.chance(number < count * 0.6 ? 0.7 : 0.05)) {
      const add = { key, visible: 0.6, ...newAdd() };
      adds.push(add);
      const complete: Planned["complete"] = () => {
        const ending = random.chance(unknown) ? mishap(random) : { type: "ok" as const };
        add.visible = { ok: 0.94, fail: 0.05, info: 0.6, invoke: 0 }[ending.type];
        return ending;
      };
      return { f: add.f, key, value: add.input, complete };
    }
    const complete: Planned["complete"] = () => {
      if (random.chance(0.06)) return mishap(random);
      if (random.chance(0.015)) return { type: "ok", value: random.pick(["x", 0.5, null, {}]) };
      const seen = adds.filter((add) => add.key === key && random.chance(add.visible));
      return { type: "ok", value: resultOf(random.chance(0.04) ? [...seen, newAdd()] : seen) };
    };
    return { f: "read", key, complete };
  });
}

export function setHistory(random: Random): Op[] {
  const functions = random.pick([["add"], ["append"], ["add", "append"]]);
  const values = [1, 12, "1", [1, 2], null, 'é",]\\', { a: [], b: "}" }].slice(
    0,
    1 + random.below(7),
  );
  return collectionHistory(
    random,
    () => ({ f: random.pick(functions), input: random.pick(values) }),
    elementsOf,
  );
}
