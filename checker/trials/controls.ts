import { groupBy } from "../base/group-by.ts";
import { type PlannedPair, placeholdersIn, type Trial } from "./lines.ts";
import { anyTime, differences, fieldOf, type Place, placesIn, type State } from "./states.ts";
import { aspectsOf, shape } from "./variation.ts";

export type Observed = Trial & { readonly state: State };

/** The slots that a control sends, such as `10` for the second call and then the first. */
export type Order = "" | "0" | "1" | "01" | "10";

/** What the controls of one pair show. */
export type Learned = {
  /** Each order that has at least two controls with the same outcomes. */
  readonly orders: ReadonlyMap<Order, readonly [Observed, ...Observed[]]>;
  /** The fields that differ among the controls of an order. Each has its aspects that do. */
  readonly varying: ReadonlyMap<string, ReadonlySet<string>>;
  /** Describes damage to the controls themselves. */
  readonly loss: string | undefined;
  /** All fields, and whether each has a time. */
  readonly fields: ReadonlyMap<string, boolean>;
};

export function orderOf({ calls }: Trial): Order {
  return calls.map(({ slot }) => slot).join("") as Order;
}

export function learn(controls: readonly Observed[]): Learned {
  const orders = new Map<Order, [Observed, ...Observed[]]>();
  const varying = new Map<string, Set<string>>();
  const fields = new Map<string, boolean>();
  for (const [order, all] of groupBy(controls, orderOf)) {
    // A control in which a call failed by chance would make the loss of that call legal.
    const alike = groupBy(all, ({ calls }) => calls.map(({ outcome }) => outcome).join());
    const [usual = []] = [...alike.values()].sort((a, b) => b.length - a.length);
    const [first, ...others] = usual.toSorted((a, b) => b.state.size - a.state.size);
    if (first === undefined || others.length === 0) continue;
    orders.set(order, [first, ...others]);
    for (const one of others.flatMap(({ state }) => differences(first.state, state))) {
      const aspects = one.path.length === 0 ? [shape] : aspectsOf(one);
      varying.set(fieldOf(one), new Set([...(varying.get(fieldOf(one)) ?? []), ...aspects]));
    }
    for (const place of placesIn(first.state))
      fields.set(fieldOf(place), place.values.join().includes(anyTime));
  }
  return { orders, varying, fields, loss: errorInControls(orders) ?? lostInControls(orders) };
}

/** Describes an error that only some controls of an order have. All fields of its read would otherwise count as varying. */
function errorInControls(orders: Learned["orders"]): string | undefined {
  for (const controls of orders.values())
    for (const read of controls[0].state.keys()) {
      const seen = controls.filter(({ state }) => state.has(read));
      if (new Set(seen.map(({ reads }) => !reads[read]?.isError)).size > 1)
        return `\`errorIf\` matches ${read} in only some of the controls, so that read cannot be compared`;
    }
  return undefined;
}

/** Describes a unique value that only some controls of an order still have. Its field would otherwise just count as varying. */
function lostInControls(orders: Learned["orders"]): string | undefined {
  for (const controls of orders.values()) {
    // A list of all objects may have only the latest ones.
    const ownReads = Object.entries(controls[0].reads).flatMap(([read, { isOwn }]) =>
      isOwn ? read : [],
    );
    for (const read of ownReads) {
      const texts = controls.flatMap(({ state }) => state.get(read) ?? []).map(valuesIn);
      const lost = [...new Set(placeholdersIn(texts.join()))].find((value) =>
        texts.some((text) => !text.includes(value)),
      );
      if (lost)
        return `${read} has ${lost} in only some of the controls, so a race or a fault may have damaged other objects than its own`;
    }
  }
  return undefined;
}

/** The orders that send every acknowledged call of a trial, and no rejected one. */
export function ordersFor({ calls }: Pick<Trial, "calls">, { kind }: PlannedPair): Order[] {
  if (kind !== "race") {
    if (calls.some(({ outcome }) => outcome === "ok")) return ["0"];
    return calls.some(({ outcome }) => outcome === "error") ? ["0", ""] : [""];
  }
  return (["01", "10", "0", "1", ""] as const).filter((order) =>
    calls.every(({ slot, outcome }) => outcome !== (order.includes(`${slot}`) ? "rejected" : "ok")),
  );
}

/** One control for each state that the trial may end in. A control may also send a rejected call, if it did not succeed there either. */
export function legalControls(trial: Trial, pair: PlannedPair, { orders }: Learned): Observed[] {
  const rejected = trial.calls.flatMap(({ slot, outcome }) => (outcome === "rejected" ? slot : []));
  const failsAlike = ({ calls }: Trial) =>
    calls.length === 2 &&
    calls.every(({ slot, outcome }) => outcome !== "ok" || !rejected.includes(slot));
  const own = ordersFor(trial, pair);
  return [...orders].flatMap(([order, [one]]) =>
    own.includes(order) || failsAlike(one) ? one : [],
  );
}

function valuesIn({ values, parts }: Place): string {
  return [...values, ...[...parts.values()].map(valuesIn)].join();
}

/** Whether a read got an error of any kind, which may only mean "not found". */
export function isRefused({ reads }: Observed, read: string): boolean {
  const { isError, status = 200 } = reads[read] ?? {};
  return isError === true || status >= 400;
}
