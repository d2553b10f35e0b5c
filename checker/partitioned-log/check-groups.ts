import { countWhile } from "../base/numbers.ts";
import { never } from "../history/operations.ts";
import { type Group, highest, type Mark, type Partition } from "./log.ts";
import { beginning, written } from "./offsets.ts";
import { isBelowStart, retentionFor, type Violations, what, who } from "./violations.ts";

/** Each consumer group receives every message and keeps its commits. Call this after `checkLosses`. */
export function checkGroups(partition: Partition, found: Violations): void {
  for (const [name, group] of partition.groups) {
    if (group.isSubscribed) checkUnion(partition, name, group, found);
    // A member of a shared group acknowledges only its own messages, which need not move the group's offset.
    if (!found.guarantees.areGroupsShared) checkCommits(partition, name, group, found);
  }
}

/** An empty poll proves nothing, because a message may wait for redelivery. Only the committed offset shows that it never comes. */
function checkUnion(partition: Partition, name: string, group: Group, found: Violations): void {
  const { received, listings, blindAt } = group;
  const finished = highest(listings)?.offset ?? beginning;
  const certain = listings.filter(({ by }) => by.return < blindAt).sort(byReturn);
  const rising = records(certain, ({ offset }) => offset);
  for (const message of partition.messages.values()) {
    if (message.proof === null || received[message.id] === 1 || found.lost.has(message)) continue;
    const offset = message.entry?.offset ?? Infinity;
    if (found.guarantees.hasRetention && isBelowStart(partition, offset)) continue;
    const listing = rising[countWhile(rising.length, (i) => (rising[i] as Mark).offset < offset)];
    if (offset > finished) {
      // A send that timed out may land after the group has finished.
      const end = partition.finalRead?.bounds?.last ?? Infinity;
      if (message.send?.type !== "ok" && offset > end) continue;
      const reason = `no member received ${what(message)}, and no committed offset passed it`;
      found.doubt(partition, `group ${name} did not finish: ${reason}`);
    } else if (listing === undefined) found.note("maybeReceived");
    else if (found.wasRetained(partition, offset, listing.by)) {
      found.add("missed-message", partition, offset, () => ({
        calls: [listing.by, message.send],
        reason: `no member of group ${name} received ${what(message)}, although the group's committed offset reached ${written(listing.offset)}`,
        allowedBy: retentionFor(partition, offset),
      }));
    }
  }
}

/** A commit may lower the offset, as in Kafka. So a listing is compared with the commit that began last, and with its rivals. */
function checkCommits(partition: Partition, name: string, group: Group, found: Violations): void {
  const { commits, listings } = group;
  const acknowledged = commits.filter(
    (one): one is Mark => one.by.type === "ok" && one.offset !== null,
  );
  const latest = records(acknowledged.sort(byReturn), ({ by }) => by.call);
  for (const { offset, by } of listings) {
    const commit =
      latest[countWhile(latest.length, (i) => (latest[i] as Mark).by.return < by.call) - 1];
    if (commit === undefined || commit.offset <= offset) continue;
    const explains = (other: Group["commits"][number] | undefined): boolean =>
      other !== undefined && (other.offset ?? 0) <= offset && other.by.return > commit.by.call;
    let rivals = countWhile(commits.length, (i) => (commits[i]?.by.call ?? never) < by.return);
    while (rivals > 0 && !explains(commits[rivals - 1])) rivals--;
    if (rivals > 0) continue;
    found.add("lost-commit", partition, commit.offset, () => ({
      calls: [by, commit.by],
      reason: `${who(commit.by)} moved group ${name} to offset ${written(commit.offset)} of partition ${partition.key}, but op ${by.index} later found ${offset === beginning ? "no offset" : `offset ${written(offset)}`}`,
      allowedBy: "groups: shared",
    }));
    // Each further case would cost another pass over the commits.
    return;
  }
}

function byReturn(a: Mark, b: Mark): number {
  return a.by.return - b.by.return;
}

/** The marks whose measure exceeds that of all marks before them. */
function records(marks: readonly Mark[], measure: (mark: Mark) => number | bigint): Mark[] {
  const kept: Mark[] = [];
  for (const mark of marks) {
    const last = kept.at(-1);
    if (last === undefined || measure(mark) > measure(last)) kept.push(mark);
  }
  return kept;
}
