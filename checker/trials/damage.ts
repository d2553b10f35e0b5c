import type { AnomalyClassText } from "../contracts/checker.ts";
import type { Observed } from "./controls.ts";
import { type OutageLine, placeholdersIn } from "./lines.ts";
import type { Difference } from "./states.ts";

export type Damage =
  | OutageLine["kind"]
  | "blocked-name"
  | "lost-effect"
  | "extra-effect"
  | "impossible-state"
  | "wrong-number";

/** The worst comes first. */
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
    meaning: "A service exits after this trial, also in a fresh boot.",
  },
  "stopped-working": {
    title: "Outage",
    meaning: "Requests for fresh objects keep failing after this trial, also in a fresh boot.",
  },
  "unfinished-work": {
    title: "Unfinished work",
    meaning: "Background work stays pending after this trial, also in a fresh boot.",
  },
  "extra-effect": {
    title: "Extra data",
    meaning:
      "The trial has data that the controls lack. A call took effect twice, left a trace, or failed to delete it.",
  },
  "impossible-state": {
    title: "Impossible state",
    meaning: "The calls left a state that they never leave without a race or a fault.",
  },
  "blocked-name": {
    title: "Blocked name",
    meaning: "An object is gone, but its name cannot be used again. In the controls, it can.",
  },
  "wrong-number": {
    title: "Wrong number",
    meaning: "A count or a sum differs from what the calls leave without a race or a fault.",
  },
};

export function isItem({ path }: Difference): boolean {
  return path.at(-1)?.startsWith("[") === true;
}

export function damageOf(difference: Difference): Damage {
  const { path, expected, observed } = difference;
  const [due, seen] = [expected.join(), observed.join()];
  if (path[0] === ".outcome") return "blocked-name";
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
    /^\.id$|(partition|shard|worker)_?id|duration|elapsed|latency|took|attempt|retries/i.test(name);
  return isMeasure && damageOf(difference) === "wrong-number";
}

/** The worst comes first. A field of the object says more than the same damage in a list. */
export function byDamage(one: Difference, other: Difference): number {
  return (
    rankOf(damageOf(one)) - rankOf(damageOf(other)) ||
    Number(mayBeHarmless(one)) - Number(mayBeHarmless(other)) ||
    Number(isItem(one)) - Number(isItem(other)) ||
    one.path.length - other.path.length
  );
}

export function rankOf(damage: Damage): number {
  return Object.keys(damageClasses).indexOf(damage);
}

/** What the differences from one legal state mean. With none in `wrong`, the trial ended in that state. */
export type Judgement = {
  readonly wrong: readonly Difference[];
  /** Why a correct application may cause them too, as a clause. */
  readonly doubt?: string | undefined;
  /** The differences that a fault excuses. */
  readonly excused?: readonly Difference[];
};

/** What keeps a trial from passing, although it compares equal to a legal state. With a `doubt`, it is no finding. */
export type Flaw = { readonly differences: readonly [Difference]; readonly doubt?: string };

export type Judge = (trial: Observed, nearest: Observed, all: readonly Difference[]) => Judgement;
