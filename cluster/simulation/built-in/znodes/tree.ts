import type { Json } from "../../../interfaces/node-env.ts";
import { copyEntries } from "../copy-entries.ts";
import type { StateMachine } from "../raft/raft-node.ts";
import type { Command, Result } from "./api.ts";
import type { TreeRules } from "./rules.ts";

/**
 * `mzxid` is the zxid of the last write, and `owner` the session of an ephemeral znode. It is a tuple, because field names
 * would make up half of a snapshot.
 */
type Znode = readonly [value: Json, version: number, mzxid: number, owner: string | null];
type Session = { xid: number; ephemerals: readonly string[] };
type Saved = [
  zxid: number,
  counter: number,
  sessions: [name: string, xid: number, ephemerals: readonly string[]][],
  znodes: [string, Znode][],
];

/** The callbacks through which a tree notifies its server. */
export type TreeListener = {
  onChange(key: string, type: "changed" | "deleted"): void;
  /** Called after all changes of a command. */
  onResult(command: Command, result: Result): void;
  onRestore(): void;
};

/** The znodes and the sessions, the same on every server at the same zxid. */
export class Tree implements StateMachine<null> {
  /** The zxid of the last command: its leader's term in the upper half, and its number in the lower half. */
  zxid = 0;
  sessions: Map<string, Session> = new Map();
  #znodes = new Map<string, Znode>();
  #counter = 0;
  readonly #rules: TreeRules;
  readonly #listener: TreeListener;

  constructor(rules: TreeRules, listener: TreeListener) {
    this.#rules = rules;
    this.#listener = listener;
  }

  read(key: string): Result {
    const znode = this.#znodes.get(key);
    if (znode === undefined) return { value: null };
    const [value, version, mzxid, owner] = znode;
    return { value, version, mzxid, owner };
  }

  apply(json: Json): null {
    const command = json as Command;
    const { f, xid, term } = command;
    const session = this.sessions.get(command.session);
    if (f !== "expire" && session !== undefined && this.#rules.isCopy(xid, session.xid))
      return null;
    this.zxid = term * 2 ** 32 + (this.zxid >>> 0) + 1;
    if (session !== undefined) session.xid = xid;
    this.#listener.onResult(command, this.#execute(command, session));
    return null;
  }

  #execute(command: Command, session: Session | undefined): Result {
    if (command.f === "open") {
      const name = `0x${this.zxid.toString(16)}`;
      this.sessions.set(name, { xid: 0, ephemerals: [] });
      return { session: name };
    }
    if (command.f !== "expire") {
      return this.#rules.mayWrite(session !== undefined)
        ? this.#write(command, session)
        : { error: "expired" };
    }
    for (const key of this.#rules.expiring(session?.ephemerals ?? [])) this.#delete(key);
    this.sessions.delete(command.session);
    return {};
  }

  #write(
    { f, key, value = "", ifVersion, session: name }: Command,
    session: Session | undefined,
  ): Result {
    const old = this.#znodes.get(key);
    const mzxid = this.zxid;
    if (f === "sync-get") return this.read(key);
    if (f === "create-sequential") {
      const number = this.#counter++;
      this.#znodes.set(key + number, [value, 0, mzxid, null]);
      return { number };
    }
    if (f === "create" || f === "create-ephemeral") {
      if (old !== undefined) return { error: "exists" };
      this.#znodes.set(key, [value, 0, mzxid, f === "create" ? null : name]);
      if (f !== "create" && session !== undefined)
        session.ephemerals = [...session.ephemerals, key];
      return {};
    }
    if (old === undefined) return { error: "ErrNoKey" };
    const [, oldVersion, , owner] = old;
    if ((ifVersion ?? oldVersion) !== oldVersion) return { error: "ErrVersion" };
    if (f === "delete") {
      this.#delete(key);
      return {};
    }
    const version = oldVersion + 1;
    this.#znodes.set(key, [value, version, mzxid, owner]);
    this.#listener.onChange(key, "changed");
    return { version };
  }

  #delete(key: string): void {
    const [, , , owner] = this.#znodes.get(key) ?? [];
    const session = this.sessions.get(owner ?? "");
    if (session !== undefined)
      session.ephemerals = session.ephemerals.filter((other) => other !== key);
    this.#znodes.delete(key);
    this.#listener.onChange(key, "deleted");
  }

  /** Responses do not go through Raft. Each server responds to its own clients. */
  digest(): number {
    return 0;
  }

  snapshot(): () => string {
    const { zxid } = this;
    const counter = this.#rules.savedCounter(this.#counter);
    const sessions: Saved[2] = [];
    this.sessions.forEach(({ xid, ephemerals }, name) => {
      sessions.push([name, xid, this.#rules.savedEphemerals(ephemerals)]);
    });
    const znodes = copyEntries(this.#znodes);
    return () => JSON.stringify([zxid, counter, sessions, znodes()] satisfies Saved);
  }

  restore(snapshot: string): void {
    const [zxid, counter, sessions, znodes] = JSON.parse(snapshot) as Saved;
    this.zxid = zxid;
    this.#counter = counter;
    this.sessions = new Map();
    for (const [name, xid, ephemerals] of sessions) this.sessions.set(name, { xid, ephemerals });
    this.#znodes = new Map(znodes);
    this.#listener.onRestore();
  }
}
