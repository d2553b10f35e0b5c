import type { Json } from "../../../interfaces/node-env.ts";
import { copyEntries } from "../copy-entries.ts";
import type { StateMachine } from "../raft/raft-node.ts";
import type { Site, TransactionRecord } from "./messages.ts";
import type { CoordinatorRules } from "./rules.ts";

/** An entry in the coordinator's log. The decisions that can be forgotten are piggybacked on the next decision. */
export type DecisionEntry = {
  readonly id: number;
  readonly sites: readonly Site[];
  readonly forget: readonly number[];
};

/** The commit decisions, each kept until all of its sites have committed. Aborts are presumed and never logged. */
export class Decisions implements StateMachine<null> {
  sitesById: Map<number, readonly Site[]> = new Map();
  readonly #rules: CoordinatorRules;
  readonly #trace: (record: TransactionRecord) => void;

  constructor(rules: CoordinatorRules, trace: (record: TransactionRecord) => void) {
    this.#rules = rules;
    this.#trace = trace;
  }

  apply(command: Json): null {
    const { id, sites, forget } = command as DecisionEntry;
    for (const done of forget) this.sitesById.delete(done);
    this.sitesById.set(id, sites);
    this.#trace({ kind: "transaction", id, group: "coordinator", event: "decided" });
    return null;
  }

  digest(): number {
    return 0;
  }

  snapshot(): () => string {
    const decisions = copyEntries(this.sitesById);
    return () => JSON.stringify(this.#rules.saved(decisions()));
  }

  restore(snapshot: string): void {
    this.sitesById = new Map(JSON.parse(snapshot));
  }
}
