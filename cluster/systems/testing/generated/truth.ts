// What a correct application does with one object, and whether any legal execution ends in a given state.
import { isDeepStrictEqual } from "node:util";

type Cell = { readonly ref?: string; readonly done?: boolean; readonly stamp?: string };
/** Undefined: the object does not exist. */
export type Stored =
  | {
      readonly main: Cell;
      readonly left: Cell;
      readonly right: Cell;
      readonly items: readonly Cell[];
    }
  | undefined;

export type Write = { readonly f: string; readonly cell: Cell };
/** `end` is infinite for a call that need not have taken effect. */
export type TimedWrite = Write & { readonly start: number; readonly end: number };

const empty = { main: {}, left: {}, right: {}, items: [] };

export function apply(state: Stored, { f, cell }: Write): Stored {
  const old = state ?? empty;
  if (f === "remove") return undefined;
  if (f === "create" || f === "replace" || f === "close") return { ...empty, main: cell };
  if (f === "add") return { ...old, items: [...old.items, cell].sort(byRef) };
  if (f === "drop") return { ...old, items: old.items.filter(({ ref }) => ref !== cell.ref) };
  return { ...old, [f]: cell };
}

function byRef(a: Cell, b: Cell): number {
  return String(a.ref).localeCompare(String(b.ref));
}

/** Tries every order that respects real time. With `mayIgnore`, a change to a missing object may have no effect. */
export function canEndIn(
  final: Stored,
  writes: readonly TimedWrite[],
  mayIgnore: boolean,
): boolean {
  const tried = new Set<string>();
  function from(state: Stored, left: readonly TimedWrite[]): boolean {
    if (left.every(({ end }) => end === Infinity) && isDeepStrictEqual(state, final)) return true;
    const situation = JSON.stringify([state, left.map((one) => writes.indexOf(one))]);
    if (tried.has(situation)) return false;
    tried.add(situation);
    return left.some((next) => {
      if (left.some(({ end }) => end < next.start)) return false;
      const rest = left.filter((one) => one !== next);
      const isIgnorable = mayIgnore && state === undefined && next.f !== "create";
      return from(apply(state, next), rest) || (isIgnorable && from(state, rest));
    });
  }
  // A write that replaces the object with a value that is not there cannot help, unless it must happen.
  const isUseless = ({ f, cell, end }: TimedWrite) =>
    end === Infinity && f === "create" && !isDeepStrictEqual(cell, final?.main);
  return from(
    undefined,
    writes.filter((one) => !isUseless(one)),
  );
}
