import t from "tap";
import type { Op } from "../history/history.ts";
import type { Operation } from "../history/operation.ts";
import { toColumns } from "../history/operations-of.ts";
import { pairOperations } from "../history/pairing.ts";
import { verifyWitness } from "../linearizability/verify-witness.ts";
import { models } from "../models.ts";
import { isLinearizable } from "../testing/brute-force.ts";
import { corrupt } from "../testing/corrupt.ts";
import { generateHistory } from "../testing/histories.ts";
import { createRandom, type Random } from "../testing/random.ts";
import { searchOf } from "../testing/search-of.ts";
import { sweepSize } from "../testing/sweeps.ts";
import { defineModel, type ModelSpec, stateKey } from "./define-model.ts";
import { defineNondeterministic } from "./define-nondeterministic.ts";

const historiesCount = sweepSize(600, 200);

/** Small histories of a built-in model. Every second history has a corrupted result. */
function* histories(model: string, random: Random): Iterable<readonly Operation[]> {
  let history: readonly Op[] = [];
  for (let round = 0; round < historiesCount; round++) {
    const shape = {
      model,
      operations: 2 + random.below(7),
      clients: 2 + random.below(4),
      keys: 1,
      rotateAfter: Infinity,
      lost: [0, 0.15, 0.5][round % 3] ?? 0,
      maybe: round % 5 === 0 ? 0.5 : 0.15,
      values: round % 4 < 2 ? null : ["a", "b"],
    };
    history = round % 2 === 1 ? corrupt(history, random) : generateHistory(shape, random);
    yield pairOperations(history);
  }
}

for (const [name, model] of Object.entries(models)) {
  t.test(`${name}: init and step alone are enough`, async (t) => {
    const { init, step, key, maybeIsEvaluated = false } = model;
    const own = defineModel({ init, step, key, maybeIsEvaluated });
    let invalid = 0;
    for (const operations of histories(name, createRandom(3))) {
      const search = searchOf(own, operations);
      const isValid = search.advance(Infinity, Infinity) === "valid";
      if (isValid !== isLinearizable(model, operations)) t.fail(JSON.stringify(operations));
      if (!isValid) invalid++;
      else if (verifyWitness(own, toColumns(operations), [search.witness]) !== null)
        t.fail(`a wrong order: ${JSON.stringify(operations)}`);
    }
    t.ok(invalid > historiesCount / 30, `${invalid} histories are not linearizable`);
  });
}

/** A register whose writes may append an exclamation mark. Only a read reveals whether they did. */
const loud = {
  init: () => [""],
  steps: (state: string, { f, outcome, input, output }: Operation): readonly string[] => {
    if (f === "write") return outcome === "refused" ? [state] : [String(input), `${input}!`];
    return outcome !== "ok" || state === (output ?? "") ? [state] : [];
  },
};

/** Follows the definition directly: tries every order, and every choice within it. */
function isPossible(state: string, left: readonly Operation[]): boolean {
  const isNeeded = ({ outcome }: Operation): boolean => outcome === "ok" || outcome === "refused";
  if (!left.some(isNeeded)) return true;
  return left.some((operation) => {
    if (left.some((other) => other.return < operation.call && isNeeded(other))) return false;
    const rest = left.filter((other) => other !== operation && other.return > operation.call);
    return loud.steps(state, operation).some((next) => isPossible(next, rest));
  });
}

t.test("a nondeterministic specification can be checked", async (t) => {
  const model = defineNondeterministic({ name: "loud", ...loud });
  const random = createRandom(5);
  const verdicts = { valid: 0, invalid: 0 };
  for (const operations of histories("register", random)) {
    const heard = operations.map((operation) => {
      const isLoud = operation.f === "read" && operation.output && random.chance(0.5);
      return isLoud ? { ...operation, output: `${operation.output}!` } : operation;
    });
    const result = searchOf(model, heard).advance(Infinity, Infinity);
    const expected = isPossible("", heard) ? "valid" : "invalid";
    if (result !== expected) t.fail(`${result}: ${JSON.stringify(heard)}`);
    verdicts[expected]++;
  }
  t.ok(Math.min(verdicts.valid, verdicts.invalid) > historiesCount / 6, JSON.stringify(verdicts));
  t.equal(model.describeState(["a", "a!"]), `"a" or "a!"`);
});

const operation = { index: 0, process: 0, outcome: "ok", call: 0, return: 1 } as const;
const add = { ...operation, f: "add", input: 1 };
const has = { ...operation, f: "has", input: 1, call: 2, return: 3 };

t.test("states that are not JSON values need an identity", async (t) => {
  const set: ModelSpec<ReadonlySet<unknown>> = {
    init: () => new Set(),
    step: (state, { f, input }) => {
      if (f === "add") return new Set([...state, input]);
      return state.has(input) ? state : undefined;
    },
  };
  const equal = (a: ReadonlySet<unknown>, b: ReadonlySet<unknown>): boolean =>
    a.size === b.size && [...a].every((item) => b.has(item));
  const check = (spec: typeof set, operations: readonly Operation[]) =>
    searchOf(defineModel(spec), operations).advance(Infinity, Infinity);

  t.throws(() => check(set, [add]), { message: /a state contains a Set.*key or equal/ });
  for (const spec of [
    { ...set, equal },
    { ...set, equal, hash: ({ size }: { size: number }) => size },
  ]) {
    t.equal(check(spec, [add, has]), "valid");
    t.equal(check(spec, [has]), "invalid");
  }
});

t.test("operations that differ only by process are not treated as interchangeable", async (t) => {
  // Only process 7 can open it, and the two requests differ only in their process.
  const model = defineModel<boolean>({
    init: () => false,
    step: (isOpen, { f, process }) =>
      f === "open" ? isOpen || process === 7 : isOpen || undefined,
  });
  const open = { ...operation, f: "open", input: null, outcome: "open", return: Infinity } as const;
  const asks = [
    { ...open, process: 6 },
    { ...open, process: 7, call: 1 },
  ];
  const seen = { ...operation, f: "see", input: null, call: 2, return: 3 };
  t.equal(searchOf(model, [...asks, seen]).advance(Infinity, Infinity), "valid");
  t.equal(searchOf(model, [{ ...open, process: 6 }, seen]).advance(Infinity, Infinity), "invalid");
});

t.test("the error for a state that JSON cannot represent names its contents", async (t) => {
  const circular: unknown[] = [];
  circular.push({ circular });
  t.throws(() => stateKey([1, Number.NaN]), {
    message: /a state contains NaN, which is not JSON/,
  });
  t.throws(() => stateKey(circular), { message: /a circular reference/ });
  const twice = { a: 1 };
  t.equal(stateKey([twice, twice]), '[{"a":1},{"a":1}]', "twice beside itself is fine");
});
