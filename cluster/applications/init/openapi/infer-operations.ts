import type { InferredOperations } from "../application-template.ts";
import { comment, formatJourneys, formatYaml } from "../format-steps.ts";
import { shortLine } from "../quote.ts";
import { planTest } from "./plan-test.ts";
import { readDescription } from "./read-description.ts";

/** The part of a system file that follows from an OpenAPI description. Throws an `InputError` or a `WorkloadError`. */
export function inferOperations(file: string, paths: readonly string[]): InferredOperations {
  const plan = planTest(readDescription(file), paths);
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
    operations: journeys.length > 0 ? formatJourneys(journeys, plan.reads) : undefined,
    leftOut: comment("These operations of the description were left out.", leftOut),
    advice: [
      summary + (groups.length > 0 ? " The end of the file lists what was left out." : ""),
      ...notes,
    ].map(shortLine),
  };
}

/** A shortened list then names as many resources as possible. */
function creationsFirst(a: string, b: string): number {
  return Number(b.startsWith("POST")) - Number(a.startsWith("POST"));
}

function shorten(lines: readonly string[], most: number): readonly string[] {
  return lines.length > most ? [...lines.slice(0, most), `and ${lines.length - most} more`] : lines;
}
