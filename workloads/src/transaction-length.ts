import type { OperationSpec } from "./operation-spec.ts";

/** The maximum number of keys in a transaction. */
export const lengthMax = 100;

/** The inclusive range of the number of keys in a transaction. */
export function lengthOf({
  length = "1..4",
}: Pick<OperationSpec, "length">): readonly [least: number, most: number] {
  const [least = 1, most = least] = String(length).split("..").map(Number);
  return [least, most];
}
