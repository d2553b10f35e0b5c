import type { CheckResult, WitnessEvent } from "porcupine-ts";
import type { LinearizableWitness } from "porcupine-ts/node";
import { plural } from "../../../../reports/wording/describe.ts";
import type { PlaceOf } from "./isolation-lines.ts";

type TransactionWitness = { readonly level: string; readonly events: readonly WitnessEvent[] };

const eventsShownMax = 200;

/** The order that proves a valid result. A result without one names its limitation in the summary. */
export function witnessLines({ stats = {} }: CheckResult, placeOf: PlaceOf): string[] {
  const witness = stats["witness"] as TransactionWitness | LinearizableWitness | undefined;
  if (witness === undefined) return [];
  return [
    "",
    ...("events" in witness ? eventLines(witness, placeOf) : stepLines(witness, placeOf)),
  ];
}

function eventLines({ level, events }: TransactionWitness, placeOf: PlaceOf): string[] {
  const shown = events.slice(0, eventsShownMax).map(({ index, event }) => {
    return `T${index}${placeOf(index)}${event === "run" ? "" : ` ${event}s`}`;
  });
  return [
    `  Witness order for ${level}:`,
    `    ${shown.join(", ")}`,
    ...rest(events.length - shown.length),
  ];
}

function stepLines({ orders, steps }: LinearizableWitness, placeOf: PlaceOf): string[] {
  const lines = steps.flatMap(({ key, index, text, state }, at) => [
    ...(at > 0 && steps[at - 1]?.key === key
      ? []
      : [`  Witness order${key === undefined ? "" : ` for key ${key}`}:`]),
    `    op ${index}${placeOf(index)}  ${text}; state ${state}`,
  ]);
  const count = orders.reduce((sum, { indexes }) => sum + indexes.length, 0);
  return [...lines, ...rest(count - steps.length)];
}

function rest(count: number): string[] {
  const more = plural(count, "more step");
  return count > 0 ? [`    and ${more}. Add --json for the whole order, in stats.witness.`] : [];
}
