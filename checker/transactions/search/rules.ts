import type { Level } from "../levels.ts";

/** What a level requires of an order of transactions. */
export type Rules = {
  /** Whether a transaction reads when it begins and writes when it commits. Otherwise it runs at one instant. */
  readonly hasSnapshots: boolean;
  /** Which earlier transactions must have committed before one begins. */
  readonly follows: "nothing" | "session" | "real-time";
};

/** The levels that the search decides. Each comes before those that it implies. */
export const searchedRules: ReadonlyMap<Level, Rules> = new Map([
  ["strict-serializable", { hasSnapshots: false, follows: "real-time" }],
  ["strong-session-serializable", { hasSnapshots: false, follows: "session" }],
  ["serializable", { hasSnapshots: false, follows: "nothing" }],
  ["strong-snapshot-isolation", { hasSnapshots: true, follows: "real-time" }],
  ["strong-session-snapshot-isolation", { hasSnapshots: true, follows: "session" }],
  ["snapshot-isolation", { hasSnapshots: true, follows: "nothing" }],
]);
