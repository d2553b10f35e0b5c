import t from "tap";
import type { TrialDetail } from "../../../reports/explanation/by-checker/trial-view.ts";
import type { Row } from "./testing/database.ts";
import { exploreFeature, type Feature, ok } from "./testing/framework.ts";
import { cache, context, defaults, listing } from "./testing/read-features.ts";
import { deliveries, totals, uploads } from "./testing/work-features.ts";
import { clubs, coupons, invoices, seats, tags } from "./testing/write-features.ts";

const show = "GET /things/{create}";

function explore(feature: Feature, pair: string) {
  const { anomalies, stats } = exploreFeature(t, feature, { only: [pair] });
  const { pattern, calls = [] } = Object(anomalies[0]).detail as TrialDetail;
  const parts = calls.flatMap(({ who, text, part }) =>
    part ? `${who}: ${text.replace(/ RETURNING .*/, "")}: ${part}` : [],
  );
  return { pattern, calls, parts, advice: Object(stats).results[0].advice };
}

const cases: [pair: string, feature: Feature, pattern: string | undefined][] = [
  ["twice:tag", tags("check"), "check-then-insert"],
  ["twice:tag", tags("bare index"), "check-then-insert"],
  ["twice:tag", tags("bare index", true), "check-then-insert"],
  [`first:${show}`, defaults("check"), "check-then-insert"],
  ["shared:join/create", clubs("whole list"), "read-modify-write"],
  ["jobs:vote", totals("read and write"), "read-modify-write"],
  ["last:book", seats("check"), "check-then-update"],
  // Each user also checks and inserts a row of their own, which is harmless.
  ["last:redeem/create", coupons("check"), "check-then-update"],
  [`rename+${show}`, cache("fill"), "stale-cache-fill"],
  ["early:create", uploads("push first"), "job-before-commit"],
  ["last:book", seats("late refusal"), undefined],
  ["shared:issue/user", invoices("count"), undefined],
  ["remove+GET /things", listing("reload"), undefined],
  ["apart:rename", context("global"), undefined],
];

for (const [pair, feature, name] of cases)
  t.test(`${pair} is ${name ?? "no known pattern"}`, async (t) => {
    const { pattern, advice } = explore(feature, pair);

    t.equal(pattern?.name, name);
    if (pattern) t.equal(advice, pattern.remedy);
  });

t.test("the poll of a worker can be the stale read", async (t) => {
  t.same(explore(deliveries("no claim"), "cancel+work of create").parts, [
    "work of create: SELECT things: stale read",
    "cancel: UPDATE things SET state: write that the read missed",
    "work of create: UPDATE things SET state: later write",
  ]);
});

t.test("a long request shows its stale read and its overwriting write", async (t) => {
  const routes: Feature["routes"] = {
    *join({ sql, id, user }) {
      const [{ names }] = (yield* sql.select("things", { id })) as [Row];
      return yield* sql.transaction(function* () {
        for (const table of "abcdefghijklmn") {
          yield* sql.select("settings", {});
          yield* sql.insert(`log_${table}`, { parent: id });
        }
        yield* sql.update("things", { id }, () => ({ state: "seen" }));
        yield* sql.update("things", { id }, () => ({ names: [...new Set([...names, user])] }));
        return ok;
      });
    },
  };
  const { parts, calls } = explore({ steps: { join: {} }, routes }, "shared:join/create");

  t.same(parts, [
    "join: UPDATE things SET names: write that the read missed",
    "join#2: SELECT things: stale read",
    "join#2: UPDATE things SET state: blocked",
    "join#2: UPDATE things SET names: overwriting write",
  ]);
  t.equal(calls.length, 10);
});
