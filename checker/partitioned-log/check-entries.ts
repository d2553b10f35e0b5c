import type { Call } from "./calls.ts";
import type { Partition } from "./log.ts";
import type { Entry } from "./messages.ts";
import { written } from "./offsets.ts";
import { label, type Violations, what, who } from "./violations.ts";

// Rules of the `partitioned-log` checker. An entry is a message at an offset, and its `rival` is another message at that offset.
// A batch is what one poll received from one partition. A note counts something that the options allow.

/** Each offset holds one message, and each message has one offset and a send that may have committed. */
export function checkEntries(partition: Partition, found: Violations): void {
  partition.entries.each((entry) => {
    const { offset, message, rival } = entry;
    if (rival !== undefined) {
      found.add("conflicting-offset", partition, offset, () => ({
        calls: [entry.by, rival.by],
        reason: `${who(entry.by)} reported ${what(message, offset)}, where ${who(rival.by)} reported ${label(rival.message)}`,
      }));
    }
    const first = message.entry ?? entry;
    if (first.id === entry.id) checkSource(partition, entry, found);
    else if (!found.guarantees.isExactlyOnce) found.note("duplicates");
    else {
      found.add("duplicate-message", partition, offset, () => ({
        calls: [entry.by, first.by, message.send],
        reason: `${what(message)} is also at offset ${written(offset)}, according to ${who(entry.by)}`,
        allowedBy: "delivery: at-least-once",
      }));
    }
  });
  for (const batch of partition.batches) {
    const { by } = batch;
    const own =
      by.sent === null
        ? undefined
        : partition.entriesOf(batch).find(({ message }) => message.send === by);
    const why =
      "it had not committed that message yet. If transactions may read their own sends, as in SQL, give `txn` the shape `read-then-write`, which keeps the check for aborted reads";
    if (own !== undefined) addUncommitted(partition, own, by, why, found);
  }
}

function checkSource(partition: Partition, entry: Entry, found: Violations): void {
  const { message, offset } = entry;
  const { send, poll } = message;
  if (poll === null) return;
  if (send === null || poll.return < send.call) {
    found.add("phantom-message", partition, offset, () => ({
      calls: [poll, send],
      reason: `${who(poll)} received ${what(message)}, which no client had sent there`,
    }));
  } else if (send.type === "fail" && send.sent === null) {
    found.add("failed-send-read", partition, offset, () => ({
      calls: [poll, send],
      reason: `${who(poll)} received ${what(message)}, although ${who(send)} failed`,
    }));
  } else if (send.type === "fail")
    addUncommitted(partition, entry, poll, `${who(send)} aborted`, found);
}

function addUncommitted(
  partition: Partition,
  { message, offset }: Entry,
  by: Call,
  why: string,
  found: Violations,
): void {
  if (!found.guarantees.isReadCommitted) found.note("uncommittedReads");
  else {
    found.add("uncommitted-read", partition, offset, () => ({
      calls: [by, message.send],
      reason: `${who(by)} received ${what(message, offset)}, although ${why}`,
      allowedBy: "isolation: read-uncommitted",
    }));
  }
}
