import { isDeepStrictEqual as isSame } from "node:util";
import type { Random } from "../random.ts";
import type { Case, Reference } from "../reference.ts";
import { type Call, callsOf, interleave, type Planned, permutations, subsets } from "./calls.ts";

type Versioned = { readonly value: unknown; readonly version: number };

const isRead = ({ f }: Call): boolean => f === "read" || f === "get";
const isAdd = ({ f }: Call): boolean => f === "add" || f === "append";
const isVersioned = ({ f, input }: Call): boolean => f === "put" && typeof input === "object";

/**
 * Tries every choice of the writes that took effect, and of the earlier writes that each operation saw. Unlike the checker, it
 * does not derive what an operation saw from its result: it executes the visible writes, and compares.
 */
function holds({ ops, options }: Case): boolean {
  const calls = callsOf(ops);
  const certain = calls.filter((one) => one.type === "ok" || one.error === "ErrNoKey");
  const doubtful = calls.filter((one) => one.type === "info" && !isRead(one));
  const isCollection = calls.some(isAdd);
  const fits = (one: Call, writes: readonly Call[]): boolean =>
    isCollection ? listsAll(one, writes) : follows(one, writes.at(-1), options["initial"] ?? null);

  return subsets(doubtful).some((lucky) => {
    const happened = [...certain, ...lucky];
    const writes = happened.filter((one) => !isRead(one));
    const observers = happened.filter((one) => isRead(one) || one.f === "cas" || isVersioned(one));
    const views = observers.map((one) => {
      const earlier = writes.filter((w) => w !== one && w.key === one.key && w.start < one.end);
      return subsets(earlier).filter(
        (view) => (isCollection || view.length < 2) && fits(one, view),
      );
    });
    return product(views).some((chosen) => {
      const saw = (one: Call): readonly Call[] => chosen[observers.indexOf(one)] ?? [];
      const pasts = new Map(happened.map((one) => [one, pastOf(one, certain, saw)]));
      const precedes = (a: Call, b: Call): boolean => pasts.get(b)?.has(a) === true;
      if (happened.some((one) => precedes(one, one))) return false;
      const visible = (one: Call, order: readonly Call[]): Call[] =>
        order.filter((write) => write.key === one.key && precedes(write, one));
      if (isCollection) return observers.every((one) => fits(one, visible(one, writes)));
      return permutations(writes).some(
        (order) =>
          order.every((a, i) => order.slice(0, i).every((b) => !precedes(a, b))) &&
          observers.every((one) => visible(one, order).at(-1) === saw(one)[0]),
      );
    });
  });
}

function pastOf(
  call: Call,
  certain: readonly Call[],
  saw: (one: Call) => readonly Call[],
): Set<Call> {
  const parents = (one: Call): Call[] => [
    ...saw(one),
    ...certain.filter(({ process, start }) => process === one.process && start < one.start),
  ];
  const past = new Set(parents(call));
  for (const one of past) for (const parent of parents(one)) past.add(parent);
  return past;
}

function product<T>(choices: readonly (readonly T[])[]): T[][] {
  return choices.reduce<T[][]>(
    (all, next) => all.flatMap((some) => next.map((one) => [...some, one])),
    [[]],
  );
}

function listsAll({ output }: Call, adds: readonly Call[]): boolean {
  const inputs = adds.map(({ input }) => input);
  const elements = adds[0]?.f === "add" ? [...new Set(inputs)] : inputs;
  const list = output ?? [];
  return Array.isArray(list) && isSame(list.toSorted(), elements.toSorted());
}

/** Whether a register operation can come directly after `write`. */
function follows(one: Call, write: Call | undefined, initial: unknown): boolean {
  const state = write === undefined ? initial : stateAfter(write);
  if (one.f === "cas") return isSame((one.input as unknown[])[0], state);
  if (one.f === "put")
    return (one.input as Versioned).version === ((state as Versioned | null)?.version ?? 0);
  const spellings =
    one.f === "get" && state === null ? [null, "", { value: null, version: 0 }] : [state];
  return spellings.some((spelling) => isSame(one.output ?? null, spelling));
}

function stateAfter({ f, input }: Pick<Call, "f" | "input">): unknown {
  if (f === "cas") return (input as unknown[])[1];
  if (typeof input !== "object") return input;
  return { ...input, version: (input as Versioned).version + 1 };
}

const types = [
  { read: "read", writes: ["write"], absent: null },
  { read: "read", writes: ["write", "cas"], absent: null },
  { read: "read", writes: ["write", "cas"], absent: "v0" },
  { read: "get", writes: ["put"], absent: "" },
  { read: "get", writes: ["put"], absent: { value: null, version: 0 } },
  { read: "read", writes: ["add"], absent: [] },
  { read: "read", writes: ["append"], absent: [] },
];

function generate(random: Random): Case {
  const { read, writes, absent } = random.pick(types);
  const repeats = random.chance(0.3);
  const keys = random.pick([["x"], ["x", "y"], ["x", "y"]]);
  const written: { key: string; state: unknown }[] = [];
  const someState = (key: string): unknown => {
    const states = written.filter((one) => one.key === key).map(({ state }) => state);
    if (random.chance(0.03)) states.push(`v${random.below(6)}`);
    if (!Array.isArray(absent)) return random.pick([absent, ...states, ...states.slice(-2)]);
    const list = states.filter(() => random.chance(0.8));
    const elements = writes[0] === "add" && random.chance(0.9) ? [...new Set(list)] : list;
    return random.chance(0.5) ? elements : elements.reverse();
  };
  const outcome = (refusal: string, value?: unknown): ReturnType<Planned["complete"]> => {
    if (random.chance(0.06)) return { type: "fail", error: random.pick([refusal, "down"]) };
    if (random.chance(0.15)) return { type: "info", error: random.pick(["timeout", "ErrMaybe"]) };
    return { type: "ok", value };
  };
  const shape = { count: 4 + random.below(7), clients: 2 + random.below(2) };
  const ops = interleave(random, shape, (number) => {
    const key = random.pick(keys);
    if (written.length === 5 || (number > 0 && random.chance(0.55))) {
      const result = (): unknown => (random.chance(0.01) ? "rubbish" : someState(key));
      return { f: read, key, complete: () => outcome("ErrNoKey", result()) };
    }
    const f = random.pick(writes);
    let value: unknown = `v${repeats ? random.below(2) : number + 1}`;
    if (f === "cas") value = [someState(key), value];
    if (f === "put" && absent !== "")
      value = { value, version: (someState(key) as Versioned).version ?? 2 };
    written.push({ key, state: stateAfter({ f, input: value }) });
    return { f, key, value, complete: () => outcome("ErrVersion") };
  });
  return { ops, options: absent === "v0" ? { initial: absent } : {} };
}

export const reference: Reference = { generate, holds };
