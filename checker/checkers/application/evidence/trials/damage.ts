import type { AnomalyClassText } from "../../../../contracts/checker.ts";
import { placeholdersIn } from "./lines.ts";
import type { Difference } from "./states.ts";

export type Damage =
  | "unreadable-data"
  | "lost-effect"
  | "extra-effect"
  | "impossible-state"
  | "wrong-number";

/** The worst comes first. */
export const damageClasses: Readonly<Record<Damage, AnomalyClassText>> = {
  "unreadable-data": {
    title: "Unreadable data",
    meaning: "A read fails with a server error. It works if the calls run one at a time.",
  },
  "lost-effect": {
    title: "Lost effect",
    meaning: "A value or an object is missing. It is there if the calls run one at a time.",
  },
  "extra-effect": {
    title: "Extra effect",
    meaning: "A call took effect twice, or left data that it does not leave on its own.",
  },
  "impossible-state": {
    title: "Impossible state",
    meaning: "The calls left a state that they never leave if they run one at a time.",
  },
  "wrong-number": {
    title: "Wrong number",
    meaning: "A count or a sum differs from what the calls leave if they run one at a time.",
  },
};

export function isItem({ path }: Difference): boolean {
  return path.at(-1)?.startsWith("[") === true;
}

export function damageOf(difference: Difference): Damage {
  const { path, expected, observed } = difference;
  const [due, seen] = [expected.join(), observed.join()];
  if (path.length === 0) {
    if (Number(seen) >= 500) return "unreadable-data";
    if (Number(seen) >= 400) return Number(due) < 400 ? "lost-effect" : "impossible-state";
    return "extra-effect";
  }
  if (isItem(difference) && observed.length !== expected.length)
    return observed.length < expected.length ? "lost-effect" : "extra-effect";
  if (placeholdersIn(due).some((one) => !seen.includes(one))) return "lost-effect";
  const isNumeric = [...expected, ...observed].every((one) => /^"?-?[\d.]+"?$/.test(one));
  return isNumeric ? "wrong-number" : "impossible-state";
}

/** A correct application may record that a call waited or was retried, and a retry may skip an id. */
export function mayBeHarmless(difference: Difference): boolean {
  const name = difference.path.at(-1) ?? "";
  const isMeasure =
    /[a-z](Ms|_ms)$/.test(name) ||
    /^\.id$|duration|elapsed|latency|took|attempt|retries/i.test(name);
  return isMeasure && damageOf(difference) === "wrong-number";
}

/** The worst comes first. A field of the object says more than the same damage in a list. */
export function byDamage(one: Difference, other: Difference): number {
  const rankOf = (of: Difference) => Object.keys(damageClasses).indexOf(damageOf(of));
  return (
    rankOf(one) - rankOf(other) ||
    Number(mayBeHarmless(one)) - Number(mayBeHarmless(other)) ||
    Number(isItem(one)) - Number(isItem(other)) ||
    one.path.length - other.path.length
  );
}
