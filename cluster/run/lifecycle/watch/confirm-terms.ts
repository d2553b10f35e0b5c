// Collects the election terms that nodes report, for the `terms` check. One status response proves little: a node that starts may
// not have loaded its term yet, and a new leader may report its role before its term. So a report counts only if the node is
// ready, and repeats it in a later probe.

import { electorateName, type RoleReport } from "porcupine-ts/internal";
import type { RunValues } from "../../../../workloads/src/clients/run-lines.ts";
import type { Control } from "../../../interfaces/control.ts";
import type { Clock, NodeName } from "../../../interfaces/node-env.ts";

/** Some stores report the term of their last applied entry. A leader that cannot commit one steps down sooner than this. */
const settledNs = 5e9;

type Pending = {
  readonly sinceNs: number;
  /** A probe that is sent after this time confirms the report. */
  readyNs: number;
  isAsking: boolean;
};

/** Returns a function that takes each probe of `watchRoles`, and calls `onConfirmed` once for each report that holds. */
export function confirmTerms(options: {
  readonly clock: Pick<Clock, "now">;
  readonly isReady: Control["isReady"];
  readonly hasWrittenSince: (node: NodeName, sinceNs: number) => boolean;
  readonly onConfirmed: (report: RunValues["term"]) => void;
}): (node: NodeName, roles: readonly RoleReport[], sentNs: number) => void {
  const { clock, isReady = (_node, done) => done(true), hasWrittenSince, onConfirmed } = options;
  const latest = new Map<NodeName, ReadonlyMap<string, Pending>>();

  function advance(report: RunValues["term"], pending: Pending, sentNs: number): void {
    const { node, role } = report;
    if (pending.readyNs <= sentNs) {
      pending.readyNs = Infinity;
      onConfirmed(report);
      return;
    }
    const isSettled = role !== "leader" || clock.now() - pending.sinceNs > settledNs;
    if (pending.isAsking || !(isSettled || hasWrittenSince(node, pending.sinceNs))) return;
    pending.isAsking = true;
    isReady(node, (isUp) => {
      if (isUp) pending.readyNs = clock.now();
      else pending.isAsking = false;
    });
  }

  return (node, roles, sentNs) => {
    const now = new Map<string, Pending>();
    for (const { term, ...report } of roles) {
      if (term === undefined) continue;
      const name = `${electorateName(report)} ${report.role} ${term}`;
      const fresh = { sinceNs: clock.now(), readyNs: Infinity, isAsking: false };
      const pending = latest.get(node)?.get(name) ?? fresh;
      now.set(name, pending);
      advance({ ...report, term }, pending, sentNs);
    }
    latest.set(node, now);
  };
}
