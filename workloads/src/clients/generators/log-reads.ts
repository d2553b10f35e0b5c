// The final reads of the `partitioned-log` model. The result is a list of stages, and each stage is a list of scripts.
import type { Invocation } from "../../../../cluster/interfaces/system.ts";
import { mappingIn } from "../../yaml/yaml-source.ts";
import { entriesIn, isOffset, type LogConsumers, type Offset, reaches } from "./log-consumers.ts";
import type { Draws, ReadScript } from "./model-generator.ts";

/**
 * Reads every partition from its beginning to its end, and then lets each group receive what it still lacks. Each script ends with
 * `offsets`, which shows whether retention has removed messages in the meantime.
 */
export function finalLogReads(
  keys: readonly string[],
  consumers: LogConsumers,
  functions: readonly string[],
  guarantees: Draws["guarantees"] = {},
): ReadScript[][] {
  /** The offsets of the messages in the last complete read of each partition. */
  const stored = new Map<string, readonly Offset[]>();

  function readPartition(key: string): ReadScript {
    const seen = new Set<Offset>();
    return {
      progress: () => seen.size,
      *steps() {
        stored.set(key, (yield* scan(key, (offset) => seen.add(offset))).messages);
      },
    };
  }

  function drainGroup(group: string, key: string, received: ReadonlySet<Offset>): ReadScript {
    /** The messages of the last complete drain. Joining takes seconds, so the group joins again only for new messages. */
    let drained: readonly Offset[] | undefined;
    return {
      progress: () => received.size,
      *steps(process) {
        const messages = stored.get(key) ?? [];
        if (drained !== undefined && drained.at(-1) === messages.at(-1)) return;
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
        drained = messages;
      },
    };
  }

  const drains = [...consumers.received].flatMap(([group, partitions]) =>
    [...partitions].map(([key, received]) => drainGroup(group, key, received)),
  );
  // Such a transaction may commit between the reads of two partitions, so only a second read shows that a part is missing.
  const again = consumers.hasUnknownTransaction ? keys : [];
  const round = (): ReadScript[][] => [
    keys.map(readPartition),
    again.map(readPartition),
    ...(guarantees["compareReplicas"] === true ? replicaReads(keys, stored) : []),
    drains,
  ];
  // It may also commit while the groups drain. Only later reads show whether its sends followed its offsets.
  return again.length > 0 && drains.length > 0 ? [...round(), ...round()] : round();
}

/** Reads a partition up to the `last` offset that it has at the start. */
function* scan(
  key: string,
  onOffset: (offset: Offset) => void,
): Generator<Invocation, { last: unknown; messages: Offset[] }, unknown> {
  yield { f: "assign", value: { keys: [key], seek: "beginning" } };
  const { first, last } = mappingIn(yield { f: "offsets", key });
  const messages: Offset[] = [];
  // Retention may have removed every message.
  if (!isOffset(last) || (isOffset(first) && !reaches(last, first))) return { last, messages };
  for (let isAtEnd = false; !isAtEnd;) {
    for (const [offset, value] of entriesIn(yield { f: "poll" }, key)) {
      onOffset(offset);
      if (value !== undefined) messages.push(offset);
      isAtEnd ||= reaches(offset, last);
    }
  }
  yield { f: "offsets", key };
  return { last, messages };
}

/** Finds the highest end that any node reports. A node whose read ends below it may only lag, so it is read again when it grows. */
function replicaReads(
  keys: readonly string[],
  stored: Map<string, readonly Offset[]>,
): ReadScript[][] {
  const ends = new Map<string, Offset>();
  const findEnd = (key: string): ReadScript => ({
    isPerNode: true,
    progress: () => 0,
    *steps() {
      const { last } = mappingIn(yield { f: "offsets", key });
      if (isOffset(last) && !reaches(ends.get(key), last)) ends.set(key, last);
    },
  });
  const read = (key: string): ReadScript => {
    const seen = new Set<string>();
    return {
      isPerNode: true,
      progress: () => seen.size,
      *steps(_, node) {
        for (const end = ends.get(key); ;) {
          const { last, messages } = yield* scan(key, (offset) => seen.add(`${node} ${offset}`));
          stored.set(key, messages);
          if (end === undefined || reaches(last, end)) return;
          for (let now = last; now === last;) now = mappingIn(yield { f: "offsets", key })["last"];
        }
      },
    };
  };
  return [keys.map(findEnd), keys.map(read)];
}
