// A deletion makes a late write a finding, and excuses two successes. But a read can get status 404 without one.
import t from "tap";
import type { Row } from "./testing/database.ts";
import { type Feature, ok, type Request, type Route } from "./testing/framework.ts";
import { type Job, renders, wholeRow, withEnd } from "./testing/late-features.ts";
import { run } from "./testing/run-feature.ts";

function withRoutes(feature: Feature, routes: Feature["routes"]): Feature {
  return { ...feature, routes: { ...feature.routes, ...routes } };
}

function pageUnless(isHidden: (row: Row) => boolean): Route {
  return function* ({ sql, id }) {
    const [row] = yield* sql.select("things", { id });
    return row && !isHidden(row) ? { body: { text: row.text } } : 404;
  };
}

function listOf(filter: Partial<Row>): Route {
  return function* ({ sql, user }) {
    const rows = yield* sql.select("things", { ...filter, owner: user });
    return { body: rows.map(({ text, names }) => ({ text, result: names[0] })) };
  };
}

t.test("a job may clear a flag that only hides an object", async (t) => {
  const jobs: Job[] = [() => ({ count: 0 }), (_, text) => ({ count: 0, names: [text] })];
  const pages = {
    "a page never exists": pageUnless(() => true),
    "a page stays closed": pageUnless(({ state }) => state === "closed"),
    "the flag hides a page": pageUnless(({ count }) => count === 1),
  };

  for (const [name, page] of Object.entries(pages))
    for (const job of jobs) {
      const flags = withEnd(renders(job, ["render"]), () => ({ state: "closed", count: 1 }));
      const feature = withRoutes(flags, { page, list: listOf({ count: 0 }) });
      t.equal(run(t, feature, "render+end").verdict, "unknown", name);
    }
});

t.test("a deleted object must not come back", async (t) => {
  const deletes = withEnd(renders(wholeRow, ["render"]), () => ({ state: "deleted" }));
  const show = pageUnless(({ state }) => state === "deleted");
  const unlists = withEnd(
    renders(() => ({ count: 0 }), ["render"]),
    () => ({ state: "deleted", count: 1 }),
  );
  const features = {
    "although a log still lists it": withRoutes(deletes, { show, page: listOf({}) }),
    "even only in a list": withRoutes(unlists, { show, list: listOf({ count: 0 }) }),
  };
  const results = [{ scenarios: ["end ran after the response to render"] }];

  for (const [name, feature] of Object.entries(features))
    t.match(run(t, feature, "render+end"), { verdict: "invalid", results }, name);
});

t.test("only a deletion excuses two successes if the second usually gets 404", async (t) => {
  function* take({ sql, id }: Request) {
    const [row] = yield* sql.select("things", { id, count: 0 });
    if (row === undefined) return 404;
    return (yield* sql.update("things", { id }, () => ({ count: 1 }))) && ok;
  }
  const feature = { steps: { take: {}, claim: {} }, routes: { take, claim: take } };
  const verdictOf = (routes: Feature["routes"], pair: string) =>
    run(t, withRoutes(feature, routes), pair).verdict;
  const deleted = { show: pageUnless(({ count }) => count === 1) };
  const absent = { page: pageUnless(() => true) };

  t.equal(verdictOf(deleted, "take+take"), "valid");
  t.equal(verdictOf(deleted, "take+claim"), "valid");
  t.equal(verdictOf(absent, "take+take"), "unknown");
  t.equal(verdictOf(absent, "take+claim"), "invalid");
});
