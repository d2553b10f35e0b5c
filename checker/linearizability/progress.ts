import { formatCount, plural } from "../base/plural.ts";
import type { OpenOperation, Progress } from "../contracts/checker.ts";
import type { Model } from "../contracts/model.ts";
import type { Operation } from "../history/operation.ts";
import { never, type Operations, operationAt } from "../history/operations.ts";
import type { Undecided } from "./decision.ts";
import type { SearchProgress } from "./search/search-progress.ts";

/** The maximum number of open operations listed. */
export const listedMax = 16;
/** The maximum number of open operations named in a summary, and the maximum length of each. */
const namedMax = 3;
const textMax = 100;

/** The progress of a partition whose search never started. */
export function notBegun(model: Model, operations: Operations, rows: Int32Array): SearchProgress {
  let of = 0;
  let due = -1;
  let end: number = never;
  for (let place = 0; place < rows.length; place++) {
    const returned = operations.return[rows[place] ?? 0] ?? never;
    if (returned === never) continue;
    of++;
    if (returned > end) continue;
    end = returned;
    due = place;
  }
  const open: number[] = [];
  for (let place = 0; place < rows.length && due !== -1; place++) {
    if ((operations.call[rows[place] ?? 0] ?? never) > end) break;
    if (place !== due) open.push(place);
  }
  const state = model.describeState(model.init());
  return { ordered: 0, of, state, due, open: Int32Array.from(open) };
}

/** How far a decision got before its budget ran out, as the model describes it. */
export function progressOf(
  model: Model,
  operations: Operations,
  { rows, progress, undecided }: Undecided,
): Progress {
  const { ordered, of, state, due, open } = progress;
  const rowOf = (place: number): number => rows[place] ?? 0;
  const describeAt = (place: number): OpenOperation =>
    openOperation(model, operationAt(operations, rowOf(place)));
  const key = model.partitionByKey ? operations.keys[operations.key[rowOf(0)] ?? -1] : undefined;
  return {
    ...(key === undefined ? {} : { key }),
    ordered,
    of,
    state,
    undecidedKeys: undecided,
    openCount: open.length,
    due: due === -1 ? null : describeAt(due),
    open: Array.from(open.subarray(0, listedMax), describeAt),
  };
}

export function openOperation(model: Model, operation: Operation): OpenOperation {
  return { index: operation.index, text: model.describeOperation(operation) };
}

/** Summarizes progress: how many of the key's operations were ordered, and which were open. */
export function describeProgress({
  key,
  ordered,
  of,
  state,
  due,
  open,
  openCount,
  undecidedKeys,
}: Progress): string {
  const where = key === undefined ? "" : ` on key ${key}`;
  const far = `ordered ${formatCount(ordered)} of ${plural(of, "completed operation")}${where}, state ${clip(state)}`;
  const inFlight =
    openCount === 0 ? "nothing else in flight" : `also in flight: ${describeOpen(open, openCount)}`;
  const next = due === null ? "" : `; next to complete: ${describeOperation(due)}, ${inFlight}`;
  return `${far}${next}; ${plural(undecidedKeys, "key")} undecided`;
}

/** The first few of `count` operations. */
export function describeOpen(open: readonly OpenOperation[], count: number): string {
  const named = open.slice(0, namedMax).map(describeOperation);
  const others = count - named.length;
  return others > 0 ? `${named.join(", ")} and ${others} more` : named.join(", ");
}

export function describeOperation({ index, text }: OpenOperation): string {
  return `op ${index} (${clip(text)})`;
}

function clip(text: string): string {
  return text.length > textMax ? `${text.slice(0, textMax)}...` : text;
}
