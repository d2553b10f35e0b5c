// A deletion makes a late write a finding, and excuses two successes. But a read can get status 404 without one.
import t from "tap";
import type { Row } from "./testing/database.ts";
import { type Feature, ok, type Request, type Route } from "./testing/framework.ts";
import { renders, wholeRow, withEnd } from "./testing/late-features.ts";
import { run } from "./testing/run-feature.ts";

function withRoutes(feature: Feature, routes: Feature["routes"]): Feature {
  return { ...feature, routes: { ...feature.routes, ...routes } };
}

const titleOf = ({ text }: Row): object => ({ text });

function pageUnless(isHidden: (row: Row) => boolean, bodyOf = titleOf): Route {
  return function* ({ sql, id }) {
    const [row] = yield* sql.select("things", { id });
    return row && !isHidden(row) ? { body: bodyOf(row) } : 404;
  };
}

function listOf(filter: Partial<Row>): Route {
  return function* ({ sql, user }) {
    const rows = yield* sql.select("things", { ...filter, owner: user });
    return { body: rows.map(({ text, names }) => ({ text, result: names[0] })) };
  };
}

t.test("a job may clear a flag that only hides an object", async (t) => {
  const closed = pageUnless(({ state }) => state === "closed");
  const flagged = pageUnless(({ count }) => count === 1);
  const pages = {
    "a page never exists": { page: pageUnless(() => true) },
    "a page stays closed": { page: closed },
    "the only page stays closed": { show: closed },
    "the flag hides a page": { page: flagged },
    "closing discards only a thing without a result": {
      show: pageUnless(({ state, names }) => state === "closed" && !names[0]),
    },
  };

  for (const [name, routes] of Object.entries(pages)) {
    const clears = renders((_, text) => ({ count: 0, names: [text] }), ["render"]);
    const flags = withEnd(clears, () => ({ state: "closed", count: 1 }));
    const feature = withRoutes(flags, { ...routes, list: listOf({ count: 0 }) });
    t.equal(run(t, feature, "render+end").verdict, "unknown", name);
  }
});

t.test("a deleted object must not come back, although a log still lists it", async (t) => {
  const deletes = withEnd(renders(wholeRow, ["render"]), () => ({ state: "deleted" }));
  const routes = { show: pageUnless(({ state }) => state === "deleted"), page: listOf({}) };

  t.match(run(t, withRoutes(deletes, routes), "render+end"), {
    verdict: "invalid",
    results: [{ scenarios: ["end ran after the response to render"] }],
  });
});

t.test("only a deletion excuses two successes if the second usually gets 404", async (t) => {
  function* take({ sql, id }: Request) {
    const [row] = yield* sql.select("things", { id, count: 0 });
    if (row === undefined) return 404;
    return (yield* sql.update("things", { id }, () => ({ count: 1 }))) && ok;
  }
  const feature = { steps: { take: {}, claim: {} }, routes: { take, claim: take } };
  const explore = (routes: Feature["routes"], pair = "take+claim") =>
    run(t, withRoutes(feature, routes), pair);
  const [untaken, absent] = [pageUnless(({ count }) => count === 1), pageUnless(() => true)];
  const withOwner = {
    show: pageUnless(() => false),
    page: pageUnless(
      ({ count }) => count === 1,
      ({ text, owner }) => ({ text, owner }),
    ),
  };
  const unclear = { verdict: "unknown", results: [{ code: "unclear-state" }] };

  t.equal(explore({}).verdict, "invalid", "no read gets 404");
  t.equal(explore({ show: untaken }).verdict, "valid");
  t.equal(explore({ show: untaken }, "take+take").verdict, "valid");
  t.match(explore({ page: untaken }), unclear, "a page is only hidden");
  t.match(explore(withOwner), unclear, "a hidden page has a further unique value");
  t.match(explore({ page: absent }), unclear, "a page never exists");
  t.match(explore({ show: absent, list: listOf({ count: 0 }) }), unclear, "a draft has no page");
  t.equal(explore({ page: absent }, "take+take").verdict, "unknown");
});
