import type { Column } from "../../base/grown.ts";
import type { Model } from "../../contracts/model.ts";
import type { Operation } from "../../history/operation.ts";
import {
  forms,
  never,
  type Operations,
  operationAt,
  outcomes,
  type ValueColumn,
} from "../../history/operations.ts";
import type { Values } from "../../history/values.ts";
import { noStop, stopSignal } from "../search/machines/machine.ts";

/**
 * The history of one partition with `kept` unchanged and everything else relaxed. Every other observer is dropped, and every
 * other mutation may take effect (with its recorded result) at any time after its call, or never. Any order of the original is
 * an order of the relaxed history, so if the relaxed history has none, neither has the original. Mutations called after the
 * last return of `kept` are omitted because they change nothing.
 *
 * With `areOthersTimely`, every other mutation takes effect before its return, or never.
 */
export function relax(
  model: Model,
  operations: Operations,
  rows: Int32Array,
  kept: Iterable<number>,
  areOthersTimely = false,
): Operations {
  const places = new Map(Array.from(rows, (row, place) => [row, place]));
  const keptPlaces = Array.from(kept, (row) => {
    const place = places.get(row);
    if (place === undefined) throw new RangeError(`row ${row} is not in this partition`);
    return place;
  });
  const relaxation = new Relaxation(model, operations, rows, areOthersTimely);
  return { ...operations, ...relaxation.keep(keptPlaces) };
}

/** Rows processed between two polls of `shouldStop`. */
const rowsUnasked = 4096;

/** The operations of one partition, to be relaxed again and again. A place is a position in `rows`. */
export class Relaxation {
  readonly rows: Int32Array;
  /** The operations of the rows, by place. */
  readonly operations: Operations;
  /**
   * Every operation twice: as recorded in row `2 * place`, and relaxed in the next row. Each relaxed history is a choice among
   * these rows, so an engine is prepared once for all of them, and no column is copied.
   */
  #variants: Operations | undefined;
  readonly isObserver: Uint8Array;
  readonly areOthersTimely: boolean;
  readonly #objects: (Operation | undefined)[];
  readonly #isKept: Uint8Array;
  readonly #chosen: Int32Array;

  /** `rows` must be in call order. Throws `stopSignal` if `shouldStop` returns true. */
  constructor(
    model: Model,
    operations: Operations,
    rows: Int32Array,
    areOthersTimely: boolean,
    shouldStop: () => boolean = noStop,
  ) {
    this.rows = rows;
    this.areOthersTimely = areOthersTimely;
    this.operations = select(operations, rows, model.partitionByKey);
    this.isObserver = new Uint8Array(rows.length);
    for (let place = 0; place < rows.length; place++) {
      if (place % rowsUnasked === rowsUnasked - 1 && shouldStop()) throw stopSignal;
      this.isObserver[place] = model.isObserver(operationAt(this.operations, place)) ? 1 : 0;
    }
    this.#objects = new Array(rows.length);
    this.#isKept = new Uint8Array(rows.length);
    this.#chosen = new Int32Array(rows.length);
  }

  get variants(): Operations {
    this.#variants ??= this.#copy(new Int32Array(2 * this.rows.length).map((_, row) => row));
    return this.#variants;
  }

  /** The recorded operation at a place, as an object. */
  at(place: number): Operation {
    this.#objects[place] ??= operationAt(this.operations, place);
    return this.#objects[place];
  }

  /** The rows of `variants` that form the relaxed history, in call order. The next call overwrites them. */
  choose(kept: readonly number[]): Int32Array {
    const { call, return: ends, count } = this.operations;
    const isKept = this.#isKept.fill(0);
    let end = -1;
    for (const place of kept) {
      isKept[place] = 1;
      end = Math.max(end, ends[place] ?? -1);
    }
    let length = 0;
    for (let place = 0; place < count && (call[place] ?? 0) <= end; place++) {
      if (isKept[place] === 1) this.#chosen[length++] = 2 * place;
      else if (this.isObserver[place] === 0) this.#chosen[length++] = 2 * place + 1;
    }
    return this.#chosen.subarray(0, length);
  }

  /** The relaxed history as columns of its own. */
  keep(kept: readonly number[]): Operations {
    return this.#copy(this.choose(kept));
  }

  #copy(variants: Int32Array): Operations {
    const copy = pick(this.operations, variants.map(placeOf));
    for (let row = 0; row < copy.count; row++) {
      if ((variants[row] ?? 0) % 2 === 0) continue;
      // The operation keeps its result. A missing result means null if it was acknowledged, and unknown otherwise.
      const hasNone = copy.output.form[row] === forms.none;
      if (hasNone && copy.outcome[row] === outcomes.ok) copy.output.form[row] = forms.plain;
      copy.error[row] = 0;
      if (this.areOthersTimely) {
        if (copy.return[row] !== never) copy.outcome[row] = outcomes.maybe;
        continue;
      }
      copy.outcome[row] = outcomes.open;
      copy.return[row] = never;
      copy.returnTime[row] = NaN;
    }
    return copy;
  }
}

/** The place of a row of `Relaxation.variants`. */
export function placeOf(variant: number): number {
  return variant >> 1;
}

/** Copies only these rows and renumbers their values and their key, so that later work depends only on the number of rows. */
function select(operations: Operations, rows: Int32Array, hasOneKey: boolean): Operations {
  const values = new SomeValues(operations.values);
  const key = operations.keys[operations.key[rows[0] ?? -1] ?? -1];
  const onlyKey = key === undefined ? [] : [key];
  const own = pick(operations, rows, values, hasOneKey ? onlyKey : operations.keys);
  if (hasOneKey) own.key.fill(onlyKey.length - 1);
  for (const { form, a, b } of [own.input, own.output]) {
    for (let row = 0; row < own.count; row++) {
      if (form[row] !== forms.none) a[row] = values.numberOf(a[row] ?? 0);
      if (form[row] === forms.pair) b[row] = values.numberOf(b[row] ?? 0);
    }
  }
  return own;
}

/** Copies of the columns, of these rows only. Spreading would give the copies many shapes, which slows down the engines. */
function pick(
  operations: Operations,
  rows: Int32Array,
  values = operations.values,
  keys = operations.keys,
): Operations {
  return {
    count: rows.length,
    index: gather(operations.index, new Int32Array(rows.length), rows),
    process: gather(operations.process, new Int32Array(rows.length), rows),
    f: gather(operations.f, new Uint8Array(rows.length), rows),
    key: gather(operations.key, new Int32Array(rows.length), rows),
    input: pickValues(operations.input, rows),
    output: pickValues(operations.output, rows),
    error: gather(operations.error, new Uint8Array(rows.length), rows),
    outcome: gather(operations.outcome, new Uint8Array(rows.length), rows),
    call: gather(operations.call, new Int32Array(rows.length), rows),
    return: gather(operations.return, new Int32Array(rows.length), rows),
    callTime: gather(operations.callTime, new Float64Array(rows.length), rows),
    returnTime: gather(operations.returnTime, new Float64Array(rows.length), rows),
    node: gather(operations.node, new Int16Array(rows.length), rows),
    functions: operations.functions,
    keys,
    errors: operations.errors,
    nodes: operations.nodes,
    values,
  };
}

function pickValues({ form, a, b }: ValueColumn, rows: Int32Array): ValueColumn {
  return {
    form: gather(form, new Uint8Array(rows.length), rows),
    a: gather(a, new Int32Array(rows.length), rows),
    b: gather(b, new Int32Array(rows.length), rows),
  };
}

function gather<C extends Column>(from: C, to: C, rows: Int32Array): C {
  for (let row = 0; row < rows.length; row++) to[row] = from[rows[row] ?? 0] ?? 0;
  return to;
}

/** A subset of a history's values, numbered in the order of first use. */
class SomeValues implements Values {
  readonly #all: Values;
  readonly #ids: number[] = [0];
  readonly #numbers = new Map<number, number>([[0, 0]]);

  constructor(all: Values) {
    this.#all = all;
  }

  get count(): number {
    return this.#ids.length;
  }

  numberOf(id: number): number {
    let number = this.#numbers.get(id);
    if (number === undefined) {
      number = this.#ids.length;
      this.#numbers.set(id, number);
      this.#ids.push(id);
    }
    return number;
  }

  text(number: number): string {
    return this.#all.text(this.#ids[number] ?? -1);
  }

  value(number: number): unknown {
    return this.#all.value(this.#ids[number] ?? -1);
  }
}
