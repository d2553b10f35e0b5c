import type { Invocation } from "../../../../cluster/interfaces/system.ts";
import type { OperationSpec } from "../../operation-spec.ts";
import { lengthOf } from "../../transaction-length.ts";
import { mappingIn } from "../../yaml/yaml-source.ts";
import { stepsOf } from "./feed-events.ts";
import { FeedPositions } from "./feed-positions.ts";
import type { Draws, ModelGenerator } from "./model-generator.ts";

/**
 * The `change-feed` model. The regular clients open short watches from many positions, and `Watchers` adds the lasting ones.
 * An operation that cannot run is replaced: a poll by a watch, a deletion by a put, and a compaction by a read.
 */
export function createFeed({ rng, uniqueValue, drawKey, functions }: Draws): ModelGenerator {
  const positions = new FeedPositions(rng);
  /** The keys with a deletion that has no known revision. The event of a second one could belong to either. */
  const undeletable = new Set<string>();
  let keepsHistory = false;

  function step(key: string, wantsDeletion: boolean): [f: string, key: string, value?: string] {
    if (!wantsDeletion || undeletable.has(key)) return ["put", key, uniqueValue()];
    undeletable.add(key);
    return ["delete", key];
  }

  function transaction(operation: OperationSpec, first: string): Invocation {
    const length = rng.int(...lengthOf(operation));
    const keys = new Set([first, ...Array.from({ length: length - 1 }, () => drawKey(operation))]);
    const mayDelete = functions.includes("delete");
    return { f: "txn", value: [...keys].map((key) => step(key, mayDelete && rng.chance(1, 3))) };
  }

  return {
    build(operation, key, { process }) {
      const { f, shape } = operation;
      if (
        f === "poll" ? positions.isWatching(process) : f === "watch" && positions.isWaiting(process)
      )
        return { f: "poll" };
      if (f === "poll" || f === "watch")
        return { f: "watch", value: { after: positions.drawStart() } };
      if (f === "txn" && shape !== "read") return transaction(operation, key);
      if (f === "put" || f === "delete") {
        const [own, , value] = step(key, f === "delete");
        return { f: own, key, ...(value !== undefined && { value }) };
      }
      const before = f === "compact" && !keepsHistory ? positions.drawCompaction() : undefined;
      return before === undefined ? { f: "get", key } : { f, value: { before } };
    },
    observe({ process }, invocation, completion) {
      positions.observe(process, invocation, completion);
      const { type, value } = completion;
      const isNumbered = positions.hasRevisions && typeof mappingIn(value)["revision"] === "number";
      for (const { key, value: written, hasChanged } of stepsOf(invocation, value)) {
        const isKnown = type === "fail" || (type === "ok" && (isNumbered || !hasChanged));
        if (written === null && isKnown) undeletable.delete(key);
      }
    },
    keepHistory: (isKept) => {
      keepsHistory = isKept;
    },
  };
}
