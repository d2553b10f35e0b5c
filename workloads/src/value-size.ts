import { readBytes } from "../../cluster/interfaces/utilities/sizes.ts";
import { everyStep, type OperationSpec } from "./operation-spec.ts";

/** The operations that write unique strings, by model. Records are left out, because their offsets depend on their lengths. */
export const sizedOperations: Readonly<Record<string, readonly string[]>> = {
  "versioned-kv": ["put"],
  kv: ["put", "append"],
  register: ["write"],
  "cas-register": ["write", "cas"],
  "append-list": ["append"],
  set: ["add"],
  queue: ["enqueue"],
  "fenced-lock": ["acquire", "write"],
  "list-append": ["txn"],
  "rw-register": ["txn"],
  "partitioned-log": ["send", "txn"],
  "change-feed": ["put", "txn"],
  znodes: ["create", "create-ephemeral", "create-sequential", "set"],
};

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
  return everyStep(operations).some(({ size }) => size !== undefined);
}
