import { plural } from "../../base/plural.ts";
import type { AnomalyName, CycleName } from "../anomalies.ts";
import { classOf } from "../graph/find-cycles.ts";
import { dependencies } from "../graph/graph.ts";
import type { Transactions } from "../history/transactions.ts";
import type { Rules } from "../search/rules.ts";
import { explainMeeting, explainTime } from "./explain-step.ts";
import type { Dependency, IsolationCase } from "./isolation-anomaly.ts";
import { cyclesOf, type Edge, type Order, type Refutation } from "./refute.ts";

// Puts into words the proof that some transactions have no valid order at an isolation level (a refutation). It consists of
// orders of writes that are forced because the opposite closes a cycle, and then a cycle or two cases that both fail.

type Argument = Omit<IsolationCase, "assumed">;

/** Most severe first. */
const classes: readonly CycleName[] = ["G0", "G1c", "G-single", "G-nonadjacent", "G2-item"];
const suffixes = { nothing: "", session: "-process", "real-time": "-realtime" } as const;

/** Every order of the writes has a cycle that is at least as severe as the mildest one in the argument. */
export function nameRefutation(refutation: Refutation | null, rules: Rules): AnomalyName {
  const mildest = rules.hasSnapshots ? "G-nonadjacent" : "G2-item";
  const found =
    refutation === null
      ? [mildest]
      : cyclesOf(refutation).map((cycle) => classOf(cycle.map(({ kind }) => dependencies[kind])));
  return `${classes.findLast((name) => found.includes(name)) ?? mildest}${suffixes[rules.follows]}`;
}

/** `count` is the number of transactions that have no valid order. */
export function explainRefutation(
  transactions: Transactions,
  refutation: Refutation | null,
  count: number,
): Partial<Argument> & { readonly reason: string } {
  if (refutation === null) {
    return {
      reason: `no order of these ${plural(count, "transaction")} explains their reads, and no short proof was found`,
    };
  }
  const argument = argumentOf(transactions, refutation);
  const { forced, cycle, cases } = argument;
  return {
    reason: textOf(argument),
    cycle,
    ...(forced.length > 0 && { forced }),
    ...(cases.length > 0 && { cases }),
  };
}

function argumentOf(transactions: Transactions, { forced, cycle, cases }: Refutation): Argument {
  const explain = ({ kind, accesses, premise, ...ends }: Edge): Dependency =>
    kind === "process" || kind === "realtime" || accesses === undefined
      ? explainTime(transactions, ends, kind === "process" ? kind : "realtime")
      : explainMeeting(transactions, ends, kind, { ...accesses, isShown: premise === undefined });
  const claimOf = ({ edges: [first] }: Order): Dependency => explain(first as Edge);
  return {
    forced: forced.map((order) => ({
      order: claimOf(order),
      otherwise: (order.otherwise ?? []).map(explain),
    })),
    cycle: cycle.map(explain),
    cases: cases.map((one) => ({
      assumed: claimOf(one.assumed),
      ...argumentOf(transactions, one),
    })),
  };
}

function textOf({ forced, cycle, cases }: Argument): string {
  const list = (edges: readonly Dependency[]): string =>
    edges.map(({ reason }) => reason).join("; ");
  return [
    ...forced.map(
      ({ order, otherwise }) =>
        `${order.reason} (the opposite order would close a cycle: ${list(otherwise)})`,
    ),
    ...(cycle.length === 0
      ? []
      : [`${forced.length > 0 ? "This closes a cycle: " : ""}${list(cycle)}`]),
    ...cases.map((one) => `If ${one.assumed.reason}: [${textOf(one)}]`),
  ].join(". ");
}
