import type { Case, Reference } from "../reference.ts";
import { type Call, permutations, subsets } from "./calls.ts";
import {
  apply,
  type Explanation,
  pastOf,
  resultOf,
  same,
  someExplanation,
  supersededBy,
  typeOf,
} from "./explanations.ts";
import { weakHistory } from "./weak-store.ts";

export const reference: Reference = {
  generate(random) {
    const { ops, options } = weakHistory(random);
    return { ops, options: { ...options, order: random.pick(["real-time", "causal"]) } };
  },
  holds(one) {
    const test = ["list", "set"].includes(typeOf(one)) ? keepsElements : hasWriteOrder;
    return someExplanation(one, (explanation) => test(one, explanation));
  },
};

function hasWriteOrder({ options }: Case, explanation: Explanation): boolean {
  const { origin, writes, shown } = explanation;
  const pairs = writes.flatMap((newer) =>
    [...supersededBy(explanation, newer, options["order"])].map((older) => ({ older, newer })),
  );
  return permutations(writes).some((order) => {
    const place = (write: Call = origin): number => order.indexOf(write);
    return (
      pairs.every(({ older, newer }) => place(older) < place(newer)) &&
      [...shown].every(([observer, pieces]) => {
        const reflects = (write: Call): boolean =>
          pieces.includes(write) || place(write) < place(pieces[0]);
        return (
          pieces.slice(1).every((piece, at) => place(pieces[at]) < place(piece)) &&
          [observer, ...pieces].every((call) => pastOf(explanation, call).every(reflects))
        );
      })
    );
  });
}

function keepsElements(one: Case, { origin, reads, writes, shown }: Explanation): boolean {
  const calls = [...reads, ...writes].sort((a, b) => a.start - b.start);
  const before = (call: Call): Call[] =>
    calls.filter(({ process, end }) => process === call.process && end < call.start);
  const seenBefore = (call: Call): unknown =>
    before(call).reduce(
      (state, own) => (reads.includes(own) ? resultOf(own) : apply(state, own)),
      origin.input,
    );
  const contains = (whole: unknown, part: unknown): boolean =>
    subsets((whole as unknown[]).toSorted()).some((some) =>
      same(some, (part as unknown[]).toSorted()),
    );
  const isOrdered = typeOf(one) === "list" && one.options["order"] !== "causal";
  return reads.every((read) => {
    const result = resultOf(read) as unknown[];
    const stateOf = (adds: Call[]): unknown => adds.reduce(apply, origin.input);
    const builds = (adds: Call[]): boolean =>
      same(stateOf(adds), result) &&
      adds.every((add, at) => contains(stateOf(adds.slice(0, at)), seenBefore(add)));
    const earlierReads = isOrdered ? before(read).filter((call) => reads.includes(call)) : [];
    return (
      contains(result, seenBefore(read)) &&
      permutations(shown.get(read)?.slice(1) ?? []).some(builds) &&
      earlierReads.every((earlier) => subsets(result).some((some) => same(some, resultOf(earlier))))
    );
  });
}
