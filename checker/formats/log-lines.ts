import { isObject } from "../base/json.ts";
import { nameOf, type OpFields } from "./op-fields.ts";

/** Jepsen's Kafka workload calls this before its final reads. The result differs from system to system. */
export const jepsenDebugFunction = "debug-topic-partitions";

const takeKeys: ReadonlySet<unknown> = new Set(["assign", "subscribe", jepsenDebugFunction]);
const keyless: ReadonlySet<unknown> = new Set([
  ...takeKeys,
  "poll",
  "commit",
  "crash",
  "watch",
  "compact",
]);

/** Whether a value is a list of the steps of a partitioned log or a change feed, such as `[[:send 1 5] [:poll]]`. */
function isLogSteps(value: unknown): boolean {
  const first = Array.isArray(value) ? value[0] : null;
  return Array.isArray(first) && ["send", "poll", "put", "delete"].includes(nameOf(first[0]));
}

/**
 * Reads an operation of a partitioned log or a change feed that spans keys, and returns null for any other. Such an operation has no key
 * even if others do, and `assign [1 2]` is no `[key value]` pair.
 */
export function keylessLine(
  f: string | null,
  fields: OpFields,
): { key: null; value: unknown } | null {
  const { key = null, value } = fields;
  if (key !== null) return null;
  if (f === "assign" && fields["seek-to-beginning?"] === true) {
    return { key, value: { keys: value ?? [], seek: "beginning" } };
  }
  const isKeyless = Array.isArray(value)
    ? isLogSteps(value) ||
      (f === "poll" && value.every(isObject)) ||
      (takeKeys.has(f) && value.every((one) => typeof one !== "object"))
    : keyless.has(f);
  return isKeyless ? { key, value } : null;
}
