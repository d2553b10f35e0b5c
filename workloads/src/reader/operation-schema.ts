import { integer, key, mapping, matching, nonEmptyListOf, oneOf } from "../yaml/schema.ts";
import type { Registries } from "./registries.ts";

const percentage = matching(
  "a percentage from 0.1% to 99.9%",
  "^([1-9][0-9]?(\\.[0-9])?|0\\.[1-9])%$",
);
const size = "\\d+(\\.\\d+)? ?([kmgKMG]i?[bB]?|[bB])?";
export const sizeSchema = {
  title: "a size such as 100B or 1kB",
  anyOf: [{ type: "integer" }, { type: "string", pattern: `^${size}$` }],
} as const;

/** The entries of `keys`. */
export const storeKeys = {
  count: key(integer(1, 100_000), "The number of keys in use at a time.", 6),
  choose: key(
    oneOf(["uniform", "zipf", "sequential", "hotspot"]),
    "The key distribution. `uniform`: all keys are equally likely. `zipf`: key number i, counted from 0, has the weight 1/(i+1)^`exponent`. `sequential`: the keys are used in turn. `hotspot`: a few keys receive most operations.",
    "uniform",
  ),
  exponent: key(
    { title: "a number from 0.01 to 10", type: "number", minimum: 0.01, maximum: 10 },
    "For `zipf`: a higher exponent concentrates the operations on fewer keys. Default: `1`.",
  ),
  hotKeys: key(
    percentage,
    "For `hotspot`: the share of the keys that are hot, rounded to at least one key. Default: `10%`.",
  ),
  hotOperations: key(
    percentage,
    "For `hotspot`: the share of the operations that use a hot key. Default: `90%`.",
  ),
  rotateAfterOps: key(
    integer(1, 1_000_000_000),
    "Replaces a key with a new key after it has been chosen this many times: `k3` becomes `k3-1`, and so on. Default: never.",
  ),
  shortLived: key(
    percentage,
    "The share of the operations that use short-lived keys, which are replaced after 4 to 24 uses. There are `count` such keys in addition to the ordinary keys, but at most five. Their distribution is `zipf`. Default: none.",
  ),
} as const;

/** The keys of an entry of `operations`, other than `f`. */
export const operationKeys = {
  weight: key(integer(1, 1_000_000), "The relative frequency of this operation.", 1),
  value: key(
    oneOf(["unique"]),
    "The values to write. `unique` is the only choice: every write uses a new value (`v1`, `v2` and so on). Default: `unique`.",
  ),
  size: key(
    {
      title: "a size such as 100B or 1kB, or a range such as 1kB..1MB",
      anyOf: [{ type: "integer" }, { type: "string", pattern: `^${size}(\\.\\.${size})?$` }],
    },
    "The size of each written value, from `1B` to `1MB`. In a range, every order of magnitude is equally likely. The values are ASCII text that compresses by only about a quarter. From 32 bytes on, the history holds only a label such as `v12:1024B`. Not available for `counter`, `mutex`, `bank`, `predicate` and `records`. For `fenced-lock`, set it on `acquire`. Default: a few bytes.",
  ),
  version: key(
    oneOf(["last-seen", "latest", "random"]),
    "For a conditional `put`: the expected version. `last-seen`: the last version that this client saw. `latest`: the last version that any client saw. `random`: a version within 2 of `last-seen`. Default: `last-seen`.",
  ),
  length: key(
    {
      title: "a number of keys such as 2, or a range such as 1..4",
      anyOf: [{ type: "integer" }, { type: "string", pattern: "^\\d+\\.\\.\\d+$" }],
    },
    "For a transaction: how many keys it chooses, from 1 to 100. A key can be chosen twice. Default: `1..4`.",
  ),
  keys: key(
    integer(1, 100_000),
    "The number of keys to choose from. Fewer keys cause more conflicts. Default: `keys.count`.",
  ),
  shape: key(
    oneOf(["mixed", "read", "write", "read-then-write"]),
    "What a transaction does with the keys that it has picked. `mixed` reads or writes each at random. `read` reads each, and `write` writes each. `read-then-write` reads each, and then writes one of them. Default: `mixed`.",
  ),
} as const;

/** The keys that only a step of `then` has. */
export const stepKeys = {
  key: key(
    oneOf(["same", "any"]),
    "`same`: the key of the journey's first operation, or the first key of its transaction. `any`: a key that is chosen as usual. Default: `same`.",
  ),
  node: key(
    oneOf(["other"]),
    "`other`: another node than the one that served the previous step. Default: the node that the client's `route` gives.",
  ),
} as const;

export const keysSchema = key(
  mapping("a mapping with count, choose, rotateAfterOps", storeKeys),
  "The keys that operations use.",
);

/** One entry of `operations`. */
export function operationSchema({ models }: Registries) {
  const functions = new Set([...models.values()].flatMap((model) => model.functions));
  const f = key(
    { title: "the name of an operation", type: "string", examples: [...functions] },
    "The operation: one that the model defines and the system's client supports, or a custom operation of the system file.",
  );
  const { weight: _, ...shared } = operationKeys;
  const step = mapping("a mapping with f", { f, ...shared, ...stepKeys }, "f");
  const then = key(
    nonEmptyListOf("a list of steps", step),
    "Makes the operation a journey: once it is acknowledged, the same client runs these steps in order. A step has the keys of an operation, except `weight` and `then`. Not available for locks, logs and feeds, which choose their next operation themselves. Default: no steps.",
  );
  return mapping("a mapping with f", { f, ...operationKeys, then }, "f");
}
