import { canonicalJson } from "../../../base/json.ts";
import { formatCount, plural } from "../../../base/plural.ts";
import type { Anomaly } from "../../../contracts/anomaly.ts";
import type { Operations } from "../../../history/operations.ts";
import { anomalyAt } from "../findings.ts";
import { nodesOf, type Side } from "./replica-reads.ts";

const elementsMax = 3;
const textMax = 60;

/**
 * Describes replicas that differ, for `convergence`. A side is the reads of one key that returned the same value. The first side
 * counts as right, and the others as diverged.
 */
export function describeDivergence(operations: Operations, sides: readonly Side[]): Anomaly {
  const texts = contrast(sides.map(({ value }) => value));
  const columns = sides.map(({ reads }) => nodesOf(reads).join(", "));
  const [right = "", ...wrong] = columns.map((nodes, at) => `${nodes} returned ${texts[at]}`);
  const rows = sides.map(({ reads }) => reads[0]?.row ?? 0);
  const [, row = 0] = rows;
  const cells = texts.map((text, at) => ({ text, ...(at > 0 && { mark: "wrong" as const }) }));
  return anomalyAt(operations, row, {
    kind: "diverged",
    nodes: nodesOf(sides.slice(1).flatMap(({ reads }) => reads)),
    related: rows,
    expected: `the same value on every replica (${right})`,
    observed: wrong.join(", and "),
    reason: `${wrong.join(", and ")}, but ${right}`,
    story: {
      title: "What each replica returned in the last round of reads",
      columns,
      rows: [{ at: operations.returnTime[row] ?? 0, cells }],
    },
  });
}

/** Long lists and strings are reduced to where they differ. */
function contrast(values: readonly unknown[]): string[] {
  if (values.every(Array.isArray)) {
    return contrastLists(values.map((list) => list.map((one) => canonicalJson(one))));
  }
  const texts = values.map((value) => canonicalJson(value));
  const from = Math.max(0, firstDifference(texts) - textMax / 2);
  return texts.map((text) => {
    const end = text.length > from + textMax ? "..." : "";
    return `${from > 0 ? "..." : ""}${text.slice(from, from + textMax)}${end}`;
  });
}

function contrastLists(lists: readonly string[][]): string[] {
  const all = [...new Set(lists.flat())];
  const missing = lists
    .map((list) => new Set(list))
    .map((own) => all.filter((one) => !own.has(one)));
  const at = missing.some(({ length }) => length > 0) ? null : firstDifference(lists);
  return lists.map((list, side) => {
    const size = plural(list.length, "element");
    if (at !== null) return `${size} with ${list[at] ?? "nothing"} at position ${at + 1}`;
    const lacks = missing[side] ?? [];
    const more =
      lacks.length > elementsMax ? ` and ${formatCount(lacks.length - elementsMax)} more` : "";
    return lacks.length === 0
      ? size
      : `${size} (missing ${lacks.slice(0, elementsMax).join(", ")}${more})`;
  });
}

function firstDifference([first = [], ...others]: readonly ArrayLike<string>[]): number {
  let at = 0;
  while (at < first.length && others.every((other) => other[at] === first[at])) at++;
  return at;
}
