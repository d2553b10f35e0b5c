import type { OperationSink, SinkEvent } from "porcupine-ts";
import { outcomes as readOutcomes } from "porcupine-ts/internal";
import type { FileFacts } from "porcupine-ts/node";
import { OperationTable } from "../operations/operation-table.ts";
import { TableBuilder } from "../operations/table-builder.ts";
import { type ValueColumns, valueForms } from "../operations/value-columns.ts";
import { formatCount, formatTook, plural } from "../wording/describe.ts";
import { nsPerPosition } from "../wording/notation.ts";

// Reads the history of `check --report` into a table of operations, and decides whether the timeline can use its times. If not,
// the axis shows positions: the order of the events in the file.

/** Reads a history into a sink as its check did. */
export type ReadInto = (sink: OperationSink & { readonly count: number }) => {
  readonly integersMax: number | null;
};

/** A browser needs several seconds and about a gigabyte for a page at these limits. */
export const drawnMax = { operations: 1_000_000, valueCharacters: 100_000_000 };

/** Times that span less than this are probably counters or another unit, and would all be printed as 0.00 s. */
const spanMinNs = 10e6;

/** With more clients, the timeline has no room to name each lane, so clients share lanes as in a run. */
const ownLanesMax = 28;

export type HistoryTable = {
  /** The operations on the axis that the page shows. */
  readonly table: OperationTable;
  /** The operations by position, which orders events with equal times as the checker does. */
  readonly byPosition: OperationTable;
  /** The history's time at the start of the axis. Null if the axis shows positions. */
  readonly originNs: number | null;
  /** Sentences about the axis. */
  readonly notes: readonly string[];
};

type Reading = Pick<FileFacts, "knownOrder"> & {
  /** The checker named operations by their position, and not by the `index` in the file. */
  readonly isRenumbered?: boolean;
};

/** The history exceeds `drawnMax`. The message completes the sentence "The history has". */
export class TooLarge extends Error {}

export function refuseTooMany(operations: number): void {
  if (operations <= drawnMax.operations) return;
  throw new TooLarge(`more than ${plural(drawnMax.operations, "operation")}`);
}

/** Builds a table by position, and keeps the times aside, because only the whole history shows whether they are usable. */
class PositionBuilder extends TableBuilder {
  readonly calls: number[] = [];
  readonly returns: (number | null)[] = [];
  readonly #isRenumbered: boolean;
  #position = -1;
  #measured = 0;
  #characters = 0;

  constructor(isRenumbered: boolean) {
    super();
    this.#isRenumbered = isRenumbered;
  }

  get count(): number {
    return this.calls.length;
  }

  override onCall(event: SinkEvent): number {
    refuseTooMany(this.calls.push(event.time));
    this.#measureValues();
    this.returns.push(null);
    this.#position = event.position;
    const index = this.#isRenumbered ? event.position : event.index;
    return super.onCall({ ...event, index, time: event.position * nsPerPosition });
  }

  override onReturn(row: number, event: SinkEvent): void {
    this.returns[row] = event.time;
    // The checker gives a timeout no position, but its line follows the previous event.
    this.#position = event.outcome === readOutcomes.open ? this.#position + 1 : event.position;
    super.onReturn(row, { ...event, time: this.#position * nsPerPosition });
  }

  #measureValues(): void {
    while (this.#measured < this.values.count) {
      this.#characters += this.values.text(this.#measured++).length;
    }
    if (this.#characters <= drawnMax.valueCharacters) return;
    throw new TooLarge(`more than ${drawnMax.valueCharacters / 1e6} MB of values`);
  }
}

/** Throws `TooLarge`, and whatever `read` throws. */
export function readHistoryTable(
  read: ReadInto,
  { knownOrder = "real-time", isRenumbered = false }: Reading = {},
): HistoryTable {
  const builder = new PositionBuilder(isRenumbered);
  const { integersMax } = read(builder);
  const columns = builder.finish();
  const byPosition = new OperationTable({
    ...columns,
    ...(integersMax !== null && integerValues(columns)),
    isLanePerClient: new Set(columns.process).size <= ownLanesMax,
  });
  if (knownOrder !== "real-time") {
    const note =
      "The history does not record when transactions ran, so the report draws them in the order of the file. Transactions of different clients may have run in any order.";
    return { table: byPosition, byPosition, originNs: null, notes: [note] };
  }
  const { calls, returns } = builder;
  const times = [...calls, ...returns.filter((time) => time !== null)];
  const first = times.reduce((a, b) => Math.min(a, b), Infinity);
  const span = times.reduce((a, b) => Math.max(a, b), -Infinity) - first;
  const problem = problemOfTimes(builder, times, span);
  if (problem !== null) {
    const note = `${problem}, so the report draws its events in order, one position apart. The length of a bar is not a duration.`;
    return { table: byPosition, byPosition, originNs: null, notes: [note] };
  }
  // Wall-clock times would leave the axis empty, except for its last pixel.
  const originNs = first < 0 || first > span ? first : 0;
  const call = Float64Array.from(calls, (time) => time - originNs);
  const took = Float64Array.from(returns, (time, row) =>
    time === null ? -1 : time - (calls[row] as number),
  );
  const notes = originNs === 0 ? [] : ["Times count from the first operation."];
  return { table: new OperationTable({ ...byPosition, call, took }), byPosition, originNs, notes };
}

function problemOfTimes(
  { calls, returns }: PositionBuilder,
  times: readonly number[],
  span: number,
): string | null {
  const missing = times.filter(Number.isNaN).length;
  if (missing === times.length) return "The history has no times";
  if (missing > 0) return `The time of ${plural(missing, "event")} is missing or goes backwards`;
  if (span < spanMinNs) {
    const length = span < 1e6 ? `${formatCount(Math.round(span))} ns` : formatTook(span);
    return `The history's times span only ${length}`;
  }
  const instant = calls.filter((time, row) => time === returns[row]).length;
  return instant > calls.length / 2 ? "The history's clock is too coarse for its operations" : null;
}

/** For a format whose values are their own ids. The page embeds every id, so they are renumbered without gaps. */
function integerValues(table: OperationTable): Pick<OperationTable, "input" | "output" | "texts"> {
  const ids = new Map<number, number>([[0, 0]]);
  const idOf = (value: number): number => ids.get(value) ?? ids.set(value, ids.size).size - 1;
  const [input, output] = [table.input, table.output].map(({ form, a, b }) => ({
    form,
    a: a.map(idOf),
    b: b.map((value, row) => (form[row] === valueForms.pair ? idOf(value) : value)),
  })) as [ValueColumns, ValueColumns];
  const values = [...ids.keys()];
  const text = (id: number): string => (id === 0 ? "null" : String(values[id]));
  return { input, output, texts: { count: ids.size, text } };
}
