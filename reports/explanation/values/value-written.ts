import type { PairedOperation } from "../../operations/operation.ts";
import { asVersioned } from "../../wording/describe.ts";

/** The value that a write stores. For `cas`, it is the second element. */
export function valueWritten({ f, input }: Pick<PairedOperation, "f" | "input">): unknown {
  if (f === "cas" && Array.isArray(input)) return input[1];
  return asVersioned(input)?.value ?? input;
}
