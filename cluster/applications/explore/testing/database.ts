// A database with read-committed transactions, row locks and unique indexes, and a blocking queue. Each statement passes the proxy.
import { type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import type { SeenCall } from "../../../interfaces/named-calls.ts";
import { nameSqlFailure } from "../../call-proxy/names/failures.ts";
import type { FakeProxy } from "./fake-proxy.ts";

export type Columns = Readonly<Record<string, unknown>>;

/** All tables have the same columns. `parent` is the id of the journey's object. */
export type Row = {
  readonly id: number;
  readonly parent: number;
  readonly owner: string;
  readonly text: string;
  readonly state: string;
  readonly count: number;
  readonly names: readonly string[];
};

type Origin = Pick<SeenCall, "caller" | "node" | "connection">;
type Where = Partial<Row>;

export class SqlError extends Error {}

const popTimeoutMs = 1000;
const blank = { parent: 0, owner: "", text: "", state: "", count: 0, names: [] };

export class Database {
  readonly proxy: FakeProxy;
  /** By table: the columns of its unique index. */
  readonly indexes: Readonly<Record<string, readonly (keyof Row)[]>>;
  /** The committed rows, by `TABLE ID`. */
  readonly rows: Map<string, Row | undefined> = new Map();
  readonly locks: Map<string, Connection> = new Map();
  readonly queue: number[] = [];
  lastId = 100;
  /** What the comment of each statement says. */
  location: string | undefined;

  constructor(proxy: FakeProxy, indexes: Database["indexes"] = {}) {
    this.proxy = proxy;
    this.indexes = indexes;
  }
}

export class Connection {
  readonly #db: Database;
  readonly #origin: Origin;
  /** The changes that only this connection sees. */
  readonly #draft = new Map<string, Row | undefined>();
  /** The writes of the open transaction. */
  #steps: string[] | undefined;

  constructor(db: Database, origin: Origin) {
    this.#db = db;
    this.#origin = origin;
  }

  select(table: string, where: Where): Routine<Row[]> {
    return this.#run(`SELECT ${table}`, "read", where, () => atOnce(this.#find(table, where)));
  }

  /** `SELECT … FOR UPDATE` */
  lock(table: string, where: Where): Routine<Row[]> {
    return this.#run(`SELECT ${table}`, "read", { ...where, locks: true }, () =>
      this.#locked(table, where),
    );
  }

  /** With `mayExist`, a conflict inserts nothing, and is no error. */
  insert(table: string, values: Where, mayExist = false): Routine<Row[]> {
    return this.#run(`INSERT ${table}`, "write", values, () =>
      this.#inserted(table, values, mayExist),
    );
  }

  /** A change to undefined deletes the row. Returns the new rows, or the deleted ones. */
  update(table: string, where: Where, change: (row: Row) => Where | undefined): Routine<Row[]> {
    const columns = Object.keys(change({ ...blank, id: 0 }) ?? {});
    const text = `UPDATE ${table} SET ${columns} RETURNING ${Object.keys(blank)}`;
    const work = () => this.#changed(table, where, change);
    return this.#run(`UPDATE ${table}`, "write", where, work, text);
  }

  /** Sets a thing's count with a subquery. As in PostgreSQL, that keeps its result while the update waits for a lock. */
  recount(id: number, table: string): Routine<Row[]> {
    const text = `UPDATE things SET count = (SELECT count(*) FROM ${table} WHERE parent = ?)`;
    const work = () => {
      const count = this.#find(table, { parent: id }).length;
      return this.#changed("things", { id }, () => ({ count }));
    };
    return this.#run("UPDATE things", "write", { count: id }, work, text);
  }

  /** Deletes the first row that matches, in one statement. */
  claim(table: string, where: Where): Routine<Row[]> {
    return this.#run(`DELETE ${table}`, "write", where, () => {
      const { id = 0 } = this.#find(table, where)[0] ?? {};
      return this.#changed(table, { id }, () => undefined);
    });
  }

  *transaction<Result>(body: () => Routine<Result>): Routine<Result> {
    const steps: string[] = [];
    this.#steps = steps;
    try {
      yield* this.#call({ name: "BEGIN", text: "BEGIN", kind: "boundary" }, () => atOnce({}));
      const result = yield* body();
      const text = `COMMIT (${steps.join(", ")})`;
      const call = {
        name: nameOf("COMMIT", text),
        text,
        targets: steps.map((label) => label.replace(/.* /, "")),
        isEmpty: this.#draft.size === 0,
      };
      yield* this.#call({ ...call, kind: steps[0] ? "write" : "boundary" }, () => {
        this.#end(true);
        return atOnce({});
      });
      return result;
    } finally {
      this.#end(false);
    }
  }

  /** The queue is no part of any transaction. */
  *push(id: number): Routine {
    yield* this.#call({ callee: "redis", name: "LPUSH jobs", kind: "write" }, () =>
      atOnce({ isEmpty: this.#db.queue.push(id) === 0 }),
    );
  }

  *pop(): Routine<number | undefined> {
    const { queue } = this.#db;
    let id: number | undefined;
    yield* this.#call({ callee: "redis", name: "BRPOP jobs", kind: "write" }, function* () {
      for (let ms = 0; ms < popTimeoutMs && queue.length === 0; ms += 5) yield* sleep(5);
      id = queue.shift();
      return { isEmpty: id === undefined };
    });
    return id;
  }

  *#run(
    label: string,
    kind: "read" | "write",
    shape: Columns,
    work: () => Routine<Row[] | string>,
    text: string = label,
  ): Routine<Row[]> {
    const steps = this.#steps;
    const name = nameOf(label, Object.keys(shape).join());
    const end = () => steps ?? this.#end(true);
    let result = [] as Row[] | string;
    if (kind === "write") steps?.push(label);
    const { location } = this.#db;
    const ending = yield* this.#call(
      {
        name,
        text,
        ...(location && { location }),
        kind: steps && kind === "write" ? "step" : kind,
      },
      function* () {
        result = yield* work();
        end();
        return typeof result === "string"
          ? { failure: nameSqlFailure(result) }
          : { isEmpty: result.length === 0 };
      },
    );
    if (ending === "reset-before") throw new SqlError(label);
    if (typeof result === "string") throw new SqlError(result);
    return result;
  }

  #call(
    call: Pick<SeenCall, "name" | "kind"> & Partial<SeenCall>,
    serve: () => Routine<Partial<SeenCall>>,
  ): Routine<unknown> {
    return this.#db.proxy.exchange({ ...this.#origin, ...call }, serve);
  }

  #find(table: string, where: Where): Row[] {
    const matches = (row: Row) =>
      Object.entries(where).every(([column, value]) => row[column as keyof Row] === value);
    const { rows } = this.#db;
    const visible = this.#draft.size === 0 ? rows : new Map([...rows, ...this.#draft]);
    const found: Row[] = [];
    for (const [key, row] of visible)
      if (row && key.startsWith(`${table} `) && matches(row)) found.push(row);
    return found;
  }

  /** As in PostgreSQL, a row that has changed during the wait must still match. */
  *#locked(table: string, where: Where): Routine<Row[]> {
    const rows: Row[] = [];
    for (const { id } of this.#find(table, where)) {
      yield* this.#acquire(`${table} ${id}`);
      rows.push(...this.#find(table, { ...where, id }));
    }
    return rows;
  }

  *#inserted(table: string, values: Where, mayExist: boolean): Routine<Row[] | string> {
    const row = { ...blank, ...values, id: values.id ?? ++this.#db.lastId };
    const key = this.#db.indexes[table]?.map((column) => [column, row[column]]);
    if (key) yield* this.#acquire(`${table} ${key}`);
    if (key && this.#find(table, Object.fromEntries(key))[0]) return mayExist ? [] : "23505";
    this.#draft.set(`${table} ${row.id}`, row);
    return [row];
  }

  *#changed(table: string, where: Where, change: (row: Row) => Where | undefined): Routine<Row[]> {
    return (yield* this.#locked(table, where)).map((row) => {
      const values = change(row);
      this.#draft.set(`${table} ${row.id}`, values && { ...row, ...values });
      return { ...row, ...values };
    });
  }

  *#acquire(key: string): Routine {
    while ((this.#db.locks.get(key) ?? this) !== this) yield* sleep(1);
    this.#db.locks.set(key, this);
  }

  #end(isCommit: boolean): void {
    const { rows, locks } = this.#db;
    for (const [key, row] of isCommit ? this.#draft : []) rows.set(key, row);
    for (const [key, holder] of locks) if (holder === this) locks.delete(key);
    this.#draft.clear();
    this.#steps = undefined;
  }
}

/** The response of a statement that waits for no lock. */
function* atOnce<Result>(result: Result): Routine<Result> {
  yield* sleep(0);
  return result;
}

function nameOf(label: string, shape: string): string {
  const hash = [...shape].reduce((sum, one) => (sum * 31 + one.charCodeAt(0)) % 65_521, 0);
  return `${label} ${hash.toString(16).padStart(4, "0")}`;
}
