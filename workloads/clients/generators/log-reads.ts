import { mappingIn } from "../../yaml/yaml-source.ts";
import { entriesIn, isOffset, type LogConsumers, type Offset, reaches } from "./log-consumers.ts";
import type { ReadScript } from "./model-generator.ts";

/**
 * Reads every partition from its beginning to its end, and then lets each group receive what it still lacks. Each script ends with
 * `offsets`, which shows whether retention has removed messages in the meantime.
 */
export function finalLogReads(
  keys: readonly string[],
  consumers: LogConsumers,
  functions: readonly string[],
): ReadScript[][] {
  /** The offsets of the messages in the last complete read of each partition. */
  const stored = new Map<string, readonly Offset[]>();

  function readPartition(key: string): ReadScript {
    const seen = new Set<Offset>();
    return {
      progress: () => seen.size,
      *steps() {
        yield { f: "assign", value: { keys: [key], seek: "beginning" } };
        const { first, last } = mappingIn(yield { f: "offsets", key });
        // Retention may have removed every message.
        if (!isOffset(last) || (isOffset(first) && !reaches(last, first))) return;
        const messages: Offset[] = [];
        for (let isAtEnd = false; !isAtEnd; ) {
          for (const [offset, value] of entriesIn(yield { f: "poll" }, key)) {
            seen.add(offset);
            if (value !== undefined) messages.push(offset);
            isAtEnd ||= reaches(offset, last);
          }
        }
        stored.set(key, messages);
        yield { f: "offsets", key };
      },
    };
  }

  function drainGroup(group: string, key: string, received: ReadonlySet<Offset>): ReadScript {
    return {
      progress: () => received.size,
      *steps(process) {
        const messages = stored.get(key) ?? [];
        yield { f: "subscribe", value: { keys: [key], group } };
        for (;;) {
          const committed =
            functions.includes("committed") && (yield { f: "committed", key, value: { group } });
          const owed = messages.findLast((offset) => !received.has(offset));
          if (owed === undefined || reaches(committed, owed)) break;
          yield { f: "poll" };
          const commit = functions.includes("commit") && consumers.commitOf(process);
          if (commit) yield commit;
        }
        yield { f: "offsets", key };
      },
    };
  }

  const drains = [...consumers.received].flatMap(([group, partitions]) =>
    [...partitions].map(([key, received]) => drainGroup(group, key, received)),
  );
  // Such a transaction may commit between the reads of two partitions, so only a second read shows that a part is missing.
  const again = consumers.hasUnknownTransaction ? keys : [];
  return [keys.map(readPartition), again.map(readPartition), drains];
}
