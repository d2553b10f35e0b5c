import type { KeyOrder } from "../../explanation/orders/find-orders.ts";
import { type Inside, unpackInside } from "../../nodes/recordings.ts";
import { allocate } from "../../operations/operation-columns.ts";
import { OperationTable } from "../../operations/operation-table.ts";
import { unpackTable } from "../../operations/packed-table.ts";
import type { ViewModel } from "../../view-model.ts";
import { part } from "./parts.ts";

export type PageData = {
  readonly view: ViewModel;
  /** Empty until the operations are loaded. Heights depend only on `view`, so that loading them shifts nothing. */
  readonly table: OperationTable;
  /** The nodes' internal activity. Null until it is loaded, or if it cannot be loaded. */
  readonly inside: Inside | null;
  /** The stored orders of keys. Null until they are loaded, or if no check searched for an order. */
  readonly orders: readonly KeyOrder[] | null;
  readonly isRead: boolean;
};

/** Reads the small, immediately available part of the page's data, without operations. */
export function readView(): PageData {
  const view = JSON.parse(document.querySelector("#data")?.textContent ?? "") as ViewModel;
  const texts = { count: 0, text: () => "null" };
  const table = new OperationTable({ ...allocate(0), dictionary: [], texts });
  return { view, table, inside: null, orders: null, isRead: false };
}

/** Reads the complete data. Rejects if it is damaged or the browser is too old. */
export async function readOperations({ view }: PageData): Promise<PageData> {
  const [operations, inside, orders] = await Promise.all([
    part("operations"),
    part("inside"),
    part("orders"),
  ]);
  return {
    view,
    table: unpackTable(operations),
    inside: unpackInside(inside),
    orders: JSON.parse(orders) as readonly KeyOrder[] | null,
    isRead: true,
  };
}
