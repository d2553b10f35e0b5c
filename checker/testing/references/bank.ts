import type { CheckOptions } from "../../contracts/checker.ts";
import type { Random } from "../random.ts";
import type { Reference } from "../reference.ts";
import { type Call, callsOf, interleave, subsets } from "./calls.ts";
import { unreliably } from "./outcomes.ts";

type Transfer = { readonly from: string; readonly to: string; readonly amount: number };
type Balances = Record<string, number>;

const accounts = ["a", "b", "c"];
const sum = (amounts: readonly number[]): number => amounts.reduce((a, b) => a + b, 0);

export const reference: Reference = {
  generate(random) {
    const states: Record<string, Balances[]> = { k: [{ a: 6, b: 4 }], l: [{ a: 10 }] };
    const isLong = random.chance(0.2);
    const count = isLong ? 20 : 3 + random.below(7);
    const ops = interleave(random, { count, clients: 3 }, (number) => {
      const key = random.chance(0.9) ? "k" : "l";
      const past = states[key] as Balances[];
      if (random.chance(isLong && number < 12 ? 0.1 : 0.55)) {
        const complete = unreliably(random, () =>
          random.chance(0.01)
            ? { type: "fail", error: "ErrNoKey" }
            : { type: "ok", value: garbled(random, random.pick(past.slice(-2))) },
        );
        return { f: "read", key, complete };
      }
      const value = {
        from: random.pick(accounts),
        to: random.pick(accounts),
        amount: random.pick([1, 2, 2, 3, -1]),
      };
      const complete = unreliably(random, () => {
        past.push(after(past.at(-1) ?? {}, [value]));
        return { type: "ok" };
      });
      return { f: "transfer", key, ...(random.chance(0.98) && { value }), complete };
    });
    const total = random.chance(0.6) && { total: 10 };
    return { ops, options: { ...total, negativeBalances: random.chance(0.8) } };
  },
  holds({ ops, options }) {
    const calls = callsOf(ops);
    return ["k", "l"].every((key) =>
      isBank(
        calls.filter((one) => one.key === key),
        options,
      ),
    );
  },
};

function garbled(random: Random, balances: Balances): unknown {
  if (random.chance(0.75)) return random.chance(0.05) ? Object.values(balances) : balances;
  if (random.chance(0.2))
    return random.pick([
      null,
      7,
      { ...balances, a: null },
      { a: "10" },
      { a: 9.5, b: 0.5 },
      { a: 9 },
    ]);
  const amount = random.pick([1, 2, 5, 9]);
  return after(balances, [{ from: random.pick(accounts), to: random.pick(accounts), amount }]);
}

function changeOf(name: string, { from, to, amount }: Transfer): number {
  return (to === name ? amount : 0) - (from === name ? amount : 0);
}

function after(start: Balances, transfers: readonly Transfer[], sign = 1): Balances {
  const balances = { ...start };
  for (const { from, to, amount } of transfers) {
    balances[from] = (balances[from] ?? 0) - sign * amount;
    balances[to] = (balances[to] ?? 0) + sign * amount;
  }
  return balances;
}

function isBank(calls: readonly Call[], { total, negativeBalances }: CheckOptions): boolean {
  const reads = calls
    .filter(({ f, type, error }) => f === "read" && (type === "ok" || error === "ErrNoKey"))
    .map(({ output, end }) => ({
      seen: (output ?? {}) as Balances,
      transfers: calls
        .filter(({ f, type, start }) => f === "transfer" && type !== "fail" && start < end)
        .map(({ input }) => input as Transfer),
    }));
  const isBalance = (one: number) => Number.isInteger(one) && (negativeBalances || one >= 0);
  if (!reads.every(({ seen }) => typeof seen === "object" && Object.values(seen).every(isBalance)))
    return false;
  const totals = reads.map(({ seen }) => sum(Object.values(seen)));
  if (totals.some((one) => one !== (total ?? totals[0]))) return false;

  const named = reads.filter(
    ({ seen, transfers }) => !Array.isArray(seen) && transfers.every(Boolean),
  );
  const isInReach = (name: string, start: number): boolean =>
    named.every(({ seen, transfers }) => {
      const change = (seen[name] ?? 0) - start;
      const helpful = transfers.map((one) => changeOf(name, one)).filter((one) => one * change > 0);
      return Math.abs(change) <= Math.abs(sum(helpful));
    });
  // For each early read: every start from which some subset of the transfers leads to it.
  const starts = named
    .filter(({ transfers }) => transfers.length <= 8)
    .map(({ seen, transfers }) => subsets(transfers).map((some) => after(seen, some, -1)));
  if (starts[0] === undefined) {
    const amounts = Array.from({ length: 161 }, (_, at) => at - 80);
    return accounts.every((name) => amounts.some((start) => isInReach(name, start)));
  }
  const isSame = (a: Balances, b: Balances) =>
    accounts.every((name) => (a[name] ?? 0) === (b[name] ?? 0));
  return starts[0].some(
    (start) =>
      starts.every((own) => own.some((one) => isSame(one, start))) &&
      accounts.every((name) => isInReach(name, start[name] ?? 0)),
  );
}
