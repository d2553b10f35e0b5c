import { isDeepStrictEqual } from "node:util";
import type { Op } from "../../history/history.ts";
import type { Random } from "../random.ts";
import type { Case, Reference } from "../reference.ts";
import { type Call, callsOf, interleave, type Planned } from "./calls.ts";
import { reference as counter } from "./counter.ts";
import { reference as set } from "./set.ts";
import { reference as staleness } from "./staleness.ts";

// The contents of the final reads are defined by the checker of each data type, so this builds on their references.
const models = {
  register: { f: "write", contents: staleness, stateOf: (all: number[]) => all.at(-1) ?? null },
  "append-list": { f: "append", contents: set, stateOf: (all: number[]) => all },
  set: { f: "add", contents: set, stateOf: (all: number[]) => [...new Set(all)] },
  counter: {
    f: "add",
    contents: counter,
    stateOf: (all: number[]) => all.reduce((a, b) => a + b, 0),
  },
};
type Name = keyof typeof models;

const readers = { 100: "n1", 101: "n2", 102: "n3" };
/** Only the last round starts this long after the other operations. */
const pauseMs = 1000;

function generate(random: Random): Case {
  const model = random.pick(Object.keys(models) as Name[]);
  const { f, stateOf } = models[model];
  const applied: number[] = [];
  const seen = (chance: number): unknown => {
    if (!random.chance(chance)) return stateOf([...applied]);
    const some = applied.filter(() => random.chance(0.5));
    return stateOf(
      random.pick([some, some, applied.toReversed(), [...applied, 1 + random.below(4)]]),
    );
  };
  const ops = interleave(random, { count: 2 + random.below(3), clients: 2 }, (): Planned => {
    if (random.chance(0.25))
      return { f: "read", complete: () => ({ type: "ok", value: seen(0.3) }) };
    const value = 1 + random.below(4);
    const type = random.pick(["ok", "ok", "ok", "info", "fail"] as const);
    if (type === "ok" || (type === "info" && random.chance(0.5))) applied.push(value);
    return { f, value, complete: () => (type === "info" ? { type, error: "timeout" } : { type }) };
  });
  const add = (line: Omit<Op, "index" | "time">, laterMs: number): void => {
    ops.push({ index: ops.length, time: (ops.length + laterMs) * 1e6, ...line });
  };
  const down = random.chance(0.1) ? "n2" : null;
  for (const laterMs of random.chance(0.5) ? [0, pauseMs] : [pauseMs]) {
    const shared = seen(0.25);
    for (const [number, node] of Object.entries(readers)) {
      const read = { process: Number(number), f: "read" };
      const isDown = node === down;
      const value = random.chance(0.8) ? shared : seen(0.7);
      add({ type: "invoke", ...read }, laterMs);
      add(isDown ? { type: "fail", ...read } : { type: "ok", ...read, node, value }, laterMs);
    }
    add({ process: "nemesis", type: "info", f: "round", value: { readers } }, laterMs);
  }
  add(
    { process: "nemesis", type: "info", f: "last-round", value: { healedAt: 0, withinMs: 1 } },
    pauseMs,
  );
  return { ops, options: { model, order: random.pick(["causal", "real-time"]) } };
}

function holds({ ops, options: { model, order } }: Case): boolean {
  const stateOf = ({ output }: Call) =>
    model === "set" ? (output as number[]).toSorted() : output;
  const states = callsOf(ops)
    .filter(({ startMs, type }) => startMs >= pauseMs && type === "ok")
    .map(stateOf);
  const options = { versionsMax: 0, settledMs: pauseMs / 2, order };
  return (
    states.every((state) => isDeepStrictEqual(state, states[0])) &&
    models[model as Name].contents.holds({ ops, options })
  );
}

export const reference: Reference = { generate, holds };
