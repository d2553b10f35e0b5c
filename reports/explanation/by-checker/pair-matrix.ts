import type { ExplorationStats } from "porcupine-ts";
import { groupBy } from "../../group-by.ts";
import type { CheckerResult } from "../../result.ts";
import { printable } from "../../wording/describe.ts";
import { explorationIn, statusWords, trialFindings } from "./trial-view.ts";

type Pair = ExplorationStats["pairs"][number];

/** All pairs of two actors, including their scenarios. `finding` is the number of the worst one. */
type MatrixCell = {
  readonly status: Pair["status"];
  readonly title: string;
  readonly finding?: number;
};

/** Row `i` has the cells of the actors 0 to `i`. A cell is null if the two were not paired. */
export type PairMatrix = {
  readonly actors: readonly string[];
  readonly rows: readonly (readonly (MatrixCell | null)[])[];
};

/** The writes come before the reads and the workers. */
export function pairMatrix(checks: readonly CheckerResult[]): PairMatrix {
  const { pairs = [], operations = {} } = explorationIn(checks) ?? {};
  const findings = trialFindings(checks);
  const isWrite = (f: string) => Number(Object.hasOwn(operations, f));
  const actors = [...new Set(pairs.flatMap((pair) => pair.operations))].sort(
    (a, b) => isWrite(b) - isWrite(a) || a.localeCompare(b, "en", { numeric: true }),
  );
  const keyOf = (both: readonly string[]) => JSON.stringify(both.toSorted());
  const cells = new Map(
    groupBy(pairs, (pair) => keyOf(pair.operations)).map((same) => {
      const at = findings.findIndex((one) => same.some(({ name }) => one.pairs.includes(name)));
      const title = same.map(({ name, status }) => `${name}: ${statusWords[status]}`).join(", ");
      const cell = { status: statusOf(same), title: printable(title) };
      return [keyOf(same[0].operations), { ...cell, ...(at >= 0 && { finding: at + 1 }) }];
    }),
  );
  return {
    actors: actors.map(printable),
    rows: actors.map((one, at) =>
      actors.slice(0, at + 1).map((other) => cells.get(keyOf([one, other])) ?? null),
    ),
  };
}

/** Damage in any scenario counts. But a scenario that passes says nothing about its plain pair. */
function statusOf(same: readonly Pair[]): Pair["status"] {
  const plain = same.filter(({ scenario, kind }) => !scenario && kind === "race");
  const has = (some: readonly Pair[], wanted: string) =>
    some.some(({ status }) => status === wanted);
  if (has(same, "broken")) return "broken";
  if (has(same, "undecided")) return "undecided";
  return has(plain[0] ? plain : same, "held") ? "held" : "untested";
}
