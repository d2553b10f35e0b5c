// The last request removes something, so no value of its own can show that a late write has undone it.
import t from "tap";
import { sleep } from "../../../nemesis/actor/interpreter.ts";
import type { Row } from "./testing/database.ts";
import { type Feature, ok, type Request, type Route } from "./testing/framework.ts";
import {
  type Job,
  ownField,
  renders,
  wholeRow,
  withEnd,
  withSet,
} from "./testing/late-features.ts";
import { run } from "./testing/run-feature.ts";

/** `set` hides the thing from the list, whose items also have the result of the job. */
function listed(job: Job): Feature {
  const feature = withSet(renders(job, ["render"]), () => ({ state: "hidden" }));
  function* list({ sql, user }: Request) {
    const rows = yield* sql.select("things", { owner: user, state: "" });
    return { body: rows.map(({ text, names }) => ({ text, result: names[0] })) };
  }
  function* show({ sql, id }: Request) {
    const [row] = yield* sql.select("things", { id });
    return { body: { names: row?.names } };
  }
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

t.test("a job may clear a flag if its request shows no effect in the other order", async (t) => {
  const acknowledges: Job = (_, text) => ({ count: 0, names: [text] });
  const feature = withSet(renders(acknowledges, ["render"]), () => ({ count: 1 }));
  function* render(request: Request) {
    const [row] = yield* request.sql.select("things", { id: request.id });
    return row?.count ? ok : yield* (feature.routes["render"] as Route)(request);
  }

  t.match(run(t, { ...feature, routes: { ...feature.routes, render } }, "render+set"), {
    verdict: "unknown",
    results: [{ code: "not-compared", text: "because render fails or shows no effect after set" }],
  });
});

t.test("an item may return to a list that filters by such a flag", async (t) => {
  function* list({ sql, user }: Request) {
    const rows = yield* sql.select("things", { owner: user, count: 0 });
    return { body: rows.map(({ text, names }) => ({ text, result: names[0] })) };
  }
  const jobs: Job[] = [() => ({ count: 0 }), (_, text) => ({ count: 0, names: [text] })];

  for (const job of jobs) {
    const feature = withEnd(renders(job, ["render"]), () => ({ state: "closed", count: 1 }));
    const { verdict } = run(t, { ...feature, routes: { ...feature.routes, list } }, "render+end");
    t.equal(verdict, "unknown");
  }
});

t.test("a list that is refused at first has not shown a removal", async (t) => {
  // This application is correct: `set` does nothing while the job is pending.
  const feature = listed((_, text) => ({ count: 0, names: [text] }));
  const limited = new Set<string>();
  const routes: Feature["routes"] = {
    *render(request) {
      yield* request.sql.update("things", { id: request.id }, () => ({ count: 1 }));
      return yield* (feature.routes["render"] as Route)(request);
    },
    *set({ sql, id, user }) {
      const [row] = yield* sql.update("things", { id, count: 0 }, () => ({ state: "hidden" }));
      if (!row) limited.add(user);
      return ok;
    },
    *list(request) {
      const [pending] = yield* request.sql.select("things", { owner: request.user, count: 1 });
      if (pending && limited.has(request.user)) return 429;
      return yield* (feature.routes["list"] as Route)(request);
    },
  };

  const { verdict } = run(
    t,
    { ...feature, routes: { ...feature.routes, ...routes } },
    "render+set",
  );
  t.equal(verdict, "unknown");
});

t.test("a list that loses one of two items in turn is no token", async (t) => {
  const appends: Job = ({ names }) => ({ names: [...names, "rendered"] });
  const feature = withSet(renders(appends, ["render"]), () => ({}));
  const rendered = new Set<number>();
  let late = 0;
  const routes: Feature["routes"] = {
    *render(request) {
      rendered.add(request.id);
      return yield* (feature.routes["render"] as Route)(request);
    },
    *set({ sql, id }) {
      const [{ names }] = (yield* sql.select("things", { id })) as [Row];
      if (rendered.has(id) && ++late % 2 === 0) yield* sleep(800);
      return (yield* sql.update("things", { id }, () => ({ names: [...names, "set"] }))) && ok;
    },
  };

  t.equal(run(t, { ...feature, routes }, "render+set").verdict, "unknown");
});
