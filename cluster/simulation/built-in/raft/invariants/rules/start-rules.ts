// Checks that a Raft node restarts with everything that it had traced as persisted. A node is exempt if its trace has a gap
// (`isPartial`), or if a fault destroyed data on its disk (`isForgiven`).
import type { NodeName } from "../../../../../interfaces/node-env.ts";
import type { Index, Term } from "../../core/persistent-state.ts";
import type { ClusterView } from "../cluster-view.ts";
import type { NodeView } from "../node-view.ts";
import { unknownTerm } from "../term-log.ts";
import type { Book } from "../violation-log.ts";
import { onDurableVote } from "./election-rules.ts";

/** What a node found on its disk. */
export type StartRecord = {
  readonly term: Term;
  readonly votedFor: NodeName | null;
  /** The last index in its snapshot, or 0 if it has none. */
  readonly snapshotIndex: Index;
  readonly snapshotTerm: Term;
  readonly lastLogIndex: Index;
  readonly lastLogTerm: Term;
  /** The hash of the state in that snapshot. */
  readonly hash?: number;
};

export function onStart(view: ClusterView, node: NodeView, record: StartRecord): void {
  const { term, votedFor, lastLogIndex } = record;
  if (!node.isPartial && !node.isForgiven) {
    checkDisk(view, node, record, "started", view.book.report.bind(view.book));
    checkState(view, node, record);
  }

  node.role = "follower";
  node.term = term;
  node.votedIn = term;
  node.votedFor = votedFor;
  node.unsavedVotes = [];
  node.durableTerm = term;
  node.durableVote = votedFor;
  if (votedFor !== null) onDurableVote(view, node, term, votedFor);
  restoreLog(view, node, lastLogIndex, record.lastLogTerm);
  node.log.compact(record.snapshotIndex, record.snapshotTerm);
  node.durableIndex = lastLogIndex;
  node.durableLastTerm = record.lastLogTerm;
  node.commitIndex = record.snapshotIndex;
  node.lastApplied = record.snapshotIndex;
  node.snapshotHash = record.hash;
  node.recheckMembers();
}

/** Checks what a running node would find after a power loss. A string is the reason why it could not start. */
export function inspectDisk(view: ClusterView, node: NodeView, found: StartRecord | string): void {
  if (node.isPartial || node.isForgiven) return;
  const { book } = view;
  const report: Book["report"] = (...violation) => {
    // Reports expect the last record of a violation's context to show it.
    const fields = typeof found === "string" ? { error: found } : found;
    book.see(node.name, node.incarnation, { kind: "disk", ...fields }, book.timeNs);
    book.report(...violation);
  };
  if (typeof found !== "string")
    checkDisk(view, node, found, "would restart after a power loss", report);
  else {
    const sentence = `${node.name} could not restart after a power loss at this moment (${found}).`;
    report("durability", [node.name], {}, sentence);
  }
}

function checkDisk(
  view: ClusterView,
  node: NodeView,
  record: StartRecord,
  started: "started" | "would restart after a power loss",
  report: Book["report"],
): void {
  const { name, durableTerm, durableVote, durableIndex, durableLastTerm } = node;
  const { term, votedFor, lastLogIndex } = record;
  const say = (sentence: string, place: { term?: Term; index?: Index }): void =>
    report("durability", [name], place, sentence);
  if (term < durableTerm) {
    const sentence = `${name} ${started} in term ${term}, but had term ${durableTerm} on disk.`;
    report("term-monotone", [name], { term }, sentence);
  }
  if (term === durableTerm && durableVote !== null && votedFor !== durableVote) {
    const forgot = started === "started" ? "restarted and forgot" : `${started} and forget`;
    say(`${name} ${forgot} that it had voted for ${durableVote} in term ${term}.`, { term });
  }
  if (lastLogIndex < durableIndex) {
    const sentence = `${name} ${started} with a log that ends at index ${lastLogIndex}, but had index ${durableIndex} on disk.`;
    say(sentence, { index: durableIndex });
    return;
  }
  const found = view.termInLog({ index: lastLogIndex, term: record.lastLogTerm }, durableIndex);
  if (found === null && !view.isPartial) {
    const sentence = `${name} ${started} with a log that ends with index ${lastLogIndex} of term ${record.lastLogTerm}, which no node had written.`;
    say(sentence, { index: lastLogIndex });
  } else if (found !== null && found >= 0 && durableLastTerm >= 0 && found !== durableLastTerm) {
    const sentence = `${name} ${started} with an entry of term ${found} at index ${durableIndex}, but had an entry of term ${durableLastTerm} on disk.`;
    say(sentence, { index: durableIndex });
  }
}

/** Checks that a snapshot contains the state after the entry that it names. */
function checkState(
  view: ClusterView,
  { name, snapshots }: NodeView,
  { snapshotIndex: index, hash }: StartRecord,
): void {
  const saved = snapshots.find((snapshot) => snapshot.index === index);
  if (hash === undefined || saved === undefined || saved.hash === hash) return;
  const held = snapshots.find((snapshot) => snapshot.hash === hash);
  const sentence = `${name} started from a snapshot at index ${index} that contained ${stateAfter(held?.index, index)}.`;
  view.book.report("equal-state", [name], { index }, sentence);
}

function stateAfter(held: Index | undefined, index: Index): string {
  if (held === undefined) return "a different state than it had saved";
  const lost = held + 1 === index ? `entry ${index} was` : `entries ${held + 1} to ${index} were`;
  return `the state after index ${held}${held < index ? `, so ${lost} missing` : ""}`;
}

/** Reconstructs the log on disk from its last entry. Two logs with the same last entry are equal. */
function restoreLog(view: ClusterView, { log }: NodeView, last: Index, lastTerm: Term): void {
  if (last >= log.base && log.termAt(last) === lastTerm) {
    log.cutAfter(last);
    return;
  }
  const terms: Term[] = [];
  let [index, term] = [last, lastTerm];
  while (index > 0 && term > 0 && log.termAt(index) !== term) {
    terms.push(term);
    const previous = view.entries.previousOf(index, term);
    index -= 1;
    term = previous ?? unknownTerm;
  }
  if (term > 0 || index === 0) log.cutAfter(index);
  else log.reset(index, unknownTerm);
  for (const each of terms.reverse()) log.push(each);
}
