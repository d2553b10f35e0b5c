import { Document, isScalar, visit } from "yaml";
import { shortLine } from "./quote.ts";
import { freeName, type PlannedJourney } from "./steps.ts";

const inlineLengthMax = 100;

/** The keys `operations`, `journeys` and `explore` of a system file. */
export function formatJourneys(
  journeys: readonly PlannedJourney[],
  reads: readonly unknown[],
): string {
  const names = new Set(journeys.flatMap(({ steps }) => steps.map(({ name }) => name)));
  const single = journeys
    .flatMap(({ steps }) => (steps.length === 1 ? steps : []))
    .map(({ name, ...operation }) => [name, operation]);
  const longer = journeys
    .filter(({ steps }) => steps.length > 1)
    .map(({ name, steps }) => [freeName(name, names), steps]);
  const lines = reads.map((one) =>
    Object.keys(one ?? {}).join() === "http" ? Object(one).http : one,
  );
  const distinct = new Map(lines.map((one) => [JSON.stringify(one), one]));
  const steps =
    "\n# One client runs the steps in order. In later steps, a step's name stands for its `value`.";
  return [
    "\n# After the faults, `eventually` must hold for the last acknowledged write to each object.",
    single.length > 0 ? formatYaml({ operations: Object.fromEntries(single) }) : "",
    longer.length > 0 ? steps + formatYaml({ journeys: Object.fromEntries(longer) }) : "",
    "\n# `whitewater explore` compares these responses after two writes at once and after the same writes in sequence.",
    formatYaml({ explore: { reads: [...distinct.values()] } }),
  ].join("");
}

export function formatYaml(keys: object): string {
  if (Object.values(keys).every((value) => value === undefined)) return "";
  const document = new Document(keys, { aliasDuplicateObjects: false });
  visit(document, {
    Map(place, node, ancestors) {
      const isValue = place === "value" && ancestors.length > 3;
      node.flow = isValue && JSON.stringify(node).length <= inlineLengthMax;
    },
    Pair(place, { key }, ancestors) {
      if (isScalar(key))
        key.spaceBefore = "journeys" in keys && ancestors.length === 4 && place !== 0;
    },
  });
  return `\n${document.toString({ lineWidth: 0, blockQuote: false, doubleQuotedAsJSON: true })}`;
}

export function comment(title: string, lines: readonly string[]): string {
  if (lines.length === 0) return "";
  return `\n# ${title}\n${lines.map((line) => `#   ${shortLine(line)}\n`).join("")}`;
}
