import type { Call, Entry, Partition } from "./log.ts";
import { written } from "./offsets.ts";
import { label, type Violations, what, who } from "./violations.ts";

/** Each offset holds one message, and each message has one offset and a send that may have committed. */
export function checkEntries(partition: Partition, found: Violations): void {
  for (const entry of partition.entries) {
    const { offset, by, message, rival } = entry;
    if (rival !== undefined) {
      found.add("conflicting-offset", partition, offset, () => ({
        calls: [by, rival.by],
        reason: `${who(by)} reported ${what(message, offset)}, where ${who(rival.by)} reported ${label(rival.message)}`,
      }));
    }
    const first = message.entry ?? entry;
    if (first === entry) checkSource(entry, found);
    else if (!found.guarantees.isExactlyOnce) found.note("duplicates");
    else {
      found.add("duplicate-message", partition, offset, () => ({
        calls: [by, first.by, message.send],
        reason: `${what(message)} is also at offset ${written(offset)}, according to ${who(by)}`,
        allowedBy: "delivery: at-least-once",
      }));
    }
  }
  for (const { by, entries } of partition.batches) {
    const own = by.sent === null ? undefined : entries.find(({ message }) => message.send === by);
    const why =
      "it had not committed that message yet. If transactions may read their own sends, as in SQL, give `txn` the shape `read-then-write`, which keeps the check for aborted reads";
    if (own !== undefined) addUncommitted(own, by, why, found);
  }
}

function checkSource(entry: Entry, found: Violations): void {
  const { message, offset } = entry;
  const { send, poll, partition } = message;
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
  } else if (send.type === "fail") addUncommitted(entry, poll, `${who(send)} aborted`, found);
}

function addUncommitted(
  { message, offset }: Entry,
  by: Call,
  why: string,
  found: Violations,
): void {
  if (!found.guarantees.isReadCommitted) found.note("uncommittedReads");
  else {
    found.add("uncommitted-read", message.partition, offset, () => ({
      calls: [by, message.send],
      reason: `${who(by)} received ${what(message, offset)}, although ${why}`,
      allowedBy: "isolation: read-uncommitted",
    }));
  }
}
