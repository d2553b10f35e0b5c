import t from "tap";
import { type Feature, ok, type Route } from "./testing/framework.ts";
import { run } from "./testing/run-feature.ts";
import {
  countedItems,
  deliveries,
  doubledCounts,
  lockedTotals,
  longJobs,
} from "./testing/work-features.ts";

t.test("a cancelled job may keep the values of its claim, but not finish", async (t) => {
  const codesOf = (...how: Parameters<typeof longJobs>) => [
    ...new Set(run(t, longJobs(...how), "cancel+work of create").results.map(({ code }) => code)),
  ];

  t.same(codesOf("finish if running"), ["overlapped-work"]);
  t.same(codesOf("claim in a transaction"), ["overlapped-work"], "the request waits for a commit");
  t.same(codesOf("claim in a transaction", "saves the row"), ["overlapped-work"]);
  t.same(codesOf("count anyway"), ["overlapped-work"]);
  t.same(codesOf("finish anyway")[0], "illegal-state");
});

t.test("a wait for a worker's lock excuses no lost update", async (t) => {
  for (const stale of ["request", "worker"] as const)
    t.equal(run(t, lockedTotals(stale), "add+work of create").verdict, "invalid", stale);
  t.equal(run(t, countedItems("recount"), "add+work of create").verdict, "invalid", "a subquery");
  t.equal(run(t, countedItems("lock and recount"), "add+work of create").verdict, "valid");
  t.equal(run(t, lockedTotals("worker", "doubles"), "add+work of create").verdict, "unknown");
});

t.test("a worker with only one commit has finished after it", async (t) => {
  const { verdict, trials } = run(t, doubledCounts(), "double+work of create");
  const waits = trials.filter(({ schedule }) => schedule?.hold?.blocked?.[0]);

  t.equal(verdict, "invalid");
  t.ok(waits.length > 0);
  t.notOk(waits.some(({ isBetweenCommits }) => isBetweenCommits));
});

t.test("the pair of a worker is untested if no read shows its work", async (t) => {
  const feature = deliveries("no claim");
  const show: Route = function* ({ sql, id }) {
    const [row] = yield* sql.select("things", { id });
    return { body: { text: row?.text, stars: row?.count } };
  };
  const star: Route = function* ({ sql, id }) {
    return (yield* sql.update("things", { id }, ({ count }) => ({ count: count + 1 }))) && ok;
  };
  const blind = { ...feature, steps: { star: {} }, routes: { star, show } };

  t.match(run(t, blind, "star+work of create"), {
    verdict: "vacuous",
    pairs: [{ status: "untested", reason: "no read shows a result of the work of create" }],
  });
});

t.test("a total that all trials share must change as in the controls", async (t) => {
  const verdictOf = (isAtomic: boolean) => {
    const total = { text: "total" };
    const star: Route = function* ({ sql, id }) {
      yield* sql.update("things", { id }, ({ count }) => ({ count: count + 1 }));
      const [seen] = yield* sql.select("totals", total);
      if (!seen) return (yield* sql.insert("totals", { ...total, count: 1 })) && ok;
      yield* sql.update("totals", total, (row) => ({ count: (isAtomic ? row : seen).count + 1 }));
      return ok;
    };
    const list: Route = function* ({ sql }) {
      return { body: { stars: (yield* sql.select("totals", total))[0]?.count ?? 0 } };
    };
    return run(t, { steps: { star: {} }, routes: { star, list } }, "star+star").verdict;
  };

  t.same([verdictOf(false), verdictOf(true)], ["unknown", "valid"]);
});

t.test("a worker that has only taken its job from a queue has committed nothing", async (t) => {
  const feature: Feature = {
    steps: { cancel: {} },
    routes: {
      *create({ sql, text }) {
        const [row] = yield* sql.insert("things", { text });
        yield* sql.push(Number(row?.id));
        return { body: row?.id };
      },
      *cancel({ sql, id }) {
        return (
          (yield* sql.update("things", { id }, () => ({ state: "cancelled", count: 0 }))) && ok
        );
      },
    },
    *consume(sql, id) {
      if ((yield* sql.select("things", { id, state: "" }))[0])
        yield* sql.update("things", { id }, () => ({ count: 1 }));
    },
  };

  t.equal(run(t, feature, "cancel+work of create").verdict, "invalid");
});

t.test("two successes of the same request may be harmless", async (t) => {
  const archive: Route = function* ({ sql, id }) {
    if ((yield* sql.select("things", { id }))[0]?.state) return 409;
    return (yield* sql.update("things", { id }, () => ({ state: "archived" }))) && ok;
  };

  t.match(run(t, { steps: { archive: {} }, routes: { archive } }, "archive+archive"), {
    verdict: "unknown",
    results: [{ code: "possible-repeat" }],
  });
});
