import type { Call } from "./calls.ts";
import { highest, type Log, type Mark, type Partition, type Scan } from "./log.ts";
import type { Message } from "./messages.ts";
import { beginning, written } from "./offsets.ts";
import { mayHaveExpired, retentionFor, type Violations, what, who } from "./violations.ts";

// Finds the lost messages of a partitioned log. A scan is one consumer's read of a partition from its beginning. The final read
// is the last complete scan that began after the last acknowledged send (`quietAt`). A message's `proof` is the first operation
// to show that it is committed. A doubt makes the verdict `unknown`, and a note counts something that the options allow.

/** The final read holds every message that was known to be committed when it began. */
export function checkLosses(partition: Partition, log: Log, found: Violations): void {
  const { finalRead } = partition;
  const furthest = finalRead === undefined ? furthestRead(partition, log) : undefined;
  partition.eachMessage((message) => {
    if (isHeld(message, log) || partition.diverged.has(message.id)) return;
    const { proof, poll, entry } = message;
    if (proof === null) return;
    const isLate = finalRead !== undefined && proof.return >= finalRead.assign.call;
    if (
      log.guarantees.hasRetention &&
      mayHaveExpired(partition, entry?.offset ?? null, finalRead?.end) &&
      finalRead
    ) {
      found.note("expired");
    } else if (isLate && poll !== null) return;
    else if (found.mayLack(partition, message, finalRead)) {
      found.note("compacted");
    } else if (finalRead !== undefined) {
      if (!isLate) addMissing(message, proof, finalRead, log, found);
      else {
        const reason = `the transaction that sent ${what(message)} may have committed after the final read began`;
        found.doubt(partition, `${reason}; read the partition again`);
      }
    } else if (poll === null && entry !== null && furthest && entry.offset <= furthest.offset) {
      partition.lost.add(message.id);
      found.add("lost-message", partition, entry.offset, () => ({
        calls: [furthest.by, message.send, proof],
        reason: `${who(furthest.by)} reached offset ${written(furthest.offset)}, but no poll received ${proven(message, proof)}`,
        allowedBy: retentionFor(partition, entry.offset, furthest.by),
      }));
    } else found.doubt(partition, whyUnread(message, log));
  });
}

function whyUnread(message: Message, { unrecorded, quietAt, asksForBounds }: Log): string {
  if (unrecorded !== null && unrecorded.call > quietAt) {
    const advice = "If Maelstrom wrote this history, check the history.txt in the same folder";
    return `the history omits the results of final polls, such as ${who(unrecorded)}. ${advice}`;
  }
  if (asksForBounds) return `no final read reached the end of partition ${message.partition.key}`;
  if (message.poll === null) return `no poll received ${what(message)}`;
  return `${who(message.poll)} received ${what(message)}, but no final read shows that the log kept it`;
}

/** Without `offsets`, the known messages are the only measure of a partition's end. */
function isHeld({ key, id }: Message, log: Log): boolean {
  const { finalRead, ofMessage } = log.partition(key);
  if (finalRead !== undefined) return ofMessage.scannedAt.get(id) >= finalRead.assign.call;
  return !log.asksForBounds && ofMessage.latePoll.get(id) !== -1;
}

/** The offset up to which the polls together must have received everything. */
function furthestRead(partition: Partition, log: Log): Mark | undefined {
  const { scans, batches } = partition;
  if (log.guarantees.hasRetention) return undefined;
  const polled = (log.mayHaveGaps ? [] : batches).flatMap((batch) => ({
    offset: highest(partition.entriesOf(batch))?.offset ?? beginning,
    by: batch.by,
  }));
  return highest([...scans.map(({ reached }) => reached), ...polled]);
}

function addMissing(message: Message, proof: Call, read: Scan, log: Log, found: Violations): void {
  const { key, send, poll, entry } = message;
  const partition = log.partition(key);
  const [offset, end] = [entry?.offset ?? null, read.end ?? read.assign];
  // The known copy may be a late retry, whose original expired at an offset that nobody saw.
  const mayBeRetry = message.reported === null && !log.guarantees.isExactlyOnce;
  if (!found.wasRetained(partition, mayBeRetry ? null : offset, end)) return;
  partition.lost.add(message.id);
  const kept = log.sentBy(send)?.find((other) => isHeld(other, log));
  const isBeyond = offset === null || offset > read.reached.offset;
  const name = isBeyond && poll === null ? "unseen-message" : "lost-message";
  found.add(kept === undefined ? name : "partial-transaction", partition, offset, () => {
    const passing = partition.batches.find(
      (batch) =>
        batch.scan === read &&
        partition.entriesOf(batch).some((one) => one.offset >= (offset ?? Infinity)),
    );
    const { offset: last } = read.reached;
    const ending = last === beginning ? "was empty and" : `ended at offset ${written(last)} and`;
    const rest =
      kept === undefined ? "" : `, while ${what(kept)} from the same transaction remains`;
    const unreplaced = log.guarantees.hasCompaction ? ", and no later message had its key" : "";
    const mayHaveAborted = send?.type === "info" && send.sent !== null;
    return {
      calls: [passing?.by ?? end, send, proof],
      reason: `the final read ${isBeyond ? `${ending} ` : ""}lacked ${proven(message, proof)}${rest}${unreplaced}`,
      allowedBy:
        retentionFor(partition, offset, end) || (mayHaveAborted && "isolation: read-uncommitted"),
    };
  });
}

function proven(message: Message, proof: Call): string {
  if (proof.id === message.send?.id)
    return `${what(message)}, which was acknowledged to client ${proof.process}`;
  const part = proof === message.poll ? "which" : "a part of whose transaction";
  return `${what(message)}, ${part} ${who(proof)} had received`;
}
