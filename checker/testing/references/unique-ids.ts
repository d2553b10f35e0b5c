import { isDeepStrictEqual } from "node:util";
import type { Reference } from "../reference.ts";
import { callsOf, interleave } from "./calls.ts";
import { unreliably } from "./outcomes.ts";

const versioned = [
  { value: 1, version: 2 },
  { version: 2, value: 1 },
];
const ids = [
  0,
  1,
  "1",
  "",
  "[1,2]",
  [1, 2],
  [2, 1],
  [1],
  { a: 1, b: 2 },
  { b: 2, a: 1 },
  ...versioned,
];

export const reference: Reference = {
  generate: (random) => ({
    options: {},
    ops: interleave(random, { count: 2 + random.below(7), clients: 3 }, () => ({
      f: "generate",
      ...(random.chance(0.8) && { key: "k" }),
      complete: unreliably(random, () => ({
        type: "ok",
        value: random.pick<unknown>(random.chance(0.02) ? [null, undefined] : ids),
      })),
    })),
  }),
  holds({ ops }) {
    const issued = callsOf(ops).filter(({ type }) => type === "ok");
    return issued.every(
      (a) =>
        (a.output ?? null) !== null &&
        issued.every((b) => a === b || a.key !== b.key || !isDeepStrictEqual(a.output, b.output)),
    );
  },
  isUndecided({ ops }) {
    const issued = callsOf(ops).filter(({ type }) => type === "ok");
    return issued.some((a) =>
      issued.some((b) => a.key !== b.key && isDeepStrictEqual(a.output, b.output)),
    );
  },
};
