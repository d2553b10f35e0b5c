import type { Dependency, IsolationAnomaly, IsolationCase, NamedTransaction } from "porcupine-ts";
import { operationsShownMax } from "../../../../reports/summary/anomaly-summary.ts";
import { formatValue, plural } from "../../../../reports/wording/describe.ts";

/** Where the invocation with this index is in the file, such as ` (line 7)`; empty if the index says that. */
export type PlaceOf = (index: number) => string;

type Argument = Partial<Pick<IsolationCase, "forced" | "cases">> & Pick<IsolationCase, "cycle">;

/** An argument by cases needs more transactions than a plain cycle, and is useless without them. */
const arguedMax = 8;

/** The transactions of an anomaly, and the argument that no order of them is valid. `why` is for an anomaly without one. */
export function isolationLines(
  isolation: IsolationAnomaly,
  { why, isExplained, placeOf }: { why: readonly string[]; isExplained: boolean; placeOf: PlaceOf },
): string[] {
  const { transactions, cycle, effect } = isolation;
  const argument = argumentLines(isolation);
  const isPlain = argument.length === cycle.length;
  const isListed = isExplained || transactions.length <= (isPlain ? operationsShownMax : arguedMax);
  const long = isPlain
    ? `A cycle of ${plural(cycle.length, "transaction")}. Pass --explain to list them.`
    : `${plural(transactions.length, "transaction")} have no valid order. Pass --explain to see why.`;
  return [
    ...(isListed ? transactions.map((one) => transactionLine(one, placeOf)) : []),
    ...(argument.length === 0 ? why : isListed ? argument : [long]),
    `Typical effect: ${effect}.`,
  ];
}

function transactionLine(transaction: NamedTransaction, placeOf: PlaceOf): string {
  const { index, process, outcome, operations } = transaction;
  const steps = operations.map((step) => step.map(formatValue).join(" ")).join(", ");
  return `T${index}${placeOf(index)}  client ${process}, ${outcome === "info" ? "unknown" : outcome}: ${steps}`;
}

function argumentLines({ forced = [], cycle, cases = [] }: Argument): string[] {
  const edges = cycle.map(edgeLine);
  return [
    ...forced.flatMap(({ order, otherwise }) => [
      `${order.reason}. The opposite order would close this cycle:`,
      ...indented(otherwise.map(edgeLine)),
    ]),
    ...(forced.length > 0 && cycle.length > 0
      ? ["That leaves this cycle:", ...indented(edges)]
      : edges),
    ...(cases.length > 0 ? ["Two writes can be in either order, and both orders fail."] : []),
    ...cases.flatMap((one, at) => [
      `Case ${at + 1}: ${one.assumed.reason}.`,
      ...indented(argumentLines(one)),
    ]),
  ];
}

function edgeLine({ reason }: Dependency): string {
  return `${reason}.`;
}

function indented(lines: readonly string[]): string[] {
  return lines.map((line) => `  ${line}`);
}
