import type { Batch, Log, Mark, Partition } from "./log.ts";
import type { Entry, SortedEntries } from "./messages.ts";
import { beginning, type Offset, written } from "./offsets.ts";
import { retentionFor, type Violations, what, who } from "./violations.ts";

// Rules of the `partitioned-log` checker for order. An entry is a message at an offset, and a message with a `proof` is known to
// be committed. A batch is what one poll received from one partition: `from` is the consumer's position before it, and `passed`
// is an offset without a message that it reached afterwards.

/** Each producer's offsets rise, and each consumer receives the committed messages in order, with none left out. */
export function checkOrder(partition: Partition, log: Log, found: Violations): void {
  checkSends(partition, found);
  // The workloads of Jepsen and Maelstrom, which have no `offsets`, require neither of these.
  if (log.asksForBounds) {
    checkRealTime(partition, found);
    checkAssignments(partition, found);
  }
  const { ofMessage, ofEntry } = partition;
  const committed = partition.entries.filter(
    ({ id }) => ofMessage.proof.get(ofEntry.message.get(id)) !== -1,
  );
  for (const batch of partition.batches) {
    if (batch.isSubscribed && found.guarantees.areGroupsShared) continue;
    if (!isNextRun(partition, batch, committed)) checkBatch(partition, batch, committed, found);
  }
}

/** Whether a batch is just the committed entries after its position. Nearly all are, and this test needs only the columns. */
function isNextRun(
  { receipts, ofEntry }: Partition,
  batch: Batch,
  committed: SortedEntries,
): boolean {
  const { from, start, end, passed } = batch;
  if (start === end || ofEntry.rival.length > 0) return false;
  let place = from
    ? committed.countUpTo(from.offset)
    : committed.countBelow(ofEntry.offset[receipts.get(start)] as Offset);
  for (let row = start; row < end; row++)
    if (receipts.get(row) !== committed.ids[place++]) return false;
  return passed === null || committed.countUpTo(passed) <= place;
}

function checkSends(partition: Partition, found: Violations): void {
  const latest = new Map<number, Mark>();
  partition.eachMessage((message) => {
    const { send, reported, entry, proof } = message;
    // If duplicates are allowed, a polled copy may be a late retry.
    const offset = reported ?? (found.guarantees.isExactlyOnce ? entry?.offset : undefined);
    if (send === null || proof === null || offset === undefined) return;
    const before = latest.get(send.process);
    latest.set(send.process, { offset, by: send });
    if (before === undefined || offset > before.offset) return;
    found.add("send-rewind", partition, offset, () => ({
      calls: [send, before.by],
      reason: `${who(send)} put ${what(message, offset)}, although that client's previous message has offset ${written(before.offset)}`,
    }));
  });
}

/** A send that began after another was acknowledged gets a higher offset. */
function checkRealTime(partition: Partition, found: Violations): void {
  // The send that began last, of those so far and of those at lower offsets.
  let latest: Mark | undefined;
  let lower: Mark | undefined;
  let previous = beginning;
  partition.entries.each(({ offset, message }) => {
    const { send, reported } = message;
    if (send?.type !== "ok" || reported !== offset) return;
    if (offset > previous) lower = latest;
    previous = offset;
    if (send.call > (latest?.by.call ?? -1)) latest = { offset, by: send };
    const late = lower;
    // `checkSends` reports the sends of one process.
    if (late === undefined || late.by.call < send.return || late.by.process === send.process)
      return;
    found.add("send-rewind", partition, late.offset, () => ({
      calls: [late.by, send],
      reason: `${who(late.by)} got offset ${written(late.offset)}, although ${what(message, offset)} was acknowledged before it began`,
    }));
  });
}

function checkAssignments(partition: Partition, found: Violations): void {
  for (const batch of partition.batches) {
    const { by, excludedBy } = batch;
    const entry = excludedBy === null ? undefined : partition.entriesOf(batch)[0];
    if (excludedBy === null || entry === undefined) continue;
    found.add("unassigned-read", partition, entry.offset, () => ({
      calls: [by, excludedBy],
      reason: `${who(by)} received ${what(entry.message, entry.offset)}, although ${who(excludedBy)} did not name that partition`,
    }));
  }
}

function checkBatch(
  partition: Partition,
  batch: Batch,
  committed: SortedEntries,
  found: Violations,
): void {
  const { by, from, passed } = batch;
  const entries = partition.entriesOf(batch);
  const sharing = batch.isSubscribed && "groups: shared";
  let position = from?.offset;
  let previous = from?.by ?? null;
  // Retention removes the oldest messages, so the last message before a jump is the one to judge.
  const lastSkipped = (count: number, after: Offset): Entry | undefined => {
    for (let place = count - 1; ; place--) {
      const entry = committed.get(place);
      if (entry === undefined || entry.offset <= after) return undefined;
      if (!found.mayBeCompacted(partition, entry.message, entry.offset, by)) return entry;
    }
  };
  const checkJump = (to: Offset, count: number, isHole = false): void => {
    if (position === undefined) return;
    const skipped = lastSkipped(count, position);
    if (skipped === undefined) return;
    const { message, offset } = skipped;
    if (!found.wasRetained(partition, offset, by)) {
      // JetStream delivers a batch one message at a time, so a hole is unlikely but not impossible.
      const reason = "inside one batch, which retention explains only if it overtook that poll";
      const advice = "retain more messages, or run offsets more often";
      if (isHole)
        found.doubt(partition, `${who(by)} skipped ${what(message)} ${reason}; ${advice}`);
      return;
    }
    const start = position === beginning ? "the beginning" : `offset ${written(position)}`;
    found.add("poll-skip", partition, offset, () => ({
      calls: [by, previous, skipped.by],
      reason: `${who(by)} went from ${start} to offset ${written(to)}, and skipped ${what(message, offset)}`,
      allowedBy: sharing || (!isHole && retentionFor(partition, offset, by)),
    }));
  };
  const addRewind = (reached: Offset, { message, offset }: Entry): void =>
    found.add("poll-rewind", partition, offset, () => ({
      calls: [by, previous],
      reason: `${who(by)} received ${what(message, offset)}, although its consumer had reached offset ${written(reached)}`,
      allowedBy: sharing,
    }));
  for (const entry of entries) {
    const { offset } = entry;
    if (position !== undefined && offset <= position) addRewind(position, entry);
    else checkJump(offset, committed.countBelow(offset), entry !== entries[0]);
    position = offset;
    previous = by;
  }
  if (passed !== null) checkJump(passed, committed.countUpTo(passed));
}
