import type { Context, Rules, Step } from "./rules.ts";

type Event = { readonly key: string; readonly value: unknown; readonly revision: number };
/** A write, or a compaction. The revision of an entry is its place in the log, from 1. */
type Change = { readonly events?: readonly Event[]; readonly before?: number };
type Log = readonly Change[];
type Steps = readonly (readonly [f: string, key: string, value?: unknown])[];

const gone = { type: "fail", error: "history-gone" } as const;
const compacted = (log: Log): number =>
  log.reduce((most, one) => Math.max(most, one.before ?? 0), 0);

function stored(log: Log, key: string): unknown {
  const has = (event: Event) => event.key === key;
  return log.findLast(({ events }) => events?.some(has))?.events?.find(has)?.value ?? null;
}

function write(log: Log, steps: Steps, { defect }: Context, isSingle = false): Step {
  const changed = steps.map(([f, key]) => f === "put" || stored(log, key) !== null);
  const revision = log.length + Number(changed.includes(true));
  const all = steps
    .filter((_, at) => changed[at])
    .map(([, key, value = null]) => ({ key, value, revision }));
  const events = defect === "tears" ? all.slice(0, 1) : all;
  const value = { changed: isSingle ? changed[0] : changed, revision };
  return { type: "ok", value, ...(events.length > 0 && { change: { events } }) };
}

function poll(log: Log, _: never, { client, defect, show, switches }: Context): Step {
  const after = client.consumer as number;
  const first = compacted(log);
  if (after + 1 < first && defect !== "hides-compaction") return gone;
  if (defect === "stalls") return { type: "ok", value: [] };
  const all = log.slice(Math.max(after, first - 1)).flatMap(({ events = [] }) => events);
  const inTurn = switches["compacts"] === "to-first" ? all.toReversed() : all;
  const kept = new Map(inTurn.map((event) => [event.key, event]));
  const events = all
    .filter((one) => switches["compacts"] === undefined || kept.get(one.key) === one)
    .filter(
      (one) => !(defect === "compacts-deletion" && one.value === null && one.revision === first),
    );
  const drift = events.length > 1 ? ({ skips: 1, rewinds: -1 }[defect ?? ""] ?? 0) : 0;
  client.consumer = Math.max(after, log.length + drift);
  return {
    type: "ok",
    value: events.map((one) => ({ ...one, value: one.value && show(one.value) })),
  };
}

export const changeFeed: Rules<Change> = {
  put: (log, value, context) => write(log, [["put", context.key, value]], context, true),
  delete: (log, _, context) => write(log, [["delete", context.key]], context, true),
  txn: write,
  get: (log, _, { key, show }) => {
    const value = stored(log, key);
    return { type: "ok", value: { value: value && show(value), revision: log.length } };
  },
  watch: (log, { after }: { after: number | null }, { client }) => {
    client.consumer = after ?? log.length;
    return { type: "ok" };
  },
  poll,
  compact: (log, { before }: { before: number }) =>
    before <= compacted(log) ? gone : { type: "ok", change: { before } },
};
