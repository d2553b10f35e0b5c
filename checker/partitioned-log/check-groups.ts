import { countWhile } from "../base/numbers.ts";
import { never } from "../history/operations.ts";
import { unknownReceivers, wasUncommitted } from "./check-processing.ts";
import { type Group, highest, type Listing, type Log, type Mark, type Partition } from "./log.ts";
import { beginning, written } from "./offsets.ts";
import { mayHaveExpired, retentionFor, type Violations, what, who } from "./violations.ts";

// Rules of the `partitioned-log` checker for consumer groups. A listing is a result of `committed`, and a mark is an offset with
// the operation that reported it. From `blindAt` on, a group may have received messages that the history does not show. A
// message's `proof` is the first operation to show that it is committed. A doubt makes the verdict `unknown`.

/** Each consumer group receives every message and keeps its commits. Call this after `checkLosses`. */
export function checkGroups(partition: Partition, log: Log, found: Violations): void {
  for (const group of partition.groups.values()) {
    if (group.isSubscribed) checkUnion(partition, group, log, found);
    // A member of a shared group acknowledges only its own messages, which need not move the group's offset.
    if (found.guarantees.areGroupsShared) continue;
    checkCommits(partition, group, log, found);
    checkEnd(partition, group, found);
  }
}

/** A group that works only after the faults have ended is untested. */
export function whyGroupsIdle(log: Log): string | null {
  const partitions = [...log.partitions.values()];
  const starts = partitions.map((one) => log.finalReads(one)[0]?.assign.call ?? never);
  const finalAt = starts.reduce((a, b) => Math.min(a, b), never);
  if (log.subscribedAt >= finalAt) return null;
  const isInLoad = ({ by }: Pick<Mark, "by">): boolean => by.type === "ok" && by.call < finalAt;
  const polls = partitions.flatMap(({ batches }) => batches.filter(({ group }) => group !== null));
  const commits = partitions.flatMap((one) => [...one.groups.values()].flatMap((g) => g.commits));
  const hasReceived = polls.some((one) => one.end > one.start && isInLoad(one));
  const hasCommitted = commits.some((one) => one.offset !== null && isInLoad(one));
  if (hasReceived && (hasCommitted || !log.triesToCommit)) return null;
  const lack = hasReceived ? "committed an offset" : "received a message";
  return `no consumer group ${lack} before the final reads; run for longer, and leave members time to join between faults`;
}

/** An empty poll proves nothing, because a message may wait for redelivery. Only the committed offset shows that it never comes. */
function checkUnion(partition: Partition, group: Group, log: Log, found: Violations): void {
  const { name, received, listings, blindAt } = group;
  const scope = found.guarantees.processesOnce
    ? " outside a transaction that aborted or left no messages"
    : "";
  const finished = highest(listings)?.offset ?? beginning;
  const certain = listings.filter(({ by }) => by.return < blindAt).sort(byReturn);
  const rising = records(certain, ({ offset }) => offset);
  const end = partition.finalRead?.bounds?.last ?? Infinity;
  const receivers = unknownReceivers(partition, group);
  partition.eachMessage((message) => {
    if (received[message.id] === 1 || message.proof === null || partition.lost.has(message.id))
      return;
    const unknown = receivers.get(message.id) ?? [];
    const outputs = unknown.map((by) => log.sentBy(by) ?? []);
    if (outputs.some((sent) => sent.length === 0 || sent.some(({ poll }) => poll !== null))) return;
    const copy = found.lastCopy(partition, message, (at) => at <= finished || at <= end);
    const offset = copy ?? Infinity;
    const listing = rising[countWhile(rising.length, (i) => (rising[i] as Mark).offset < offset)];
    if (found.guarantees.hasRetention && mayHaveExpired(partition, offset, listing?.by)) return;
    // A send that timed out may land after the group has finished.
    if (message.send?.type !== "ok" && offset > end && offset > finished) return;
    if (found.mayBeCompacted(partition, message, copy, listing?.by)) return;
    if (offset > finished) {
      const reason = `no member received ${what(message)}${scope}, and no committed offset passed it`;
      found.doubt(partition, `group ${name} did not finish: ${reason}`);
    } else if (listing === undefined) found.note("maybeReceived");
    else if (
      found.wasRetained(partition, offset, listing.by) &&
      unknown.every((by) => wasUncommitted(by, listing.by, log, found))
    ) {
      found.add("missed-message", partition, offset, () => ({
        calls: [listing.by, message.send, ...unknown],
        reason: `no member of group ${name} received ${what(message)}${scope}, although the group's committed offset reached ${written(listing.offset)}`,
        allowedBy: retentionFor(partition, offset, listing.by),
        listing,
      }));
    }
  });
}

/** A commit may lower the offset, as in Kafka. So a listing is compared with the commit that began last, and with its rivals. */
function checkCommits(partition: Partition, group: Group, log: Log, found: Violations): void {
  const { name, commits, listings } = group;
  const known = commits.flatMap(({ offset, by }) =>
    offset === null ? [] : { offset, by, at: log.settledAt(by) },
  );
  const latest = records(
    known.sort((a, b) => a.at - b.at),
    ({ by }) => by.call,
  );
  for (const listing of listings) {
    const { offset, by } = listing;
    const commit = latest[countWhile(latest.length, (i) => (latest[i]?.at ?? never) < by.call) - 1];
    if (commit === undefined || commit.offset <= offset) continue;
    if (mayHaveFallen(partition, commit, listing, log)) continue;
    found.add("lost-commit", partition, commit.offset, () => ({
      calls: [by, commit.by],
      reason: `${who(commit.by)} moved group ${name} to offset ${written(commit.offset)} of partition ${partition.key}, but op ${by.index} later found ${offset === beginning ? "no offset" : `offset ${written(offset)}`}`,
      allowedBy: "groups: shared",
      listing,
    }));
    // Each further case would cost another pass over the commits.
    return;
  }
}

/** Whether a rival of `commit` set the listed offset, or set a lower one that an automatic commit may have raised. */
function mayHaveFallen(partition: Partition, commit: Mark, listing: Listing, log: Log): boolean {
  const [{ entries, batches }, { offset, by, group }] = [partition, listing];
  const { commits, blindAt } = group;
  // An offset in a gap means the same as that of the message before it.
  const floor = entries.get(entries.countUpTo(offset) - 1)?.offset ?? beginning;
  const begun = countWhile(commits.length, (i) => (commits[i]?.by.call ?? never) < by.return);
  let wasLower = false;
  for (let i = begun - 1; i >= 0; i--) {
    const rival = commits[i] as Group["commits"][number];
    if ((rival.offset ?? 0) > offset || log.settledAt(rival.by) < commit.by.call) continue;
    if (rival.offset === null || rival.offset >= floor) return true;
    wasLower = true;
  }
  const mayHaveRisen = batches
    .filter((one) => one.by.return > commit.by.call && one.by.call < by.return)
    .some(
      (one) =>
        one.group === group && partition.entriesOf(one).some((entry) => entry.offset === floor),
    );
  return wasLower && (blindAt < by.return || mayHaveRisen);
}

/** Kafka accepts a commit of any offset, and a deposed leader reports an old end. So every known offset extends the end. */
function checkEnd(partition: Partition, group: Group, found: Violations): void {
  const { bounds, entries, batches, key } = partition;
  if (bounds === null || bounds.last === beginning) return;
  const listing = highest(group.listings.filter(({ by }) => by.return < bounds.by.call));
  if (listing === undefined || listing.offset <= bounds.last) return;
  const known = [
    ...entries.toArray(),
    ...group.commits,
    ...batches.map((one) => ({ offset: one.passed })),
  ];
  if (known.some(({ offset }) => (offset ?? beginning) >= listing.offset)) return;
  found.add("phantom-commit", partition, listing.offset, () => ({
    calls: [listing.by, bounds.by],
    reason: `${who(listing.by)} found group ${group.name} at offset ${written(listing.offset)}, which nobody committed, although partition ${key} later ended at offset ${written(bounds.last)}`,
    listing,
  }));
}

function byReturn(a: Mark, b: Mark): number {
  return a.by.return - b.by.return;
}

/** The marks whose measure exceeds that of all marks before them. */
function records<T>(marks: readonly T[], measure: (mark: T) => number | bigint): T[] {
  const kept: T[] = [];
  for (const mark of marks) {
    const last = kept.at(-1);
    if (last === undefined || measure(mark) > measure(last)) kept.push(mark);
  }
  return kept;
}
