import type { KnownOrder } from "../history/operation-sink.ts";

/** Each isolation level and the next weaker levels, which it implies. */
const weaker = {
  "strict-serializable": ["strong-session-serializable", "strong-snapshot-isolation"],
  "strong-session-serializable": ["serializable", "strong-session-snapshot-isolation"],
  serializable: ["repeatable-read", "snapshot-isolation"],
  "strong-snapshot-isolation": ["strong-session-snapshot-isolation", "strong-read-committed"],
  "strong-session-snapshot-isolation": ["snapshot-isolation", "causal"],
  "snapshot-isolation": ["parallel-snapshot-isolation"],
  "parallel-snapshot-isolation": ["update-atomic", "consistent-view"],
  "update-atomic": ["read-atomic"],
  causal: ["read-atomic", "strong-session-read-committed"],
  "read-atomic": ["monotonic-atomic-view"],
  "monotonic-atomic-view": ["read-committed"],
  "repeatable-read": ["cursor-stability"],
  "consistent-view": ["cursor-stability"],
  "cursor-stability": ["read-committed"],
  "strong-read-committed": ["strong-session-read-committed", "strong-read-uncommitted"],
  "strong-session-read-committed": ["read-committed", "strong-session-read-uncommitted"],
  "strong-read-uncommitted": ["strong-session-read-uncommitted"],
  "strong-session-read-uncommitted": ["read-uncommitted"],
  "read-committed": ["read-uncommitted"],
  "read-uncommitted": [],
} as const;

export type Level = keyof typeof weaker;

/** The levels that can be distinguished, strongest first. */
export const levels = Object.keys(weaker) as readonly Level[];

/** A set of levels, one bit each. */
export type LevelSet = number;

/** By level: itself and all that it implies. */
const implied = new Map<Level, LevelSet>();
// The weaker ones come later in the list.
for (const level of [...levels].reverse()) {
  const next = weaker[level].map((one: Level) => implied.get(one) ?? 0);
  implied.set(
    level,
    next.reduce((all, one) => all | one, 1 << levels.indexOf(level)),
  );
}

/** The names that Elle uses now or also accepts. */
export const levelAliases: Readonly<Record<string, Level>> = {
  "strong-serializable": "strict-serializable",
  "strict-1SR": "strict-serializable",
  "conflict-serializable": "serializable",
  "PL-SS": "strict-serializable",
  "PL-3": "serializable",
  "PL-SI": "snapshot-isolation",
  "PL-2.99": "repeatable-read",
  "PL-2+": "consistent-view",
  "PL-CS": "cursor-stability",
  "PL-2": "read-committed",
  "PL-1": "read-uncommitted",
};

/** Programs read the fields `excluded` and `strongest`, so these list only the levels that they have always known. */
const listed = levels.filter((level) => level !== "causal" && level !== "monotonic-atomic-view");

/** What a history records about the order of its transactions. */
export const knownOrders: readonly KnownOrder[] = ["real-time", "session", "none"];

/** The levels that need more than the known order. */
export function uncheckable(order: KnownOrder): LevelSet {
  if (order === "real-time") return 0;
  return fallWith([
    order === "none" ? "strong-session-read-uncommitted" : "strong-read-uncommitted",
  ]);
}

/** The levels that are excluded along with these: each of them, and all levels that imply one. */
export function fallWith(excluded: readonly Level[]): LevelSet {
  const fallen = levels.filter((level) => excluded.some((one) => has(impliedBy(level), one)));
  return fallen.reduce((all, level) => all | (1 << levels.indexOf(level)), 0);
}

export function has(set: LevelSet, level: Level): boolean {
  return (set & (1 << levels.indexOf(level))) !== 0;
}

/** The levels of a set that imply no other level of it. */
export function weakestOf(set: LevelSet): Level[] {
  const some = listed.filter((level) => has(set, level));
  return some.filter((level) => !some.some((one) => one !== level && has(impliedBy(level), one)));
}

/** The levels of a set that no other level of it implies. */
export function strongestOf(set: LevelSet, among: readonly Level[] = listed): Level[] {
  const some = among.filter((level) => has(set, level));
  return some.filter((level) => !some.some((one) => one !== level && has(impliedBy(one), level)));
}

/** The level itself and all that it implies. */
export function impliedBy(level: Level): LevelSet {
  return implied.get(level) ?? 0;
}
