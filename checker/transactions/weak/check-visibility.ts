import type { AnomalyName } from "../anomalies.ts";
import { nameOf, readAt, shorten } from "../explanation/describe-transaction.ts";
import { explainMeeting, explainStep } from "../explanation/explain-step.ts";
import type { Dependency } from "../explanation/isolation-anomaly.ts";
import { components } from "../graph/components.ts";
import { dependencies, type Graph, GraphBuilder } from "../graph/graph.ts";
import { ShortestWays, type Step, shortestCycleIn } from "../graph/shortest-way.ts";
import type { Roles } from "../history/roles.ts";
import type { Transactions } from "../history/transactions.ts";
import type { Level } from "../levels.ts";
import type { SearchLimits } from "../search/find-order.ts";
import { emitCausalPast, sessionPredecessors } from "./causal-past.ts";
import {
  emitReadFrom,
  type OnHidden,
  type OutsideRead,
  type ReadsAndWrites,
} from "./outside-reads.ts";

/** The levels that say which writes a read must see, with their anomalies. Each comes before those that it implies. */
export const visibilityAnomalies: ReadonlyMap<Level, AnomalyName> = new Map([
  ["causal", "causality-violation"],
  ["read-atomic", "fractured-read"],
  ["monotonic-atomic-view", "non-monotonic-view"],
]);

export type VisibilityViolation = {
  readonly rows: readonly number[];
  readonly cycle: readonly Dependency[];
};

export type VisibilityInput = {
  readonly transactions: Transactions;
  readonly roles: Roles;
  readonly accesses: ReadsAndWrites;
  /** Its `ww` edges are the known order of writes. */
  readonly graph: Graph;
};

type Hidden = { readonly reader: number; readonly read: OutsideRead; readonly visible: number };

const { ww, wr, process } = dependencies;
/** The kind of the edge from a visible writer to the writer that was read instead. */
const overwritten = 32;

/**
 * If a read returns one write although another write of its key is visible, the other must be older (Biswas & Enea 2019). The
 * level holds exactly if these orders have no cycle. The history must be read committed, and for `causal` also within sessions.
 */
export function checkVisibility(
  input: VisibilityInput,
  level: Level,
  limits: SearchLimits,
): VisibilityViolation | "valid" | "unknown" {
  const { transactions, accesses, graph } = input;
  const hidden: Hidden[] = [];
  const emit: OnHidden = (reader, read, visible) => hidden.push({ reader, read, visible });
  if (level !== "causal") emitReadFrom(accesses, level === "read-atomic" ? "all" : "earlier", emit);
  else if (!emitCausalPast(transactions, accesses, limits, emit)) return "unknown";

  const builder = new GraphBuilder(transactions.count);
  for (const [row, reads] of accesses.reads.entries())
    for (const { writer } of reads) if (writer !== -1) builder.add(writer, row, wr);
  if (level === "causal") {
    for (const [row, before] of sessionPredecessors(transactions).entries())
      if (before !== -1) builder.add(before, row, process);
  }
  const seeing = builder.finish();
  const missed = hidden.find(({ read }) => read.writer === -1);
  if (missed !== undefined) return explainMissed(input, seeing, missed);

  for (let row = 0; row < transactions.count; row++) {
    for (let edge = graph.offsets[row] as number; edge < (graph.offsets[row + 1] as number); edge++)
      if (graph.kinds[edge] === ww) builder.add(row, graph.targets[edge] as number, ww);
  }
  for (const { visible, read } of hidden) builder.add(visible, read.writer, overwritten);
  const orders = builder.finish();
  const every = ww | wr | process | overwritten;
  const [component] = components(orders, every);
  if (component === undefined) return "valid";
  return explainCycle(input, seeing, shortestCycleIn(orders, component, every), hidden);
}

function pathOf(seeing: Graph, { visible, reader }: Hidden): readonly Step[] {
  return new ShortestWays(seeing).find(visible, reader, seeing.count) ?? [];
}

/** A read returned the initial state although a write of its key was visible. */
function explainMissed(
  { transactions, roles, accesses }: VisibilityInput,
  seeing: Graph,
  missed: Hidden,
): VisibilityViolation {
  const { reader, read, visible } = missed;
  const path = pathOf(seeing, missed);
  const meeting = {
    from: read.access,
    to: accesses.writes[visible]?.get(read.key) as number,
    isShown: false,
  };
  const back = explainMeeting(transactions, { from: reader, to: visible }, "rw", meeting);
  return {
    rows: [reader, ...path.map(({ from }) => from)],
    cycle: [...path.map((step) => explainStep(transactions, roles, step)), back],
  };
}

function explainCycle(
  { transactions, roles, accesses }: VisibilityInput,
  seeing: Graph,
  steps: readonly Step[],
  hidden: readonly Hidden[],
): VisibilityViolation {
  const rows = steps.map(({ from }) => from);
  const cycle = steps.map((step) => {
    if (step.kind !== overwritten) return explainStep(transactions, roles, step);
    const cause = hidden.find(
      ({ visible, read }) => visible === step.from && read.writer === step.to,
    ) as Hidden;
    const { reader, read } = cause;
    const path = pathOf(seeing, cause);
    rows.unshift(reader, ...path.map(({ from }) => from));
    const writeOf = (row: number): number => accesses.writes[row]?.get(read.key) as number;
    const meeting = { from: writeOf(step.from), to: writeOf(step.to), isShown: false };
    const order = explainMeeting(transactions, step, "ww", meeting);
    const how = path.map((one) => explainStep(transactions, roles, one).reason).join("; ");
    const saw = `${nameOf(transactions, reader)} saw ${nameOf(transactions, step.from)} (${how})`;
    const reason = `${order.reason}, because ${saw} but read ${shorten(readAt(transactions, read.access))}`;
    return { ...order, shownBy: transactions.index[reader] as number, reason };
  });
  return { rows, cycle };
}
