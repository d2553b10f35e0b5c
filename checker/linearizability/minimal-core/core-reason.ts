import type { CoreOrders, DeadEnd } from "../../contracts/anomaly.ts";
import type { Model } from "../../contracts/model.ts";
import type { Operation } from "../../history/operation.ts";
import { at, theOperations } from "../../reasons/wording.ts";
import type { Core } from "./minimal-core.ts";

// A core is a few operations that are not linearizable, whatever the others did. A dead end is where one of its orders fails.

type Traits = Pick<Core, "isMinimal" | "areOthersTimely">;

const listedMax = 2;
const deadEndsMax = 3;

/**
 * A one-sentence reason, for any model, why a core has no order. It says where each order fails, provided there are few such
 * places and each has one state. `orders` are the core's orders, or null if they are unknown.
 */
export function reasonByOrders(
  model: Model,
  core: readonly Operation[],
  orders: CoreOrders | null,
  traits: Traits,
): string {
  const isPlain = ({ kind, states, moreStates }: DeadEnd): boolean =>
    kind === "twice" || states.length + moreStates === 1;
  const ends = orders?.deadEnds ?? [];
  if (ends.length === 0 || ends.length > deadEndsMax || !ends.every(isPlain)) {
    return withoutOrder(model, core, traits);
  }
  const clauses = ends.map((end) => describe(model, core, end, traits));
  if (clauses.length === 1) return clauses[0] ?? "";
  return `every order fails at one of these: ${clauses.join("; or ")}`;
}

function withoutOrder(model: Model, core: readonly Operation[], traits: Traits): string {
  const when = traits.areOthersTimely
    ? "between its invocation and its return"
    : "after its invocation";
  const whateverElse = `even if every other operation takes effect at any time ${when}, or never`;
  const [only] = core;
  if (core.length === 1 && only !== undefined) {
    return `${described(model, only)} is not possible, ${whateverElse}`;
  }
  const list = core.map((one) => described(model, one));
  const which = core.length <= listedMax ? list.join(" and ") : theOperations(core);
  const smaller = traits.isMinimal ? " (removing any one of them allows an order)" : "";
  return `no order of ${which} respects real time${smaller}, ${whateverElse}`;
}

function describe(model: Model, core: readonly Operation[], end: DeadEnd, traits: Traits): string {
  const operations = end.order.flatMap((index) => core.filter((one) => one.index === index));
  if (end.kind === "twice") {
    const list = operations.map((operation) => operation.index).join(", ");
    return (
      `the operations at indexes ${list} could occur in this order only if another operation ` +
      "took effect twice"
    );
  }
  const next = operations.at(-1);
  const last = operations.at(-2);
  const which = traits.areOthersTimely ? "that could take effect then" : "called by then";
  const where = last === undefined ? "in the initial state" : `after ${described(model, last)}`;
  return (
    `${next === undefined ? "it" : described(model, next)} is not possible ${where}: the state is ${end.states[0]}, and ` +
    `no operation ${which} leads to a state that allows it`
  );
}

function described(model: Model, operation: Operation): string {
  return `${at(operation)} (${model.describeOperation(operation)})`;
}
