/**
 * Checks Raft's invariants on the traces of all nodes of a cluster.
 *
 * Pass one record at a time, in the order in which the events happened. Nodes write a trace record before its effects leave
 * the node, so every record follows the records that it depends on. The checker is pure, and cheap enough for every step of a
 * simulation. It assumes nothing that a trace does not show.
 */
import type { NodeName, TraceRecord } from "../../../interfaces/node-env.ts";
import { ClusterView } from "./invariants/cluster-view.ts";
import type { NodeView } from "./invariants/node-view.ts";
import { onApply, onCommit } from "./invariants/rules/commit-rules.ts";
import { onRole, onTerm, onVote } from "./invariants/rules/election-rules.ts";
import { onAppend, onTruncate } from "./invariants/rules/log-rules.ts";
import { checkMembers, onConfig } from "./invariants/rules/member-rules.ts";
import { onPersisted } from "./invariants/rules/persist-rules.ts";
import { onRestored, onSnapshot } from "./invariants/rules/snapshot-rules.ts";
import { inspectDisk, onStart, type StartRecord } from "./invariants/rules/start-rules.ts";
import type { Violation } from "./invariants/violation.ts";

export { type Invariant, invariants, type Violation } from "./invariants/violation.ts";

export type Invariants = {
  /** Takes a node's next record. `inc` counts the node's starts from 1. */
  observe(node: NodeName, inc: number, record: TraceRecord, timeNs: number): void;
  /** Declares a gap before this node's next record. From now on, checks that depend on the missing lines are skipped. */
  missing(node: NodeName): void;
  /** Declares that a fault destroyed durable data on this node's disk, which voids its earlier promises. */
  forgive(node: NodeName): void;
  /** Takes what the node would find on its disk after a power loss now, or the reason why it could not start. */
  inspectDisk(node: NodeName, found: StartRecord | string): void;
  /** Returns the first violations, in order. The very first includes the records that led to it. */
  violations(): readonly Violation[];
  /** Returns all violations, by invariant and in order. Beyond 8,192 for one invariant, returns an even sample. */
  sample(): readonly Violation[];
  /** Returns the total number of violations. */
  violationCount(): number;
  observedCount(): number;
};

type Rule = (view: ClusterView, node: NodeView, record: never) => void;

/** The rule that checks each kind of record. */
const rulesOf: ReadonlyMap<string, Rule> = new Map<string, Rule>([
  ["append", onAppend],
  ["apply", onApply],
  ["commit", onCommit],
  ["config", onConfig],
  ["persisted", onPersisted],
  ["restored", onRestored],
  ["role", onRole],
  ["snapshot", onSnapshot],
  ["start", onStart],
  ["status", onTerm],
  ["truncate", onTruncate],
  ["vote", onVote],
]);

/** Creates a checker for a cluster of these nodes. It must see the traces from the very beginning. */
export function createInvariants(nodes: readonly NodeName[]): Invariants {
  const view = new ClusterView(nodes);
  const { book } = view;

  function missing(name: NodeName): void {
    const node = view.node(name);
    if (node === undefined) return;
    node.isPartial = true;
    view.isPartial = true;
  }

  return {
    observe: (name, inc, record, timeNs) => {
      const node = view.node(name);
      if (node === undefined) return;
      book.see(name, inc, record, timeNs);
      // The first record of a new incarnation must report what it found on its disk.
      if (inc !== node.incarnation && record.kind !== "start") missing(name);
      node.incarnation = inc;
      rulesOf.get(record.kind)?.(view, node, record as never);
      // No step of the node is partly traced at these records.
      if (record.kind === "persisted" || record.kind === "status") checkMembers(view, node);
    },
    missing,
    forgive: (name) => {
      const node = view.node(name);
      if (node !== undefined) node.isForgiven = true;
    },
    inspectDisk: (name, found) => {
      const node = view.node(name);
      if (node !== undefined) inspectDisk(view, node, found);
    },
    violations: () => book.violations,
    sample: () => [...book.samples.values()].flatMap((one) => one.kept()),
    violationCount: () => book.count,
    observedCount: () => book.seen,
  };
}
