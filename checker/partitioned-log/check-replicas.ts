import type { Call } from "./calls.ts";
import type { Log, Partition, Scan } from "./log.ts";
import { type Violations, what } from "./violations.ts";

// The option `compareReplicas` of the `partitioned-log` checker. A scan reads a partition from its beginning, and is a final read
// if it began after the last acknowledged send (`quietAt`). A message's `proof` is the first operation to show that it is
// committed.

/** The last complete final read that each node served. */
export function replicaReads(partition: Partition, log: Log): Scan[] {
  const complete = log.finalReads(partition).filter(({ node }) => node !== undefined);
  return [...new Map(complete.map((scan) => [scan.node, scan])).values()];
}

/** A committed message in the final read of one node is in those of all nodes. Call this before `checkLosses`. */
export function checkReplicas(partition: Partition, log: Log, found: Violations): void {
  const scans = replicaReads(partition, log);
  for (const { assign, node } of partition.scans) {
    if (assign.call < log.quietAt || node === undefined) continue;
    if (!scans.some((scan) => scan.node === node))
      found.doubt(
        partition,
        `no final read from ${node} reached the end of partition ${partition.key}`,
      );
  }
  if (scans.length < 2) return;
  const reads = scans.map((scan) => ({ ...scan, holds: messagesIn(partition, scan) }));
  partition.eachMessage((message) => {
    const { id, proof, entry, reported } = message;
    const holder = reads.find(({ holds }) => holds[id] === 1);
    if (holder === undefined || proof === null || entry === null) return;
    // The known copy may be a late retry, whose original expired at an offset that nobody saw.
    const original = reported === null && !log.guarantees.isExactlyOnce ? null : entry.offset;
    const lacking = reads.filter(
      (read) =>
        read.holds[id] === 0 &&
        proof.return < read.assign.call &&
        !found.mayLack(partition, message, read) &&
        found.wasRetained(partition, original, read.end as Call),
    );
    if (lacking.length === 0) return;
    partition.diverged.add(id);
    const nodes = lacking.flatMap(({ node }) => node ?? []);
    found.add("unreplicated-message", partition, entry.offset, () => ({
      calls: [lacking[0]?.end as Call, holder.end, proof],
      reason: `the final read from ${holder.node} held ${what(message)}, but ${nodes.join(" and ")} reached the end without it`,
      nodes,
      reads: scans,
    }));
  });
}

function messagesIn(partition: Partition, scan: Scan): Uint8Array {
  const holds = new Uint8Array(partition.ofMessage.texts.count);
  for (const batch of partition.batches.filter((one) => one.scan === scan))
    for (const { message } of partition.entriesOf(batch)) holds[message.id] = 1;
  return holds;
}
