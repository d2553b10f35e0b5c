import type { NamedCall } from "../../../interfaces/named-calls.ts";
import type { Call, Transaction } from "../protocol.ts";
import { clip, nameCommit, shortHash } from "./shapes.ts";
import type { Statement } from "./sql-statement.ts";
import type { Dialect } from "./sql-template.ts";

export type Conflict = "deadlock" | "concurrent-update" | "dependencies" | "commit";

export type SqlCall = Call & {
  /** The first statement of the call that the database could fail, and how. */
  readonly conflict: { readonly index: number; readonly cause: Conflict } | undefined;
  /** For a call that found no rows. That does not apply to InnoDB, which locks gaps too. */
  forgetLocks(): void;
};

type OpenTransaction = Transaction & {
  isolation: string;
  /** The labels of the statements that hold locks. */
  readonly locks: string[];
  hasRead: boolean;
  hasFailed: boolean;
};

const kindsByRank = ["write", "step", "read", "boundary", "upkeep"] as const;
const writesMax = 1000;

/** Follows the transactions of one connection. It predicts them from the statements, because a pipeline does not wait for the server. */
export class SqlSession {
  readonly dialect: Dialect;
  isAutocommit = true;
  #transaction: OpenTransaction | undefined;
  /** Empty while the level is unknown. Only deadlocks are possible at every level. */
  #isolation = "";

  constructor(dialect: Dialect) {
    this.dialect = dialect;
  }

  /** Corrects the prediction with the server's state, once no later request is in flight. */
  observe(state: "idle" | "open" | "failed"): void {
    if (state === "idle") this.#transaction = undefined;
    else this.#begin().hasFailed = state === "failed";
  }

  /** Names one round trip after its most important statement. The protocol can fail only its first `failable` statements. */
  callOf(statements: readonly Statement[], marks: string[], failable: number): SqlCall | undefined {
    let transaction = this.#transaction;
    let conflict: SqlCall["conflict"];
    const lockCount = transaction?.locks.length ?? 0;
    const parts = statements.map((statement, index) => {
      const cause = index < failable ? this.#conflictOf(statement) : undefined;
      if (cause !== undefined) conflict ??= { index, cause };
      const part = this.#apply(statement);
      transaction ??= this.#transaction;
      return part;
    });
    const kind = kindsByRank.find((rank) => parts.some((part) => part.kind === rank));
    const distinct = new Map(
      parts.filter((part) => part.kind === kind).map((part) => [part.name, part]),
    );
    const [first] = distinct.values();
    if (first === undefined) return undefined;
    const named =
      distinct.size === 1
        ? first
        : {
            name: `${first.name.replace(/ [\da-f]{4}$/, "")} ${shortHash([...distinct.keys()].join())}`,
            text: clip([...distinct.values()].map(({ text }) => text).join("; ")),
            kind: first.kind,
            parts: [...distinct.values()].flatMap(({ name, parts }) => parts ?? name),
            sources: statements.flatMap(({ sources = [] }) => sources),
          };
    return {
      named: conflict
        ? { ...named, error: "conflict", isDeadlock: conflict.cause === "deadlock" }
        : named,
      location: statements[parts.indexOf(first)]?.location,
      marks,
      transaction,
      conflict,
      forgetLocks: () => transaction?.locks.splice(lockCount),
    };
  }

  #begin(): OpenTransaction {
    this.#transaction ??= {
      marks: [],
      hasChangedData: false,
      writes: new Set(),
      isolation: this.#isolation,
      locks: [],
      hasRead: false,
      hasFailed: false,
    };
    return this.#transaction;
  }

  #apply({ name, text, sources, label, role, locks, readsTable, isPure }: Statement): NamedCall {
    if (role === "commit" || role === "rollback") return this.#end(name, text, role === "commit");
    if (role === "begin" || role === "upkeep" || role === "savepoint") {
      if (role === "begin") this.#begin();
      this.#noteIsolation(text);
      return { name, text, kind: role === "upkeep" ? role : "boundary" };
    }
    // A prepared transaction is durable, and leaves its session. MySQL commits at each change of the schema.
    if (role === "prepare" || (role === "schema" && this.dialect.isMysql))
      this.#transaction = undefined;
    else if (!this.isAutocommit) this.#begin();
    const open = this.#transaction;
    if (open !== undefined && locks && open.locks.length < writesMax) open.locks.push(label);
    if (open !== undefined && (readsTable || locks === "existing")) open.hasRead = true;
    if (role === "read") return { name, text, sources, kind: "read" };
    if (open !== undefined && open.writes.size < writesMax) open.writes.add(label);
    return { name, text, sources, kind: isPure ? "read" : open === undefined ? "write" : "step" };
  }

  #end(name: string, text: string, isCommit: boolean): NamedCall {
    const ended = this.#transaction;
    this.#transaction = undefined;
    if (!isCommit || !ended?.writes.size || ended.hasFailed)
      return { name, text, kind: "boundary" };
    return nameCommit(ended.writes);
  }

  #noteIsolation(text: string): void {
    if (!/^(begin|start|set|reset)\b.*isolation|^(discard|reset) all/i.test(text)) return;
    const level = /serializable|repeatable/i.exec(text)?.[0].toLowerCase() ?? "";
    if (/characteristics|default_| all/i.test(text)) this.#isolation = level;
    else if (this.#transaction !== undefined) this.#transaction.isolation = level;
  }

  #conflictOf({ label, role, locks, neverWaits }: Statement): Conflict | undefined {
    const open = this.#transaction;
    if (open === undefined || open.hasFailed) return undefined;
    // After a locking read of its table, a change probably has its rows already.
    const [, table] = /^(?:UPDATE|DELETE) (.*)/.exec(label) ?? [];
    if (table && open.locks.includes(`SELECT ${table}`)) return undefined;
    // InnoDB enforces every level with locks, so its only conflict is a deadlock.
    const isolation = this.dialect.isMysql ? "" : open.isolation;
    if (isolation !== "" && locks === "existing") return "concurrent-update";
    // A transaction that has read nothing depends on no other.
    if (isolation === "serializable" && open.hasRead) {
      if (locks === "new") return "dependencies";
      if (role === "commit" && open.writes.size > 0) return "commit";
    }
    // The victim of a deadlock holds one lock and waits for another.
    return open.locks.length > 0 && locks !== undefined && !neverWaits ? "deadlock" : undefined;
  }
}
