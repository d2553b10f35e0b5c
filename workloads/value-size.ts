import { readBytes } from "../cluster/interfaces/sizes.ts";
import type { OperationSpec } from "./operation-spec.ts";

export type SizeRange = readonly [least: number, most: number];

/** The inclusive range of the size of an operation's values, in bytes. Undefined if it has no `size`. */
export function sizeOf({ size }: Pick<OperationSpec, "size">): SizeRange | undefined {
  if (size === undefined) return undefined;
  const [least = 0, most = least] = String(size)
    .split("..")
    .map((end) => readBytes(end) ?? 0);
  return [least, most];
}

export function hasSizes(operations: readonly OperationSpec[]): boolean {
  return operations.some(({ size }) => size !== undefined);
}
