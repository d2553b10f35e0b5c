import type { Lookup, LookupsLine } from "../../checkers/application/evidence/lookups.ts";
import type { Op } from "../../history/history.ts";
import type { Reference } from "../reference.ts";
import { type Call, callsOf, interleave, permutations, subsets } from "./calls.ts";

export const reference: Reference = {
  generate(random) {
    const load = interleave(random, { count: 1 + random.below(5), clients: 2 }, () => ({
      f: "set",
      key: random.pick(["a", "a", "a", "b"]),
      complete: () => ({ type: random.pick(["ok", "ok", "ok", "info", "fail"] as const) }),
    })).map((op) =>
      op.type === "invoke" && op.key === "a" && random.chance(0.5) ? { ...op, callId: 1 } : op,
    );
    const lookups = ["a", "b"].flatMap((request): Lookup[] => {
      const own = callsOf(load).filter(({ key, type }) => key === request && type !== "fail");
      const calls = own.map(({ start }) => start);
      const copiesHold = random.chance(0.4);
      const holds = calls.filter((at) => (load[at]?.callId ? copiesHold : random.chance(0.5)));
      const lookup = {
        request,
        calls,
        holds,
        ...(random.chance(0.3) && { isAbsent: true as const }),
      };
      return calls.length === 0 ? [] : [lookup];
    });
    const rules = { set: { expect: "", control: { isAbsent: random.chance(0.7), holds: false } } };
    const lines = Object.entries({
      lookups: { rules, lookups },
      drain: { stage: "end", outcome: "stuck", limitMs: 1000 },
    }).map(([f, value], at): Op => {
      const index = load.length + at;
      return { index, time: index * 1e6, process: "nemesis", type: "info", f, value };
    });
    return { ops: [...load, ...lines], options: {} };
  },
  holds({ ops }) {
    const { rules, lookups } = (ops.at(-2) as Op).value as LookupsLine;
    const isCopy = ({ start }: Call) => ops[start]?.callId !== undefined;
    return lookups.every(({ request, holds, isAbsent }) => {
      const calls = callsOf(ops).filter(({ key, type }) => key === request && type !== "fail");
      // An acknowledged call took effect, or one of its copies did so before the acknowledgement.
      const isLegal = (order: Call[]) => {
        const endOf = (call: Call) =>
          call === order.find(isCopy)
            ? Math.min(...calls.filter(isCopy).map(({ end }) => end))
            : call.end;
        const isDone = (call: Call) => order.includes(call) || (isCopy(call) && order.some(isCopy));
        return (
          calls.every((call) => call.type !== "ok" || isDone(call)) &&
          order.every((a, at) => order.slice(at).every((b) => endOf(b) > a.start))
        );
      };
      const fits = (last?: Call) =>
        last === undefined
          ? isAbsent || !rules["set"]?.control?.isAbsent
          : holds.includes(last.start);
      return subsets(calls)
        .flatMap(permutations)
        .some((order) => fits(order.at(-1)) && isLegal(order));
    });
  },
};
