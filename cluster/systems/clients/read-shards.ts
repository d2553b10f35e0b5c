import type { Completion, NodeStatus } from "../../interfaces/system.ts";
import { plainText } from "../../interfaces/utilities/plain-text.ts";

/** Each change of a node's role in a shard is a line of the history. */
const shardsMax = 1000;

/** The `shards` of a status have the wrong form. */
export class ShardsError extends Error {}

export function isShardRoles(
  given: unknown,
): given is Record<string, { leader: boolean; term?: unknown }> {
  const isMapping = typeof given === "object" && given !== null && !Array.isArray(given);
  return isMapping && Object.values(given).every((role) => typeof role?.leader === "boolean");
}

/** Reads the `shards` that a `leader` request or a client's `status` gives for one node. */
export function readShards(given: unknown): NonNullable<NodeStatus["shards"]> {
  if (!isShardRoles(given)) {
    const got = plainText(String(JSON.stringify(given))).slice(0, 100);
    throw new ShardsError(
      `\`shards\` must be a mapping such as {"a":{"leader":true,"term":3}}, but is ${got}`,
    );
  }
  const entries = Object.entries(given);
  if (entries.length > shardsMax)
    throw new ShardsError(
      `it reports ${entries.length} shards, and the limit is ${shardsMax}. Report only those that hold the test's keys`,
    );
  return Object.fromEntries(
    entries.map(([name, { leader, term }]) => [nameOf(name), { leader, ...readTerm(term) }]),
  );
}

/** JSON gateways send 64-bit numbers as strings. */
export function readTerm(given: unknown): Pick<NodeStatus, "term"> {
  const term = Number(given ?? Number.NaN);
  return Number.isFinite(term) ? { term } : {};
}

/** Reads the `shard` of a response. */
export function readShard(given: unknown): Pick<Completion, "shard"> {
  return (typeof given === "string" && given !== "") || typeof given === "number"
    ? { shard: nameOf(String(given)) }
    : {};
}

/** The names come from the system under test, and appear in many one-line messages. */
function nameOf(given: string): string {
  return plainText(given).replace(/[\p{Cc}\p{Cf}]/gu, encodeURIComponent);
}
