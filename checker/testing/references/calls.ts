import type { Op } from "../../history/history.ts";
import type { Random } from "../random.ts";

/** An operation as the references see it. `start` and `end` are positions in the history. */
export type Call = {
  readonly process: number;
  readonly f: string;
  readonly key: string | undefined;
  readonly input: unknown;
  readonly type: "ok" | "fail" | "info";
  readonly output: unknown;
  readonly error: string | undefined;
  readonly node: string | undefined;
  readonly start: number;
  /** Infinity if the outcome is unknown, except after `ErrMaybe`, which took effect by then or never. */
  readonly end: number;
  readonly startMs: number;
  readonly endMs: number;
};

export function callsOf(ops: readonly Op[]): Call[] {
  return ops.flatMap(({ type, process, f, key, value: input, index: start, time }) => {
    if (type !== "invoke" || process === "nemesis") return [];
    const last = ops.find((op) => op.process === process && op.index > start);
    const hasEnded = last !== undefined && (last.type !== "info" || last.error === "ErrMaybe");
    return {
      process,
      f,
      key,
      input,
      start,
      startMs: time / 1e6,
      output: last?.value,
      error: last?.error,
      node: last?.node,
      type: (last?.type ?? "info") as Call["type"],
      end: hasEnded ? last.index : Infinity,
      endMs: hasEnded ? last.time / 1e6 : Infinity,
    };
  });
}

/** An invocation, and the function that chooses its completion when that is due. */
export type Planned = Pick<Op, "f" | "key" | "value"> & {
  readonly complete: () => Pick<Op, "type" | "value" | "error" | "node">;
};

/** A history of `count` operations that overlap at random, with lines 1 ms apart. `plan` gets the operation's number. */
export function interleave(
  random: Random,
  { count, clients }: { readonly count: number; readonly clients: number },
  plan: (number: number, process: number) => Planned,
): Op[] {
  const ops: Op[] = [];
  const processes = Array.from({ length: clients }, (_, client) => client);
  const pending = new Map<number, Planned>();
  for (let started = 0; started < count || pending.size > 0;) {
    const client = random.below(clients);
    const process = processes[client] ?? 0;
    const [index, time] = [ops.length, ops.length * 1e6];
    const planned = pending.get(client) ?? (started < count ? plan(started++, process) : null);
    if (planned === null) continue;
    const { complete, value, ...named } = planned;
    if (pending.delete(client)) {
      ops.push({ index, time, process, ...named, ...complete() });
      if (ops.at(-1)?.type === "info") processes[client] = process + clients;
    } else {
      pending.set(client, planned);
      ops.push({
        index,
        time,
        process,
        ...named,
        type: "invoke",
        ...(value !== undefined && { value }),
      });
    }
  }
  return ops;
}

export function subsets<T>(items: readonly T[]): T[][] {
  return items.reduce<T[][]>((all, item) => all.flatMap((some) => [some, [...some, item]]), [[]]);
}

export function permutations<T>(items: readonly T[]): T[][] {
  if (items.length === 0) return [[]];
  return items.flatMap((item, i) =>
    permutations(items.toSpliced(i, 1)).map((rest) => [item, ...rest]),
  );
}
