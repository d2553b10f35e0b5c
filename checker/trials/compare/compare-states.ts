// Lists the differences between a trial of `explore` (a race or a fault) and one legal state, which is the state of a control. A
// control sends the calls one after the other, without a fault. Its order names the actors that it runs, such as `01`.
import { fieldOf, type Location, parentOf, placesIn, valuesAt } from "../normalize/places.ts";
import { idText } from "../normalize/states.ts";
import { phrase, textOf } from "../normalize/values.ts";
import { type LearnedControls, type ObservedTrial, orderOf } from "./controls.ts";
import { byDamage, type Difference, damageOf, differences } from "./differences.ts";

export type IsIgnored = (difference: Difference) => boolean;

/** What a program writes when it has no value, such as the TTL of a key that never expires, or the invoice `INV-0`. */
const noValue = /^(-1|"[A-Z]+-0+")$/;

export function compareStates(
  trial: ObservedTrial,
  control: ObservedTrial,
  learned: LearnedControls,
  isIgnored: IsIgnored,
): Difference[] {
  // A call with an error may have created an object whose id the trial never learned.
  const unknownIds = Object.keys(control.ids).filter((name) => !(name in trial.ids));
  const needsUnknownId = ({ path, expected }: Difference) =>
    unknownIds.some(
      (name) => path.includes(`[id ${name}]`) || textOf(expected).includes(idText(name)),
    );
  const found = differences(control.state, trial.state).filter(
    (one) =>
      !isIgnored(one) &&
      !needsUnknownId(one) &&
      !isTrace(one, trial) &&
      !isOthersEffect(one, trial),
  );
  const unlike = trial.fault
    ? unlikeVarying(trial, learned.orders.get(orderOf(control)), learned)
    : [];
  const fields = found.map(fieldOf);
  return [
    ...found.sort(byDamage),
    ...unlike.filter((one) => !fields.includes(fieldOf(one))),
    ...failedChecks(trial, learned),
  ];
}

/** The effects without a value or an id of the trial may be those of other trials. */
function isOthersEffect({ read, path }: Difference, { reads }: ObservedTrial): boolean {
  return reads[read]?.isCounted === true && path.includes("[]");
}

/** If the `absent` of a rejected call is true, that call may leave harmless data behind, such as a cancelled order. */
function isTrace(difference: Difference, { reads, fault }: ObservedTrial): boolean {
  const { isAbsent, isStrict } = reads[difference.read] ?? {};
  // After a fault, an order may be absent although its price has left the wallet.
  const isOwn = !fault || isAbsent || ["", "404"].includes(textOf(difference.expected));
  return (
    Object.values(reads).some((one) => one.isAbsent) &&
    isOwn &&
    !isStrict &&
    !["unreadable-data", "lost-effect"].includes(damageOf(difference))
  );
}

/** The `expect` expressions that are false, although they held in every control that sent the whole pair. */
function failedChecks(
  { reads, calls, fault }: ObservedTrial,
  { orders }: LearnedControls,
): Difference[] {
  const controls = (fault ? ["0"] : ["01", "10"]).flatMap((order) => orders.get(order) ?? []);
  if (controls.length === 0 || calls.some(({ outcome }) => outcome !== "ok")) return [];
  const [expected, observed] = [phrase("true"), phrase("false")];
  return Object.entries(reads).flatMap(([read, { checks = {} }]) =>
    Object.keys(checks)
      .filter((call) => !checks[call] && controls.every((one) => one.reads[read]?.checks?.[call]))
      .map((call) => ({
        read,
        path: [`.expect of ${call}`],
        expected,
        observed,
        source: "expect",
      })),
  );
}

/** After a fault, a varying field must still equal the same id, and must not be what a program writes when it has no value. */
function unlikeVarying(
  trial: ObservedTrial,
  equals: readonly ObservedTrial[] = [],
  { varying }: LearnedControls,
): Difference[] {
  const textAt = ({ state }: ObservedTrial, place: Location) =>
    valuesAt(state, place).length === 1 ? textOf(valuesAt(state, place)) : "";
  const fields = placesIn(equals[0]?.state ?? new Map())
    .filter((place) => varying.has(fieldOf(place)))
    .map(({ read, path }) => ({
      read,
      path,
      all: equals.map((one) => textAt(one, { read, path })),
    }))
    .filter(({ all }) => new Set(all).size > 1 && all.every((one) => one && !noValue.test(one)));
  const ownerOf = (place: Location) => JSON.stringify(parentOf(place));
  return [...Map.groupBy(fields, ({ all }) => all.join()).values()].flatMap((equal) => {
    const ids = equal.filter((one) => one.path.at(-1) === ".id");
    return equal.flatMap(({ read, path, all }) => {
      const seen = textAt(trial, { read, path });
      // An object's own id and its number may only advance together.
      const target = ids.map(ownerOf).includes(ownerOf({ read, path })) ? undefined : ids[0];
      const id = target && textAt(trial, target);
      if (!seen || (id ? id === seen : !noValue.test(seen))) return [];
      const [due, other] = id
        ? [`the value of ${fieldOf(target)}`, `(another id: ${seen})`]
        : [`a value such as ${all[0]}`, `(${seen})`];
      return { read, path, expected: phrase(due), observed: phrase(other) };
    });
  });
}
