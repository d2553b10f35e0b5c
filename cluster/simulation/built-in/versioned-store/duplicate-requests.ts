import type { MachineRules, Reply, Session } from "./machine-rules.ts";

/**
 * Uses client sessions to detect retried appends, so that each append executes once. When there are too many sessions, the
 * least recently used expires. This depends only on the log, so the same sessions expire on every node.
 *
 * An append from an unknown client may be new, or a late duplicate from an expired session. It therefore names an epoch: a
 * command count that the client received before it sent the append. Every append that an expired session executed had an epoch
 * below the session's last use. That last use is the *horizon*, and only an append whose epoch is at least the horizon may
 * start a session.
 */
export class DuplicateRequests {
  /** Keyed by client, with the least recently used session first. */
  readonly #sessions = new Map<string, Session>();
  #horizon = 0;
  readonly #rules: MachineRules;
  readonly #countMax: number;

  constructor(rules: MachineRules, countMax: number) {
    this.#rules = rules;
    this.#countMax = countMax;
  }

  /** Returns the reply to an append that must not be executed (again), or null. */
  earlierReply(
    append: { readonly client: string; readonly sequence: number; readonly epoch?: number },
    commandCount: number,
  ): Reply | null {
    const session = this.#sessions.get(append.client);
    const reply = this.#rules.earlierReply(session, append.sequence);
    if (reply !== null || session !== undefined) return reply;
    if (this.#rules.mayBegin(append.epoch ?? 0, this.#horizon)) return null;
    return { kind: "expired", epoch: commandCount };
  }

  executed(client: string, session: Session): void {
    this.#sessions.delete(client);
    this.#sessions.set(client, session);
    if (this.#sessions.size <= this.#countMax) return;
    for (const [oldest, { usedAt }] of this.#sessions) {
      this.#sessions.delete(oldest);
      this.#horizon = Math.max(this.#horizon, usedAt);
      break;
    }
  }

  save(): SavedSessions {
    return { horizon: this.#horizon, clients: this.#rules.savedSessions(this.#sessions) };
  }

  restore({ horizon, clients }: SavedSessions): void {
    this.#horizon = horizon;
    this.#sessions.clear();
    for (const [client, session] of clients) this.#sessions.set(client, session);
  }
}

/** The sessions in a snapshot, in the order of their last use. */
export type SavedSessions = {
  readonly horizon: number;
  readonly clients: readonly (readonly [string, Session])[];
};
