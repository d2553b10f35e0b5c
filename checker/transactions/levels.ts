/** Each isolation level and the next weaker levels, which it implies. */
const weaker = {
  "strict-serializable": ["strong-session-serializable", "strong-snapshot-isolation"],
  "strong-session-serializable": ["serializable", "strong-session-snapshot-isolation"],
  serializable: ["repeatable-read", "snapshot-isolation"],
  "strong-snapshot-isolation": ["strong-session-snapshot-isolation", "strong-read-committed"],
  "strong-session-snapshot-isolation": ["snapshot-isolation", "strong-session-read-committed"],
  "snapshot-isolation": ["consistent-view", "parallel-snapshot-isolation"],
  "parallel-snapshot-isolation": ["update-atomic"],
  "update-atomic": ["read-atomic"],
  "read-atomic": ["read-committed"],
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

/** The levels that are excluded along with these: each of them, and all levels that imply one. */
export function fallWith(excluded: readonly Level[]): LevelSet {
  const fallen = levels.filter((level) => excluded.some((one) => has(impliedBy(level), one)));
  return fallen.reduce((all, level) => all | (1 << levels.indexOf(level)), 0);
}

export function has(set: LevelSet, level: Level): boolean {
  return (set & (1 << levels.indexOf(level))) !== 0;
}

/** The excluded levels that imply no other excluded level. */
export function weakestOf(fallen: LevelSet): Level[] {
  return levels.filter((level) => has(fallen, level) && only(impliedBy(level) & fallen, level));
}

/** The remaining levels that no other remaining level implies. */
export function strongestLeft(fallen: LevelSet): Level[] {
  const left = levels.filter((level) => !has(fallen, level));
  return left.filter((level) => !left.some((one) => one !== level && has(impliedBy(one), level)));
}

function impliedBy(level: Level): LevelSet {
  return implied.get(level) ?? 0;
}

function only(set: LevelSet, level: Level): boolean {
  return set === 1 << levels.indexOf(level);
}
