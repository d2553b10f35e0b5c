// Checks Raft's membership invariants on the traces. `claimed` is the membership that a node says it uses. `isPartial` means
// that a trace has a gap, and `isForgiven` that a fault destroyed data on the node's disk.
import type { NodeName } from "../../../../../interfaces/node-env.ts";
import type { Term } from "../../core/persistent-state.ts";
import type { ClusterView } from "../cluster-view.ts";
import type { Membership } from "../memberships.ts";
import type { NodeView } from "../node-view.ts";
import { unknownTerm } from "../term-log.ts";

/** The members that a node uses. `initial` has the voters that the options name, and is in the first record after a start. */
export type ConfigRecord = Membership & {
  readonly term: Term;
  readonly initial?: readonly NodeName[];
};

export function onConfig(view: ClusterView, node: NodeView, record: ConfigRecord): void {
  const { term, index, initial } = record;
  if (initial !== undefined)
    view.memberships.initial ??= { index: 0, voters: initial, learners: [] };
  // A configuration is traced before its entry, so a leader whose log lacks the entry created it. The exception is an entry of
  // a later term, which came from the next leader in the step that deposes this leader.
  const isItsOwn = node.role === "leader" && term === node.term && index > node.log.last;
  // Only the traces of earlier versions need this, because their entries do not show the members.
  if (isItsOwn && view.memberships.initial === null) checkChange(view, node, record);
  node.claimed = record;
  node.recheckMembers();
}

/** Handles the membership entries of an append, before they are added to the log. */
export function onMemberEntries(
  view: ClusterView,
  node: NodeView,
  term: Term,
  memberships: readonly Membership[],
): void {
  for (const membership of memberships) {
    const isNew = view.memberships.note(membership, term);
    if (isNew && node.role === "leader") checkChange(view, node, membership);
  }
  node.recheckMembers();
}

/** Returns the members according to the node's log. If the traces do not show them, returns those that the node uses. */
function membersOf(view: ClusterView, node: NodeView): Membership {
  const isKnown = !view.isPartial && !node.isForgiven;
  return (isKnown ? view.memberships.latestIn(node.log) : null) ?? node.claimed;
}

/** Returns the nodes of which the node's decisions need a majority. */
export function votersOf(view: ClusterView, node: NodeView): readonly NodeView[] {
  node.voters ??= view.named(membersOf(view, node).voters);
  return node.voters;
}

/** Call it only between a node's steps, because a step traces its configuration before the entries that cause it. */
export function checkMembers(view: ClusterView, node: NodeView): void {
  if (node.areMembersChecked) return;
  node.areMembersChecked = true;
  const { name, term, claimed } = node;
  const actual = membersOf(view, node);
  const [used, listed] = [describe(claimed), describe(actual)];
  if (used === listed) return;
  const { index } = actual;
  const source =
    index === 0 ? "the initial configuration" : `its latest membership entry (index ${index})`;
  const sentence = `${name} used ${used}, but ${source} has ${listed}.`;
  view.book.report("members-from-log", [name], { term, index }, sentence);
}

function describe({ voters, learners }: Membership): string {
  const list = (nodes: readonly NodeName[]): string => [...nodes].sort().join(", ");
  return `the voters ${list(voters)}${learners.length === 0 ? "" : ` and the learners ${list(learners)}`}`;
}

/** Without these conditions, two configurations could have disjoint majorities. */
function checkChange(view: ClusterView, node: NodeView, { index, voters }: Membership): void {
  if (node.isPartial) return;
  const { name, term, commitIndex, log } = node;
  const before = membersOf(view, node);
  const committedTerm = log.termAt(commitIndex);
  const changed = [...before.voters, ...voters].filter(
    (voter) => before.voters.includes(voter) !== voters.includes(voter),
  );
  const report = (what: string): void => {
    const sentence = `${name}, leader of term ${term}, changed the membership at index ${index} ${what}.`;
    view.book.report("members-one-by-one", [name], { term, index }, sentence);
  };
  if (before.index > commitIndex)
    report(`before the previous change (index ${before.index}) was committed`);
  else if (committedTerm !== term && committedTerm !== unknownTerm)
    report("before it had committed an entry of that term");
  else if (changed.length > 1 && before !== node.claimed)
    report(`by more than one voter (${changed.join(", ")})`);
}
