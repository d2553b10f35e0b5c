import type { Context, Rules } from "./rules.ts";

type Message = { readonly key: string; readonly value: unknown };
type Commit = { readonly group: string; readonly offsets: Readonly<Record<string, number>> };
type Change = Partial<Commit> & { readonly sent?: readonly Message[] };
type Log = readonly Change[];
/** The last offset that a consumer has passed in each of its partitions. */
type Positions = Map<string, number>;
type Opening = { readonly keys: string[]; readonly seek: string; readonly group: string };

const ok = (value?: unknown, change?: Change) => ({ type: "ok", value, change }) as const;

/** All partitions count their offsets together, so each has gaps. */
const endOf = (log: Log): number => log.reduce((sum, { sent = [] }) => sum + sent.length, 0);

function partitionOf(log: Log, key: string, compacts: unknown): [number, unknown][] {
  const all = log.flatMap(({ sent = [] }) => sent);
  const own = all.flatMap((one, offset): [number, unknown][] =>
    one.key === key ? [[offset, one.value]] : [],
  );
  if (compacts === undefined) return own;
  const inTurn = compacts === "to-last" ? own : own.toReversed();
  const kept = new Map(inTurn.map((pair) => [String(pair[1]).split("=")[0], pair]));
  return [...kept.values()].sort(([a], [b]) => a - b);
}

function committed(log: Log, group: string, key: string): number | undefined {
  return log.findLast((one) => one.group === group && key in (one.offsets ?? {}))?.offsets?.[key];
}

function poll(log: Log, { client, defect, show, switches }: Context): object {
  const positions = client.consumer as Positions;
  // Processing sends more messages, and a final read with too many polls would always meet a timeout.
  const batch = switches["processes"] ? 24 : 8;
  const drift = { skips: 4, rewinds: -1 }[defect ?? ""] ?? 0;
  const polled = [...positions].map(([key, after]) => {
    const found = partitionOf(log, key, switches["compacts"])
      .filter(([offset]) => offset > after)
      .slice(0, batch);
    for (const [offset] of found) positions.set(key, offset + drift);
    return [key, found.map(([offset, value]) => [offset, show(value)])];
  });
  return Object.fromEntries(polled);
}

export const partitionedLog: Rules<Change> = {
  send: (log, value, { key }) => ok(endOf(log), { sent: [{ key, value }] }),
  poll: (log, _, context) => ok(poll(log, context)),
  txn: (log, steps: [string, string, unknown][], context) => {
    const {
      client: { group, consumer },
      defect,
      switches,
      position,
    } = context;
    const positions = consumer as Positions;
    const isProcessing =
      switches["processes"] && group !== undefined && steps.some(([f]) => f === "poll");
    const resume = (): void => {
      for (const key of positions.keys())
        positions.set(key, committed(log, group as string, key) ?? -1);
    };
    if (isProcessing && defect !== "unfenced") resume();
    const sent: Message[] = [];
    const result = steps.map(([f, key, value]) => {
      if (f === "poll" && isProcessing && defect === "redelivers") resume();
      if (f === "poll") return [f, poll(log, context)];
      sent.push({ key, value });
      return [f, key, [endOf(log) + sent.length - 1, value]];
    });
    if (isProcessing) {
      const commit = { group, offsets: Object.fromEntries(positions) };
      if (defect === "commits-aborted" && position % 3 === 0)
        return { type: "fail", error: "aborted", value: result, change: commit };
      return ok(result, { ...commit, sent });
    }
    if (sent.length === 0) return ok(result);
    return ok(result, { sent: context.defect === "tears" ? sent.slice(0, 1) : sent });
  },
  assign: (log, { keys, seek }: Opening, { client }) => {
    client.group = undefined;
    client.consumer = new Map(keys.map((key) => [key, seek === "end" ? endOf(log) - 1 : -1]));
    return ok();
  },
  subscribe: (log, { keys, group }: Opening, { client }) => {
    client.group = group;
    client.consumer = new Map(keys.map((key) => [key, committed(log, group, key) ?? -1]));
    return ok();
  },
  crash: (_log, _, { client }) => {
    client.consumer = undefined;
    return ok();
  },
  commit: (_, { group, offsets }: Commit, { defect }) => {
    if (defect === "forgets-commits") return ok();
    const ahead = defect === "commits-ahead" ? 50 : 0;
    const stored = Object.entries(offsets).map(([key, offset]) => [key, offset + ahead]);
    return ok(undefined, { group, offsets: Object.fromEntries(stored) });
  },
  committed: (log, { group }: Commit, { key }) => ok(committed(log, group, key) ?? null),
  offsets: (log, _, { key, switches }) => {
    const offsets = partitionOf(log, key, switches["compacts"]).map(([offset]) => offset);
    return ok({ first: offsets[0] ?? null, last: offsets.at(-1) ?? null });
  },
};
