import type { Operations } from "../history/operations.ts";

/** The condition that an operation tests on the preceding state. */
export const tests = {
  /** No condition: the test always misses. */
  none: 0,
  /** It hits iff the state is (`a`, `b`). */
  state: 1,
  /** It hits iff the second field of the state is `b`. */
  second: 2,
  /** It hits iff the second field of the state is `b` or 0. */
  secondOrZero: 3,
} as const;

/** What an operation does, after its test. */
export const effects = { stay: 0, set: 1, impossible: 2 } as const;

/**
 * One operation, as a guarded assignment, of a model whose state is a pair of integers. This is `step` in a form that the
 * search can inspect and run without calling the model.
 */
export type Rule = {
  test: (typeof tests)[keyof typeof tests];
  a: number;
  b: number;
  onHit: (typeof effects)[keyof typeof effects];
  onMiss: (typeof effects)[keyof typeof effects];
  /** The state that it sets. The second field is never negative. */
  setA: number;
  setB: number;
};

/** A model's operations as rules. The initial state is (0, 0). */
export type RuleForm = {
  /**
   * True if the second field never decreases, every `set` increases it, and every operation that may set has the test `second`
   * with a lower `b` than it sets. In that case no operation can take effect twice.
   */
  readonly rises: boolean;
  /**
   * Returns a function that writes one row's rule into the given object, overwriting all fields. Returns null if some
   * operation in this history cannot be expressed as a rule.
   */
  prepare(operations: Operations): ((row: number, rule: Rule) => void) | null;
  describe(operations: Operations, a: number, b: number): string;
};

export function emptyRule(): Rule {
  return {
    test: tests.none,
    a: 0,
    b: 0,
    onHit: effects.stay,
    onMiss: effects.stay,
    setA: 0,
    setB: 0,
  };
}
