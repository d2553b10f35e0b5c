// Features with background work. The first variant of each has the defect.
import { type Routine, sleep } from "../../../../nemesis/actor/interpreter.ts";
import type { Connection, Row } from "./database.ts";
import { type Feature, ok, type Reply, type Request } from "./framework.ts";

/** Workers poll for queued things, and deliver each once. Until then, its owner can cancel it. */
export function deliveries(how: "no claim" | "conditional claim" | "lock"): Feature {
  function* deliver(sql: Connection, id: number): Routine {
    const queued = { id, state: "queued" };
    if (how === "lock" && !(yield* sql.lock("things", queued))[0]) return;
    const where = how === "conditional claim" ? queued : { id };
    if ((yield* sql.update("things", where, () => ({ state: "sent" })))[0])
      yield* sql.insert("parts", { parent: id, text: "receipt" });
  }
  function* poll(sql: Connection): Routine {
    for (const { id } of yield* sql.select("things", { state: "queued" }))
      yield* how === "lock" ? sql.transaction(() => deliver(sql, id)) : deliver(sql, id);
  }
  function* cancel({ sql, id }: Request): Routine<Reply> {
    const where = { id, state: "queued" };
    return (yield* sql.update("things", where, () => ({ state: "cancelled" })))[0] ? ok : 409;
  }
  return { steps: { cancel: {} }, thing: { state: "queued" }, routes: { cancel }, poll };
}

/** An upload tells a queue about its row, and a worker then scans it. */
export function uploads(how: "push first" | "push after commit" | "retry" | "outbox"): Feature {
  function* create({ sql, text }: Request): Routine<Reply> {
    const id = yield* sql.transaction(function* () {
      const [row] = yield* sql.insert("things", { text, state: "new" });
      if (how === "push first" || how === "retry") yield* sql.push(Number(row?.id));
      return Number(row?.id);
    });
    if (how === "push after commit") yield* sql.push(id);
    return { body: id };
  }
  const scan = (sql: Connection, id: number) =>
    sql.update("things", { id }, () => ({ state: "scanned" }));
  function* consume(sql: Connection, id: number): Routine {
    // The commit usually wins.
    do yield* sleep(10);
    while (!(yield* scan(sql, id))[0] && how === "retry");
  }
  function* poll(sql: Connection): Routine {
    for (const { id } of yield* sql.select("things", { state: "new" })) yield* scan(sql, id);
  }
  return { routes: { create }, ...(how === "outbox" ? { poll } : { consume }) };
}

/** Each entry of the queue adds to a total. */
export function totals(how: "read and write" | "increment"): Feature {
  function* consume(sql: Connection, id: number): Routine {
    const [read] = yield* sql.select("things", { id });
    yield* sql.update("things", { id }, (row) => ({
      count: 1 + (how === "increment" ? row : (read ?? row)).count,
    }));
  }
  function* vote({ sql, id }: Request): Routine<Reply> {
    yield* sql.push(id);
    return ok;
  }
  return { steps: { vote: {} }, routes: { vote }, consume };
}

/** The same, but each worker claims its entry in a table. */
export function polledTotals(how: "read and write" | "increment"): Feature {
  const { steps = {}, consume } = totals(how);
  function* vote({ sql, id }: Request): Routine<Reply> {
    return (yield* sql.insert("jobs", { parent: id, state: "new" })) && ok;
  }
  function* poll(sql: Connection): Routine {
    const [job] = yield* sql.claim("jobs", { state: "new" });
    if (job && consume) yield* consume(sql, job.parent);
  }
  return { steps, routes: { vote }, poll };
}

/** A worker claims a job, and finishes it in a second commit. Its owner may cancel it in between. */
export function longJobs(
  how: "finish anyway" | "finish if running" | "count anyway" | "claim in a transaction",
  cancelHow?: "saves the row",
): Feature {
  function* poll(sql: Connection): Routine {
    for (const { id } of yield* sql.select("things", { state: "queued" })) {
      const claim = () =>
        sql.update("things", { id, state: "queued" }, () => ({
          state: "running",
          names: ["worker"],
        }));
      function* claimAndAnnounce() {
        if (!(yield* sql.lock("things", { id, state: "queued" }))[0]) return [];
        yield* sql.push(id);
        yield* sql.insert("parts", { parent: id });
        return yield* claim();
      }
      const [claimed] = yield* how === "claim in a transaction"
        ? sql.transaction(claimAndAnnounce)
        : claim();
      if (!claimed) continue;
      const where = how === "finish anyway" ? { id } : { id, state: "running" };
      yield* sql.update("things", where, () => ({ state: "done" }));
      if (how === "count anyway") yield* sql.update("things", { id }, () => ({ count: 5 }));
    }
  }
  function* cancel({ sql, id }: Request): Routine<Reply> {
    return yield* sql.transaction(function* (): Routine<Reply> {
      const [row] = yield* sql.lock("things", { id });
      if (row?.state === "done" || row?.state === "cancelled") return 409;
      const saved = { ...(cancelHow === "saves the row" && row), state: "cancelled" };
      return (yield* sql.update("things", { id }, () => saved)) && ok;
    });
  }
  return { steps: { cancel: {} }, thing: { state: "queued" }, routes: { cancel }, poll };
}

/** A worker's claim and a request each add an item to a thing, and update its count in the same transaction. */
export function countedItems(how: "recount" | "lock and recount"): Feature {
  const add = ({ sql, id }: Request) =>
    sql.transaction(function* (): Routine<Reply> {
      if (how === "lock and recount") yield* sql.lock("things", { id });
      yield* sql.insert("items", { parent: id });
      return (yield* sql.recount(id, "items")) && ok;
    });
  function* poll(sql: Connection): Routine {
    for (const { id } of yield* sql.select("things", { state: "queued" })) {
      yield* sql.transaction(function* () {
        yield* sql.update("things", { id }, ({ count }) => ({ state: "busy", count: count + 1 }));
        yield* sql.insert("items", { parent: id });
      });
      yield* sql.update("things", { id }, () => ({ state: "done" }));
    }
  }
  return { steps: { add: {} }, thing: { state: "queued" }, routes: { add }, poll };
}

/** A worker adds 1 to a count in its only commit. A request doubles the count that it read before it took the lock. */
export function doubledCounts(): Feature {
  const double = ({ sql, id }: Request) =>
    sql.transaction(function* (): Routine<Reply> {
      const [{ count }] = (yield* sql.select("things", { id })) as [Row];
      yield* sql.lock("things", { id });
      return (yield* sql.update("things", { id }, () => ({ count: 2 * count }))) && ok;
    });
  function* poll(sql: Connection): Routine {
    for (const { id } of yield* sql.select("things", { state: "queued" }))
      yield* sql.transaction(() =>
        sql.update("things", { id }, ({ count }) => ({ state: "done", count: count + 1 })),
      );
  }
  return { steps: { double: {} }, thing: { state: "queued", count: 3 }, routes: { double }, poll };
}

/** A worker adds 5 to a total while it has locked its job. A request adds 1 or doubles the total, and also touches the job. */
export function lockedTotals(stale: "request" | "worker", how?: "doubles"): Feature {
  function* add(sql: Connection, parent: number, amount: number, isStale: boolean): Routine {
    const [seen] = isStale ? yield* sql.select("totals", { parent }) : [];
    yield* sql.update("totals", { parent }, (row) => ({ count: (seen ?? row).count + amount }));
  }
  const routes: Feature["routes"] = {
    *create({ sql, text }) {
      const [{ id }] = (yield* sql.transaction(function* () {
        const rows = yield* sql.insert("things", { state: "queued", text });
        yield* sql.insert("totals", { parent: rows[0]?.id ?? 0, count: 3 });
        return rows;
      })) as [Row];
      return { body: id };
    },
    *show({ sql, id }) {
      const [total] = yield* sql.select("totals", { parent: id });
      return { body: { count: total?.count } };
    },
    *add({ sql, id }) {
      if (how) yield* sql.update("totals", { parent: id }, ({ count }) => ({ count: 2 * count }));
      else yield* add(sql, id, 1, stale === "request");
      return (yield* sql.update("things", { id }, () => ({ parent: 1 }))) && ok;
    },
  };
  function* poll(sql: Connection): Routine {
    for (const { id } of yield* sql.select("things", { state: "queued" })) {
      yield* sql.transaction(function* () {
        yield* sql.update("things", { id }, () => ({ state: "done" }));
        yield* add(sql, id, 5, stale === "worker");
      });
      yield* sql.push(id);
    }
  }
  return { steps: { add: {} }, routes, poll };
}

/** A timer in the application sends each submitted thing after a delay. Until then, its owner can cancel it. */
export function timers(how: "check" | "conditional update", delayMs: number): Feature {
  const jobs: number[] = [];
  const moving = (from: string, to: string) =>
    function* ({ sql, id }: Request): Routine<Reply> {
      if (!(yield* sql.update("things", { id, state: from }, () => ({ state: to })))[0]) return 409;
      if (to === "queued") jobs.push(id);
      return ok;
    };
  function* poll(sql: Connection): Routine {
    const due = jobs.splice(0);
    if (due[0]) yield* sleep(delayMs);
    for (const id of due) {
      const queued = { id, state: "queued" };
      if ((yield* sql.select("things", queued))[0])
        yield* sql.update("things", how === "check" ? { id } : queued, () => ({ state: "sent" }));
    }
  }
  const routes = { submit: moving("new", "queued"), cancel: moving("queued", "cancelled") };
  return { steps: { submit: {}, cancel: {} }, thing: { state: "new" }, routes, poll };
}
