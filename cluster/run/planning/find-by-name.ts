import { nearestName } from "../../../workloads/src/yaml/nearest-name.ts";
import { InputError } from "../../interfaces/errors.ts";
import type { BugInfo, System } from "../../interfaces/system.ts";

/** The entry of `items` with this name. Throws an `InputError` that suggests the closest name. */
export function findByName<T>(kind: string, name: string, items: ReadonlyMap<string, T>): T {
  const item = items.get(name);
  if (item !== undefined) return item;
  const known = [...items.keys()].sort();
  const guess = nearestName(name, known);
  const hint = guess === undefined ? "" : `; did you mean ${guess}?`;
  const article = /^[aeio]/.test(kind) ? "an" : "a";
  throw new InputError(`expected ${article} ${kind} (${known.join(", ")}), got ${name}${hint}`);
}

/** Like `findByName`, for a plain list of names. */
export function checkName<T extends string>(kind: string, name: string, names: readonly T[]): T {
  return findByName(kind, name, new Map(names.map((one) => [one, one])));
}

/** Finds a planted bug of a system, ignoring case. */
export function findBug(system: System, id: string): BugInfo {
  if (system.bugs.length === 0) {
    throw new InputError(`cannot use --bug ${id}: ${system.name} has no planted bugs`);
  }
  const bugs = new Map(system.bugs.map((bug) => [bug.id, bug]));
  return findByName(`planted bug of ${system.name}`, id.toUpperCase(), bugs);
}
