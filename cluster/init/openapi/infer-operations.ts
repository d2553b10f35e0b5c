import { Document, isScalar, visit } from "yaml";
import type { InferredOperations } from "../application-template.ts";
import { freeName } from "./journey.ts";
import { type Plan, planTest } from "./plan-test.ts";
import { shortLine } from "./quote.ts";
import { readDescription } from "./read-description.ts";

const inlineLengthMax = 100;

/** The part of a system file that follows from an OpenAPI description. Throws an `InputError` or a `WorkloadError`. */
export async function inferOperations(
  file: string,
  paths: readonly string[],
): Promise<InferredOperations> {
  const plan = planTest(await readDescription(file), paths);
  const { login, journeys, usedCount, totalCount } = plan;
  // A user who selects paths wants to know about each of them.
  const listedMax = paths.length > 0 ? Infinity : 6;
  const notes = shorten(plan.notes, listedMax);
  const groups = [...plan.leftOut].filter(([, labels]) => labels.length > 0);
  const leftOut = groups.flatMap(([reason, labels]) => [
    `${reason}:`,
    ...shorten(labels.toSorted(creationsFirst), listedMax).map((label) => `  ${label}`),
  ]);
  const summary =
    journeys.length > 0
      ? `The file uses ${usedCount} of the ${totalCount} operations in ${file}.`
      : `No write in ${file} could be paired with a read of its object, as POST /orders is with GET /orders/{id}.`;
  return {
    login: comment("To do:", notes) + formatYaml({ users: login.users, headers: login.headers }),
    operations: journeys.length > 0 ? formatJourneys(plan) : undefined,
    leftOut: comment("These operations of the description were left out.", leftOut),
    advice: [
      summary + (groups.length > 0 ? " The end of the file lists what was left out." : ""),
      ...notes,
    ].map(shortLine),
  };
}

function formatJourneys({ journeys, reads }: Plan): string {
  const names = new Set(journeys.flatMap(({ steps }) => steps.map(({ name }) => name)));
  const single = journeys
    .flatMap(({ steps }) => (steps.length === 1 ? steps : []))
    .map(({ name, ...operation }) => [name, operation]);
  const longer = journeys
    .filter(({ steps }) => steps.length > 1)
    .map(({ resource, steps }) => [freeName(resource.noun, names), steps]);
  const steps =
    "\n# One client runs the steps in order. In later steps, a step's name stands for its `value`.";
  return [
    "\n# After the faults, `eventually` must hold for the last acknowledged write to each object.",
    single.length > 0 ? formatYaml({ operations: Object.fromEntries(single) }) : "",
    longer.length > 0 ? steps + formatYaml({ journeys: Object.fromEntries(longer) }) : "",
    "\n# `whitewater explore` compares these responses after two writes at once and after the same writes in sequence.",
    formatYaml({ explore: { reads } }),
  ].join("");
}

function formatYaml(keys: object): string {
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

/** A shortened list then names as many resources as possible. */
function creationsFirst(a: string, b: string): number {
  return Number(b.startsWith("POST")) - Number(a.startsWith("POST"));
}

function shorten(lines: readonly string[], most: number): readonly string[] {
  return lines.length > most ? [...lines.slice(0, most), `and ${lines.length - most} more`] : lines;
}

function comment(title: string, lines: readonly string[]): string {
  if (lines.length === 0) return "";
  return `\n# ${title}\n${lines.map((line) => `#   ${shortLine(line)}\n`).join("")}`;
}
