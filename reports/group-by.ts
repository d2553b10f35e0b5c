import { groupBy as groupsByKey } from "porcupine-ts";

/** Groups the items that have the same key, in the order of their first occurrence. */
export function groupBy<Item>(
  items: readonly Item[],
  keyOf: (item: Item) => unknown,
): [Item, ...Item[]][] {
  return [...groupsByKey(items, keyOf).values()] as [Item, ...Item[]][];
}
