import { type Operations, outcomes } from "../../../history/operations.ts";
import { components } from "../../../transactions/graph/components.ts";
import { dependencies, type Graph, GraphBuilder } from "../../../transactions/graph/graph.ts";
import {
  ShortestWays,
  type Step,
  shortestCycleIn,
} from "../../../transactions/graph/shortest-way.ts";
import { endings, type Transactions } from "../../../transactions/history/transactions.ts";
import type { SearchLimits } from "../../../transactions/search/find-order.ts";
import { emitCausalPast, sessionPredecessors } from "../../../transactions/weak/causal-past.ts";
import type { OutsideRead } from "../../../transactions/weak/outside-reads.ts";
import { type Item, initialState, type Observation } from "./observations.ts";

/** An operation that took effect, with the rows of the writes that it saw. */
export type Event = Observation & { readonly sources: readonly number[] };

/** By row. An operation without an effect has no event. */
export type Events = readonly (Event | undefined)[];

/** A chain of rows in which each happens before the next. */
type Chain = readonly number[];

export type CausalViolation = {
  /** Each leads from a write to a read that did not return it. */
  readonly missed: readonly Chain[];
  /** The operations that would have to precede each other in a circle. Empty if the read simply lacks the write. */
  readonly cycle: Chain;
};

const { ww, wr, process } = dependencies;

/**
 * Checks causal consistency once every read is attributed to its writes. The isolation checker computes the causal pasts, with
 * each operation as one transaction. A write in the past of a register's read must be older than the write that the read
 * returned, and these orders must have no cycle (Biswas & Enea 2019). A read of a collection must list its whole past.
 */
export function checkCausalOrder(
  operations: Operations,
  events: Events,
  limits: SearchLimits,
): CausalViolation | "valid" | "unknown" {
  const { count, key, keys, outcome } = operations;
  const ending = Uint8Array.from(events, (event, row) =>
    event !== undefined && (event.wrote === undefined || outcome[row] === outcomes.ok)
      ? endings.committed
      : endings.unknown,
  );
  // The causal past needs no other column.
  const sessions = { count, process: operations.process, ending } as Transactions;
  const reads = readsOf(operations, events);
  const [none, ...byKey] = [new Map(), ...[-1, ...keys.keys()].map((id) => new Map([[id, 0]]))];
  const writes = events.map((event, row) => (event?.wrote && byKey[(key[row] ?? 0) + 1]) ?? none);
  /** By row: the latest writes of its key in its past, except those in the past of the register value that it saw. */
  const visible = events.map((): number[] => []);
  const isComplete = emitCausalPast(sessions, { reads, writes }, limits, (row, _, write) => {
    visible[row]?.push(write);
  });

  const builder = new GraphBuilder(count);
  for (const [row, before] of sessionPredecessors(sessions).entries()) {
    if (before >= 0) builder.add(before, row, process);
    for (const { writer } of reads[row] ?? []) if (writer >= 0) builder.add(writer, row, wr);
  }
  const ways = new ShortestWays(builder.finish());
  const chain = (from: number, to: number): Chain => [from, ...endsOf(ways.find(from, to, count))];
  for (const [row, event] of events.entries()) {
    if (event?.isCollection) {
      const add = event.wrote === undefined ? findUnlisted(operations, events, visible, row) : null;
      if (add !== null) return { missed: [chain(add, row)], cycle: [] };
      continue;
    }
    const source = event?.sources[0] ?? initialState;
    for (const write of visible[row] ?? []) {
      if (source === initialState) return { missed: [chain(write, row)], cycle: [] };
      builder.add(write, source, ww);
    }
  }
  const steps = findCycle(builder.finish());
  if (steps === null) return isComplete ? "valid" : "unknown";
  const readerOf = ({ from, to }: Step): number =>
    events.findIndex((event, row) => event?.sources[0] === to && visible[row]?.includes(from));
  const overwrites = steps.filter(({ kind }) => kind === ww);
  return {
    missed: overwrites.map((step) => chain(step.from, readerOf(step))),
    cycle: endsOf(steps),
  };
}

function readsOf(operations: Operations, events: Events): OutsideRead[][] {
  const { process: clients, outcome, keys } = operations;
  /** By reader and writer: the last add that was seen. If it was acknowledged, it implies the writer's earlier adds. */
  const seen = new Map<number | undefined, Map<number | undefined, number>>();
  return events.map((event, row) => {
    const key = operations.key[row] ?? -1;
    if (!event?.isCollection)
      return event?.sources.map((writer) => ({ access: row, key, writer })) ?? [];
    const latest = seen.getOrInsertComputed(clients[row], () => new Map());
    // A read of the initial state reveals the past. Adds do not overwrite each other, so they are read from an unused key.
    const reads = [{ access: row, key, writer: initialState }];
    for (const add of event.sources.toReversed()) {
      const client = outcome[add] === outcomes.ok ? clients[add] : ~add;
      if (add <= (latest.get(client) ?? -1)) continue;
      latest.set(client, add);
      reads.push({ access: row, key: keys.length, writer: add });
    }
    return reads;
  });
}

/** An add in the past of a read that the read does not list. Each `append` needs its own copy of the element. */
function findUnlisted(
  { functions, f }: Operations,
  events: Events,
  visible: readonly Chain[],
  read: number,
): number | null {
  const copies = new Map<Item | undefined, number>();
  for (const item of events[read]?.saw ?? []) copies.set(item, (copies.get(item) ?? 0) + 1);
  const past = new Set(visible[read]);
  for (const add of past) {
    const item = events[add]?.wrote;
    const left = copies.get(item) ?? 0;
    if (left === 0) return add;
    if (functions[f[add] ?? 0] === "append") copies.set(item, left - 1);
    for (const earlier of visible[add] ?? []) past.add(earlier);
  }
  return null;
}

function findCycle(graph: Graph): Step[] | null {
  const component = components(graph, ww | wr | process).at(-1);
  return component === undefined ? null : shortestCycleIn(graph, component, ww | wr | process);
}

/** The rows that the steps lead to. Consecutive steps of one client count as one, to keep the evidence short. */
function endsOf(steps: readonly Step[] | null): Chain {
  const ends = steps?.filter(({ kind }, i) => kind !== process || steps[i + 1]?.kind !== process);
  return ends?.map(({ to }) => to) ?? [];
}
