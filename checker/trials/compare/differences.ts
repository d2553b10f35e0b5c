import type { AnomalyClassText } from "../../contracts/checker.ts";
import { type OutageLine, responsePrefix } from "../lines.ts";
import { isItem, type Location, type Place, type State } from "../normalize/places.ts";
import { isSameShape, marksOf, numberOf, textOf, type Values } from "../normalize/values.ts";

// Compares two normalized snapshots of `explore` place by place, and classifies each difference as a kind of damage. A place is a
// read with a path into its response. The empty path is the status, and `[‹edit.title›]` is the item with that unique value.

export type Difference = Location & {
  readonly expected: Values;
  readonly observed: Values;
  /** Present if it comes from something else than a comparison of two places. */
  readonly source?:
    | "expect"
    | "errorIf"
    | "rows"
    | "move"
    | "retry"
    | "name"
    | "retried effect"
    | "time"
    | "text"
    | ResponseSource;
};

/** The `read` of such a difference is the name of an actor. */
const responseSources = [
  "status",
  "rejection",
  "successes",
  "repeat",
  "deletion",
  "results",
] as const;
type ResponseSource = (typeof responseSources)[number];

export function isOfResponse({ source }: Difference): boolean {
  return responseSources.some((one) => one === source);
}

/** The outermost places that differ, in the reads that both states have. */
export function differences(expected: State, observed: State): Difference[] {
  return [...expected].flatMap(([read, place]) =>
    observed.has(read) ? between({ read, path: [] }, place, observed.get(read)) : [],
  );
}

function between({ read, path }: Location, one?: Place, other?: Place): Difference[] {
  const [expected = [], observed = []] = [one?.values, other?.values];
  const own = textOf(expected) === textOf(observed) ? [] : [{ read, path, expected, observed }];
  if (own[0] && (path.length === 0 || !isSameShape(expected, observed))) return own;
  if (!one || !other || one.parts === other.parts) return own;
  const parts = withChangedItem(one.parts, other.parts);
  const inner = [...new Set([...one.parts.keys(), ...parts.keys()])].flatMap((key) =>
    between({ read, path: [...path, key] }, one.parts.get(key), parts.get(key)),
  );
  return [...own, ...inner];
}

/** If one item is missing and one is new, they are one item with another value. This gives the new one the expected key. */
function withChangedItem(expected: Place["parts"], observed: Place["parts"]): Place["parts"] {
  const onlyIn = (one: Place["parts"], other: Place["parts"]) =>
    [...one.keys()].filter((key) => key.startsWith("[‹") && !other.has(key));
  const [missing, added] = [onlyIn(expected, observed), onlyIn(observed, expected)];
  if (missing.length !== 1 || added.length !== 1) return observed;
  return new Map(
    [...observed].map(([key, place]) => [key === added[0] ? missing.join() : key, place]),
  );
}

/** How many more values the trial has at this place. */
export function growthOf({ expected, observed }: Difference): number {
  return observed.length - expected.length;
}

export type Damage =
  | OutageLine["kind"]
  | "blocked-name"
  | "wrong-response"
  | "server-error"
  | "lost-effect"
  | "extra-effect"
  | "impossible-state"
  | "wrong-number";

/** The worst comes first, because `rankOf` uses the order of the keys. */
export const damageClasses: Readonly<Record<Damage, AnomalyClassText>> = {
  "unreadable-data": {
    title: "Unreadable data",
    meaning:
      "A read fails with a server error. It works in the controls, which have no race and no fault.",
  },
  "lost-effect": {
    title: "Lost effect",
    meaning:
      "A value or an object is missing. It is there in the controls, which have no race and no fault.",
  },
  "crashed-service": {
    title: "Crashed service",
    meaning: "A service exits after this trial, also after a fresh start of the system.",
  },
  "stopped-working": {
    title: "Outage",
    meaning:
      "Requests for fresh objects keep failing after this trial, also after a fresh start of the system.",
  },
  "unfinished-work": {
    title: "Unfinished work",
    meaning:
      "Background work stays pending after this trial, also after a fresh start of the system.",
  },
  "extra-effect": {
    title: "Extra data",
    meaning:
      "The trial has data that is absent without a race or a fault. A request took effect twice, left a trace, or failed to delete it.",
  },
  "impossible-state": {
    title: "Impossible state",
    meaning: "The requests left a state that they never leave without a race or a fault.",
  },
  "wrong-response": {
    title: "Wrong response",
    meaning: "Two requests got responses that they never get one after the other.",
  },
  "blocked-name": {
    title: "Blocked name",
    meaning: "An object is gone, but its name cannot be used again. In the controls, it can.",
  },
  "wrong-number": {
    title: "Wrong number",
    meaning: "A count or a sum differs from what the requests leave without a race or a fault.",
  },
  "server-error": {
    title: "Server error",
    meaning: "A request fails with a server error in a race, and never without one.",
  },
};

/** What a difference looks like. Reports and baselines name a finding after it. */
export function damageOf(difference: Difference): Damage {
  if (difference.source === "status") return "server-error";
  const isResponse = isOfResponse(difference) || difference.read.startsWith(responsePrefix);
  return isResponse ? "wrong-response" : stateDamageOf(difference);
}

export function stateDamageOf(difference: Difference): Damage {
  const { path, expected, observed, source } = difference;
  if (source === "name" || source === "retry") return "blocked-name";
  if (path.length === 0) return statusDamage(numberOf(expected), numberOf(observed));
  if (isItem(difference) && growthOf(difference) !== 0)
    return growthOf(difference) < 0 ? "lost-effect" : "extra-effect";
  if (marksOf(expected).some((one) => !marksOf(observed).includes(one))) return "lost-effect";
  const isNumeric = [...expected, ...observed].every(({ number }) => !Number.isNaN(number));
  return isNumeric ? "wrong-number" : "impossible-state";
}

function statusDamage(due: number, seen: number): Damage {
  if (seen >= 500) return "unreadable-data";
  if (seen < 400) return "extra-effect";
  return due < 400 ? "lost-effect" : "impossible-state";
}

export function rankOf(damage: Damage): number {
  return Object.keys(damageClasses).indexOf(damage);
}

/** The worst comes first. A field of the object says more than the same damage in a list. */
export function byDamage(one: Difference, other: Difference): number {
  return (
    rankOf(damageOf(one)) - rankOf(damageOf(other)) ||
    Number(isItem(one)) - Number(isItem(other)) ||
    one.path.length - other.path.length
  );
}
