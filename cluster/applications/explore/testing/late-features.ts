// Features whose background job writes after the response.
import { sleep } from "../../../../nemesis/actor/interpreter.ts";
import type { Connection, Row } from "./database.ts";
import { type Feature, hasText, ok, type Request, type Route } from "./framework.ts";

/** What the job of `render` writes, given the row that the request read, and the request's text. */
export type Job = (read: Row, text: string) => Partial<Row> | undefined;

export const wholeRow: Job = (read, text) => ({ ...read, names: [text] });
export const ownField: Job = (_, text) => ({ names: [text] });

/**
 * `render` responds at once, and its job follows after 300 ms or more, unless the thing already has one pending. `rename`
 * skips a thing that does not match `renamed`.
 */
export function renders(
  job: Job,
  steps = ["rename", "render"],
  renamed: Partial<Row> = {},
): Feature {
  const jobs: [Row, string][] = [];
  const pending = new Set<number>();
  return {
    steps: Object.fromEntries(steps.map((name) => [name, hasText])),
    routes: {
      *rename({ sql, id, text }) {
        return (yield* sql.update("things", { ...renamed, id }, () => ({ text }))) && ok;
      },
      *render({ sql, id, text }) {
        const [row] = yield* sql.select("things", { id });
        if (row === undefined) return 404;
        if (!pending.has(id)) jobs.push([row, text]);
        pending.add(id);
        return ok;
      },
    },
    *poll(sql) {
      const due = jobs.splice(0);
      if (due[0]) yield* sleep(300);
      for (const [row, text] of due) {
        const [saved] = yield* sql.update("things", { id: row.id }, () => job(row, text));
        // Like an upsert, a job that saves the id creates a missing row.
        if (!saved && job(row, text)?.id) yield* sql.insert("things", { ...job(row, text) });
        pending.delete(row.id);
      }
    },
  };
}

/** A correct application: `render` freezes the thing, so that `rename` skips it, and the job sets its state to `after`. */
export function freezes(after: string): Feature {
  const feature = renders(() => ({ state: after }));
  const { rename } = renders(ownField, undefined, { state: "" }).routes;
  return {
    ...feature,
    steps: { ...feature.steps, rename: { ...hasText, rejected: `\${status === 409}` } },
    routes: {
      rename: refusing(rename, ({ state }) => state === "archived", 409),
      *render(request) {
        yield* request.sql.update("things", { id: request.id }, () => ({ state: "frozen" }));
        return yield* (feature.routes["render"] as Route)(request);
      },
    },
  };
}

function refusing(route: Route | undefined, when: (row: Row) => boolean, status: number): Route {
  return function* (request) {
    const [row] = yield* request.sql.select("things", { id: request.id });
    return when(row as Row) ? status : yield* (route as Route)(request);
  };
}

/** The job undoes `rename`, which gets this status once the job has run. */
export function refusesAfterJob(status: number): Feature {
  const feature = renders(wholeRow);
  const rename = refusing(feature.routes["rename"], ({ names }) => names.length > 0, status);
  return { ...feature, routes: { ...feature.routes, rename } };
}

/** `end` applies `change` to the thing, and then rules out `render`. A change to undefined deletes the thing. */
export function withEnd(feature: Feature, change: Job, step: object = {}, status = 409): Feature {
  function* end({ sql, id, text }: Request) {
    return (yield* sql.update("things", { id }, (row) => change(row, text)))[0] ? ok : 404;
  }
  const hasEnded = (row: Row | undefined) => row?.state !== "";
  const render = refusing(feature.routes["render"], hasEnded, status);
  return { ...feature, steps: { ...feature.steps, end: step }, routes: { render, end } };
}

/** `set` changes the thing without a unique value. */
export function withSet(
  feature: Feature,
  change: (row: Row) => Partial<Row>,
  takesMs = 0,
): Feature {
  function* set({ sql, id }: Request) {
    yield* sleep(takesMs);
    return (yield* sql.update("things", { id }, change)) && ok;
  }
  return { ...feature, steps: { ...feature.steps, set: {} }, routes: { ...feature.routes, set } };
}

/** The job belongs to `create`. It reads the thing after `readsMs`, and writes 400 ms later. */
export function createsLate(job: Job, readsMs = 0): Feature {
  const due: Row[] = [];
  const { steps = {}, routes } = renders(job, ["rename"]);
  return {
    steps,
    routes: {
      ...routes,
      *create({ sql, text }) {
        const [row] = yield* sql.insert("things", { text });
        due.push(row as Row);
        return { body: row?.id };
      },
    },
    *poll(sql) {
      const rows = due.splice(0);
      if (!rows[0]) return;
      yield* sleep(readsMs);
      for (const [at, { id }] of readsMs ? rows.entries() : [])
        rows[at] = (yield* sql.select("things", { id }))[0] as Row;
      yield* sleep(400);
      for (const row of rows) yield* sql.update("things", { id: row.id }, () => job(row, row.text));
    },
  };
}

/**
 * `set` is rejected once the job of `create` has run, which is too soon for it unless that job is paused. The jobs run one at a
 * time. With `runsInRequest`, each begins with the read that `show` makes too.
 */
export function overtaken(job: Job, runsInRequest = false, ofCreate: Job = () => ({})): Feature {
  const due: [Row, Job, Connection][] = [];
  let isBusy = false;
  function* create({ sql, text }: Request) {
    const [row] = yield* sql.insert("things", { text });
    due.push([row as Row, (read) => ({ ...ofCreate(read, text), count: 1 }), sql]);
    return { body: row?.id };
  }
  function* render({ sql, id }: Request) {
    due.push([(yield* sql.lock("things", { id }))[0] as Row, job, sql]);
    return ok;
  }
  function* set({ sql, id, text }: Request) {
    yield* sleep(400);
    const change = () => ({ state: "approved", ...(text && { text }) });
    return (yield* sql.update("things", { id, count: 0 }, change))[0] ? ok : 409;
  }
  return {
    steps: { set: {}, render: {} },
    routes: { create, render, set },
    *poll(sql) {
      if (isBusy) return;
      isBusy = true;
      for (let next = due.shift(); next; next = due.shift()) {
        const [row, work, own] = next;
        if (runsInRequest) yield* own.select("things", { id: row.id });
        yield* (runsInRequest ? own : sql).update("things", { id: row.id }, () => work(row, ""));
      }
      isBusy = false;
    },
  };
}
