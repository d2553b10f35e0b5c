// Checks Raft's invariants on `append` and `truncate` trace records. `isPartial` means that a trace has a gap.
import type { Index, Term } from "../../core/persistent-state.ts";
import type { ClusterView } from "../cluster-view.ts";
import type { Membership } from "../memberships.ts";
import type { NodeView } from "../node-view.ts";
import { unknownTerm } from "../term-log.ts";
import { onMemberEntries } from "./member-rules.ts";

/** Entries of one term that a node appended to its log. `index` is the index of the last entry. */
export type AppendRecord = {
  readonly term: Term;
  readonly index: Index;
  readonly hashes: readonly number[];
  /** Absent if no entry changes the membership. */
  readonly memberships?: readonly Membership[];
};

export function onAppend(view: ClusterView, node: NodeView, record: AppendRecord): void {
  const { term, index, hashes, memberships } = record;
  const { log } = node;
  const first = index - hashes.length + 1;
  if (first !== log.last + 1) onGap(view, node, first);
  if (node.role === "leader" && term !== node.term) reportForeign(view, node, index, term);
  if (memberships !== undefined) onMemberEntries(view, node, term, memberships);
  let previous = log.termAt(first - 1);
  for (let at = 0; at < hashes.length; at++) {
    const match = view.entries.note(first + at, term, previous, hashes[at] ?? 0, node.id);
    if (match === "new") checkCreator(view, node, first + at, term);
    else if (match !== "same") reportMismatch(view, node, first + at, term, match);
    log.push(term);
    previous = term;
  }
}

/** Handles an append that does not continue the log. Either it overwrites entries, or trace lines are missing. */
function onGap(view: ClusterView, node: NodeView, first: Index): void {
  const { name, log } = node;
  if (first <= log.last) {
    onTruncate(view, node, { index: first });
    return;
  }
  if (!node.isPartial) {
    const sentence = `${name} appended index ${first} to a log that ends at index ${log.last}.`;
    view.book.report("log-matching", [name], { index: first }, sentence);
  }
  log.reset(first - 1, unknownTerm);
}

function reportForeign(view: ClusterView, node: NodeView, index: Index, term: Term): void {
  const { name } = node;
  const sentence = `${name}, leader of term ${node.term}, appended an entry of term ${term} at index ${index}.`;
  view.book.report("leader-creates", [name], { term, index }, sentence);
}

/** Only the leader of a term creates entries of that term. All other nodes copy them. */
function checkCreator(view: ClusterView, node: NodeView, index: Index, term: Term): void {
  const isCreator = node.role === "leader" && node.term === term;
  if (isCreator || view.isPartial) return;
  const sentence = `${node.name} appended index ${index} of term ${term}, which no leader of that term had created.`;
  view.book.report("leader-creates", [node.name], { term, index }, sentence);
}

function reportMismatch(
  view: ClusterView,
  { name }: NodeView,
  index: Index,
  term: Term,
  match: "other-entry" | "other-history",
): void {
  const author = view.entries.authorOf(index, term);
  const other = author === null ? "another node" : view.nameOf(author);
  const what =
    match === "other-entry"
      ? `${name} and ${other} had different entries at index ${index} of term ${term}`
      : `${name} and ${other} both had index ${index} of term ${term}, but their logs differed before it`;
  view.book.report("log-matching", [name, other], { term, index }, `${what}.`);
}

/** The node removes the entry at `index` and all that follow. */
export function onTruncate(
  view: ClusterView,
  node: NodeView,
  { index }: { readonly index: Index },
): void {
  const { name, log, term } = node;
  if (index > log.last) return;
  if (node.role === "leader") {
    const sentence = `${name}, leader of term ${term}, truncated its own log from index ${index}.`;
    view.book.report("leader-append-only", [name], { term, index }, sentence);
  }
  const committed = view.entries.committedTerm(index);
  // A deposed leader may still overwrite a follower's copy of an entry that a later term committed without that follower.
  const bound = Math.max(node.commitIndex, view.elections.committedBefore(term + 1)?.index ?? 0);
  if (committed > 0 && log.termAt(index) === committed && index <= bound) {
    const sentence = `${name} removed the committed entry at index ${index} of term ${committed} from its log.`;
    view.book.report("committed-kept", [name], { term: committed, index }, sentence);
  }
  log.cutAfter(index - 1);
  node.recheckMembers();
  if (node.durableIndex >= index) {
    node.durableIndex = index - 1;
    node.durableLastTerm = log.termAt(index - 1);
  }
}
