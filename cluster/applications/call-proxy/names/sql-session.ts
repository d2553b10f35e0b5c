// Decides the kind of each SQL call: a `write` changes data for good, a `step` writes inside a transaction, a `boundary` begins
// or ends one without committing a change, and `upkeep` is `SET` and the like. It also finds the conflict that the database could
// really return to a call, so that the fault `conflict` injects only possible errors.
import { labelOf, type NamedCall } from "../../../interfaces/named-calls.ts";
import type { Call, Transaction } from "../protocol.ts";
import { clip, jointAccess, nameCommit, shortHash, uncut } from "./shapes.ts";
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
  /** The statements that hold locks. */
  readonly locks: Statement["named"][];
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
    const named = distinct.size === 1 ? first : joined(first, [...distinct.values()], statements);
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
      writes: new Map(),
      isolation: this.#isolation,
      locks: [],
      hasRead: false,
      hasFailed: false,
    };
    return this.#transaction;
  }

  #apply({ named, label, role, locks, readsTable, isPure }: Statement): NamedCall {
    if (role === "commit" || role === "rollback") return this.#end(named, role === "commit");
    if (role === "begin" || role === "upkeep" || role === "savepoint") {
      if (role === "begin") this.#begin();
      this.#noteIsolation(named.text);
      return { ...named, kind: role === "upkeep" ? role : "boundary" };
    }
    // A prepared transaction is durable, and leaves its session. MySQL commits at each change of the schema.
    if (role === "prepare" || (role === "schema" && this.dialect.isMysql))
      this.#transaction = undefined;
    else if (!this.isAutocommit) this.#begin();
    const open = this.#transaction;
    if (open !== undefined && locks && open.locks.length < writesMax) open.locks.push(named);
    if (open !== undefined && (readsTable || locks === "existing")) open.hasRead = true;
    if (role === "read") return { ...named, kind: "read" };
    if (open !== undefined && open.writes.size < writesMax) open.writes.set(label, named);
    return { ...named, kind: isPure ? "read" : open === undefined ? "write" : "step" };
  }

  #end(named: Statement["named"], isCommit: boolean): NamedCall {
    const ended = this.#transaction;
    this.#transaction = undefined;
    if (!isCommit || !ended?.writes.size || ended.hasFailed) return { ...named, kind: "boundary" };
    return nameCommit(ended.writes);
  }

  #noteIsolation(text: string): void {
    if (!/^(begin|start|set|reset)\b.*isolation|^(discard|reset) all/i.test(text)) return;
    const level = /serializable|repeatable/i.exec(text)?.[0].toLowerCase() ?? "";
    if (/characteristics|default_| all/i.test(text)) this.#isolation = level;
    else if (this.#transaction !== undefined) this.#transaction.isolation = level;
  }

  #conflictOf({ named, role, locks, neverWaits }: Statement): Conflict | undefined {
    const open = this.#transaction;
    if (open === undefined || open.hasFailed) return undefined;
    // After a locking read of its table, a change probably has its rows already.
    const isReadForUpdate = open.locks.some(
      ({ verb, targets }) => verb === "SELECT" && targets[0] === named.targets[0],
    );
    if (isReadForUpdate && ["UPDATE", "DELETE"].includes(named.verb)) return undefined;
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

/** One call for the most important `parts` of a round trip with these statements. */
function joined(first: NamedCall, parts: NamedCall[], statements: readonly Statement[]): NamedCall {
  const whole = parts.map(({ statement, text }) => statement ?? text).join("; ");
  return {
    ...jointAccess(first.verb, parts),
    name: `${labelOf(first)} ${shortHash(parts.map(({ name }) => name).join())}`,
    text: clip(whole),
    statement: first.kind === "read" ? undefined : uncut(whole),
    kind: first.kind,
    isSavepoint: first.isSavepoint,
    sources: statements.flatMap(({ named }) => named.sources ?? []),
  };
}
