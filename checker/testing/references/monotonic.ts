import type { Reference } from "../reference.ts";
import { type Call, callsOf, interleave } from "./calls.ts";
import { unreliably } from "./outcomes.ts";

type State = Readonly<Record<string, number>>;

export const reference: Reference = {
  generate(random) {
    const options = { order: random.pick(["real-time", "client"]), acrossKeys: random.chance(0.3) };
    const isNamed = random.chance(0.7);
    const pasts = new Map<string, State[]>();
    const ops = interleave(random, { count: 4 + random.below(5), clients: 4 }, () => {
      const key = random.pick(["k", "k", "k", "l"]);
      const name = isNamed ? random.pick(["a", "b"]) : "";
      const f = random.pick(["increment", "read"]);
      const complete = unreliably(random, () => {
        const past = pasts.get(options.acrossKeys ? "" : key) ?? [{}];
        pasts.set(options.acrossKeys ? "" : key, past);
        // Each value may come from another moment.
        const state: State = Object.fromEntries(
          ["", "a", "b"].flatMap((one) => {
            const value = (random.chance(0.45) ? random.pick(past) : past.at(-1))?.[one];
            return value === undefined ? [] : [[one, value]];
          }),
        );
        if (f === "read") return { type: "ok", value: isNamed ? state : (state[""] ?? null) };
        const value = (state[name] ?? 0) + random.pick([1, 1, 1, 2]);
        past.push({ ...past.at(-1), [name]: value });
        return { type: "ok", value: random.chance(0.2) ? String(value) : value };
      });
      return { f, key, ...(isNamed && f === "increment" && { value: name }), complete };
    });
    return { ops, options };
  },
  holds({ ops, options }) {
    const { order, acrossKeys } = options;
    const precedes = (a: Call, b: Call): boolean =>
      a.end < b.start && (order === "real-time" || a.process === b.process);

    /** Tries every order. `highest` has the values that the responses so far have shown. */
    function canRun(left: readonly Call[], highest: State): boolean {
      if (left.length === 0) return true;
      return left.some((next) => {
        if (left.some((one) => precedes(one, next))) return false;
        const rest = left.filter((one) => one !== next);
        const { f, input = "", output } = next;
        if (f === "increment") {
          const [name, value] = [String(input), Number(output)];
          return value > (highest[name] ?? -1) && canRun(rest, { ...highest, [name]: value });
        }
        const seen = (typeof output === "number" ? { "": output } : (output ?? {})) as State;
        const isHighest = Object.entries(highest).every(([name, value]) =>
          name in seen ? Number(seen[name]) >= value : acrossKeys,
        );
        return isHighest && canRun(rest, { ...highest, ...seen });
      });
    }

    const calls = callsOf(ops).filter(({ type }) => type === "ok");
    const parts = Map.groupBy(calls, ({ key }) => acrossKeys || key);
    return [...parts.values()].every((own) => canRun(own, {}));
  },
};
