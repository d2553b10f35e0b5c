import type { Call, WatchEvent } from "./api.ts";
import type { ServerRules } from "./rules.ts";

/** One server's state for a connected session. */
type Connection = {
  readonly session: string;
  readonly number: number;
  readonly watched: Set<string>;
  older: WatchEvent[];
  newer: WatchEvent[];
};

const noEvents: readonly WatchEvent[] = [];

/** The watches of one server, kept only in memory. An event reaches its client before the next response. */
export class Watches {
  readonly #connections = new Map<string, Connection>();
  readonly #rules: ServerRules;

  constructor(rules: ServerRules) {
    this.#rules = rules;
  }

  /** Returns the events for the response to a call, which may set a watch. Null if the client left that connection. */
  answer(
    { session, connection: number }: Call,
    watches: string | null,
  ): readonly WatchEvent[] | null {
    let connection = this.#connections.get(session);
    if (connection === undefined || connection.number < number) {
      connection = {
        session,
        number,
        watched: new Set(),
        older: [{ type: "disconnected", session }],
        newer: [],
      };
      this.#connections.set(session, connection);
    }
    if (connection.number > number) return null;
    if (watches !== null) connection.watched.add(watches);
    if (connection.older.length + connection.newer.length === 0) return noEvents;
    const sent = this.#rules.sentEvents(connection.older, connection.newer);
    connection.older = connection.newer.filter((event) => !sent.includes(event));
    connection.newer = [];
    return sent;
  }

  fire(key: string, type: WatchEvent["type"]): void {
    for (const { session, watched, newer } of this.#connections.values()) {
      if (!watched.has(key)) continue;
      if (this.#rules.isOneShot()) watched.delete(key);
      newer.push({ type, session, key });
    }
  }

  forget(session: string): void {
    this.#connections.delete(session);
  }

  /** The server cannot know which znodes a snapshot changed. */
  onRestore(): void {
    if (this.#rules.endsWatchesAtSnapshot()) this.#connections.clear();
  }
}
