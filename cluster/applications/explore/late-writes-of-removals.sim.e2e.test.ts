// The last request removes something, so no value of its own can show that a late write has undone it.
import t from "tap";
import type { Row } from "./testing/database.ts";
import { type Feature, ok, type Request, type Route } from "./testing/framework.ts";
import { type Job, ownField, renders, wholeRow, withSet } from "./testing/late-features.ts";
import { run } from "./testing/run-feature.ts";

/** `set` hides the thing from the list, whose items also have the result of the job. */
function listed(job: Job): Feature {
  const feature = withSet(renders(job, ["render"]), () => ({ state: "hidden" }));
  function* list({ sql, user }: Request) {
    const rows = yield* sql.select("things", { owner: user, state: "" });
    return { body: rows.map(({ text, names }) => ({ text, result: names[0] })) };
  }
  const show: Route = function* ({ sql, id }) {
    return (yield* sql.select("things", { id })) && { body: { id } };
  };
  return { ...feature, routes: { ...feature.routes, list, show } };
}

/** `set` revokes a token that differs for each thing. */
function shared(job: Job): Feature {
  const feature = withSet(renders(job, ["render"]), () => ({ state: "revoked" }));
  const tokenOf = ({ id, state }: Row) => (state === "" ? `link-${id * 7919}` : null);
  function* show({ sql, id }: Request) {
    const [row] = yield* sql.select("things", { id });
    return row ? { body: { text: row.text, names: row.names, link: tokenOf(row) } } : 404;
  }
  return { ...feature, routes: { ...feature.routes, show } };
}

t.test("a late write must not bring back an item, even a changed one", async (t) => {
  t.match(run(t, listed(wholeRow), "render+set"), {
    verdict: "invalid",
    results: [{ scenarios: ["set ran after the response to render"] }],
  });
  t.equal(run(t, listed(ownField), "render+set").verdict, "valid");
});

t.test("a late write must not bring back a token", async (t) => {
  t.match(run(t, shared(wholeRow), "render+set"), {
    verdict: "invalid",
    results: [{ name: "body.link" }],
  });
  t.equal(run(t, shared(ownField), "render+set").verdict, "valid");
});

t.test("a job may clear a flag if its request does nothing in the other order", async (t) => {
  const acknowledges: Job = (_, text) => ({ count: 0, names: [text] });
  const feature = withSet(renders(acknowledges, ["render"]), () => ({ count: 1 }));
  function* render(request: Request) {
    const [row] = yield* request.sql.select("things", { id: request.id });
    return row?.count ? ok : yield* (feature.routes["render"] as Route)(request);
  }

  t.match(run(t, { ...feature, routes: { ...feature.routes, render } }, "render+set"), {
    verdict: "unknown",
    results: [{ code: "not-compared", text: "because render fails or does nothing after set" }],
  });
});
