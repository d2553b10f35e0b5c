import type { ExplorationStats } from "porcupine-ts/internal";
import { groupBy } from "../../group-by.ts";
import { printable } from "../../wording/describe.ts";
import { type ResultView, type ShownStatus, shownStatus, statusWords } from "./trial-view.ts";

// Builds the matrix of pairs in the report of `whitewater explore`. A pair is two actors (requests or background jobs) that ran
// at the same time. The same two actors can be paired in several scenarios.

type Pair = ExplorationStats["pairs"][number];

/** All pairs of two actors, including their scenarios. `finding` is the number of the worst one. */
type MatrixCell = {
  readonly status: ShownStatus;
  readonly title: string;
  readonly finding: number | undefined;
};

/** A cell is null if the two were not paired. */
export type PairMatrix = {
  readonly columns: readonly string[];
  readonly rows: readonly (readonly [actor: string, cells: readonly (MatrixCell | null)[]])[];
};

export function pairInWords({ text, name }: Pair): string {
  return printable(text ?? name);
}

/** The writes come before the reads and the workers. The earlier actor of a pair is its column, so most reads need none. */
export function pairMatrix(
  { pairs, operations }: Pick<ExplorationStats, "pairs" | "operations">,
  findings: readonly ResultView[],
): PairMatrix {
  const isWrite = (f: string) => Number(Object.hasOwn(operations, f));
  const byPlace = (a: string, b: string) =>
    isWrite(b) - isWrite(a) || a.localeCompare(b, "en", { numeric: true });
  const actorsAt = (side: number) =>
    [...new Set(pairs.flatMap((pair) => pair.operations.toSorted(byPlace)[side] ?? []))].sort(
      byPlace,
    );
  const cells = new Map(
    groupBy(pairs, (pair) => JSON.stringify(pair.operations.toSorted(byPlace))).map((same) => {
      const finding = findings.find((one) => same.some(({ name }) => one.pairs?.includes(name)));
      const lines = same.map((pair) => `${pairInWords(pair)}: ${statusWords[shownStatus(pair)]}`);
      const cell = { status: statusOf(same), title: lines.join("\n"), finding: finding?.number };
      return [JSON.stringify(same[0].operations.toSorted(byPlace)), cell];
    }),
  );
  const columns = actorsAt(0);
  return {
    columns: columns.map(printable),
    rows: actorsAt(1).map((row) => [
      printable(row),
      columns.map((column) => cells.get(JSON.stringify([column, row])) ?? null),
    ]),
  };
}

/** Damage in any scenario counts, and a tick needs all of them. */
function statusOf(same: readonly Pair[]): ShownStatus {
  const all = new Set(same.map(shownStatus));
  const worst = (["broken", "undecided"] as const).find((status) => all.has(status));
  return worst ?? (all.size === 1 ? ([...all][0] as ShownStatus) : "partial");
}
