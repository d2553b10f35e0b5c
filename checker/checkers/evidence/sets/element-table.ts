import { jsonAt, type ValueColumn, valueAt } from "../../../history/operations.ts";
import { endOfElement } from "../../../history/parse-canonical.ts";
import { TextTable } from "../../../history/text-table.ts";
import type { Values } from "../../../history/values.ts";

const [comma, openList] = [0x2c, 0x5b];

/**
 * Numbers the elements of one collection from 0, by their canonical JSON. It works on the stored bytes, because parsing every
 * list of a history would take longer than checking it.
 */
export class ElementTable extends TextTable {
  readonly #values: Values;
  /** By id + 1: the element that last followed it in a list. Most reads repeat an order, so this is tried first. */
  readonly #successors: number[] = [];

  constructor(values: Values) {
    super();
    this.#values = values;
  }

  value(id: number): unknown {
    return JSON.parse(this.text(id));
  }

  /** The id of an argument or a result. */
  idAt(column: ValueColumn, row: number): number {
    const json = jsonAt(this.#values, column, row);
    return this.internBytes(json, 0, json.length);
  }

  /** The ids of a list's elements, or null if the value is not a list. Null or no value means an empty list. */
  listAt(column: ValueColumn, row: number): number[] | null {
    const json = jsonAt(this.#values, column, row);
    if (json[0] !== openList)
      return (valueAt(this.#values, column, row) ?? null) === null ? [] : null;
    const ids: number[] = [];
    for (let from = 1, id = -1; from < json.length - 1;) {
      const place = id + 1;
      while (this.#successors.length <= place) this.#successors.push(-1);
      id = this.#successors[place] ?? -1;
      let to = id < 0 ? -1 : this.endIn(id, json, from);
      if (to < 0 || json[to] !== comma) {
        to = endOfElement(json, from);
        id = this.internBytes(json, from, to);
        this.#successors[place] = id;
      }
      ids.push(id);
      from = to + 1;
    }
    return ids;
  }
}
