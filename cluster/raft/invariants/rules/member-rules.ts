import type { NodeName } from "../../../interfaces/node-env.ts";
import type { Index, Term } from "../../core/persistent-state.ts";
import type { ClusterView } from "../cluster-view.ts";
import type { NodeView } from "../node-view.ts";
import { unknownTerm } from "../term-log.ts";

/** The current members according to a node's log, and the index of the entry that lists them. */
export type ConfigRecord = {
  readonly term: Term;
  readonly index: Index;
  readonly voters: readonly NodeName[];
};

/** From now on, the node's decisions need a majority of these voters. */
export function onConfig(view: ClusterView, node: NodeView, record: ConfigRecord): void {
  const { term, index, voters } = record;
  // A configuration is traced before its entry, so a leader whose log lacks the entry created it. The exception is an entry of
  // a later term, which came from the next leader in the step that deposes this leader.
  const isItsOwn = node.role === "leader" && term === node.term && index > node.log.last;
  if (isItsOwn) checkChange(view, node, index);
  node.voters = view.named(voters);
  node.configIndex = index;
}

/** Without these conditions, two changes could have disjoint majorities. */
function checkChange(view: ClusterView, node: NodeView, index: Index): void {
  if (node.isPartial) return;
  const { name, term, commitIndex, configIndex, log } = node;
  const committedTerm = log.termAt(commitIndex);
  if (configIndex > commitIndex) {
    const sentence = `${name}, leader of term ${term}, changed the membership at index ${index} before the previous change (index ${configIndex}) was committed.`;
    view.book.report("members-one-by-one", [name], { term, index }, sentence);
  } else if (committedTerm !== term && committedTerm !== unknownTerm) {
    const sentence = `${name}, leader of term ${term}, changed the membership at index ${index} before it had committed an entry of that term.`;
    view.book.report("members-one-by-one", [name], { term, index }, sentence);
  }
}
