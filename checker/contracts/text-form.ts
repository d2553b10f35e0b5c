import type { Operations } from "../history/operations.ts";

/** The kinds of operation in a model whose state is a string. */
export const textKinds = {
  /** No effect; always possible. */
  stay: 0,
  /** No effect; possible iff the state is `text`. */
  see: 1,
  /** The state becomes `text`. */
  put: 2,
  /** `text` is appended to the state. */
  append: 3,
  /** Never possible, such as a read whose result is not a string. */
  never: 4,
} as const;

/** One operation of a model whose state is a string: `step` in a form that the search can inspect. */
export type TextRule = {
  kind: (typeof textKinds)[keyof typeof textKinds];
  /** "" if the kind does not use it. */
  text: string;
};

/** A model's operations as reads, puts and appends of strings. The initial state is "". */
export type TextForm = {
  /** Returns a function that writes one row's rule into the given object, overwriting both fields. */
  prepare(operations: Operations): (row: number, rule: TextRule) => void;
};
