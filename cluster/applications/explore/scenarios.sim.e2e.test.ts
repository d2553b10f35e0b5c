import t from "tap";
import { sleep } from "../../../nemesis/actor/interpreter.ts";
import { exploreFeature, type Feature, hasText, ok, type Route } from "./testing/framework.ts";
import { cache, context, defaults, listing } from "./testing/read-features.ts";
import { run } from "./testing/run-feature.ts";
import { deliveries, polledTotals, timers, totals, uploads } from "./testing/work-features.ts";
import {
  accounts,
  clubs,
  coupons,
  invoices,
  parties,
  seats,
  seededSeat,
  tags,
} from "./testing/write-features.ts";

/** The defect must be a finding with this code in the pair, and each remedy must hold there. */
function scenario<How extends string>(
  pair: string,
  feature: (how: How) => Feature,
  [defect, code]: readonly [NoInfer<How>, string],
  remedies: readonly NoInfer<How>[],
): void {
  t.test(`${pair} in ${feature.name}`, async (t) => {
    const outcomeOf = (how: How, only = pair) => {
      const { verdict, pairs, results } = run(t, feature(how), only);
      const standings = pairs.map(({ name, status, reason }) =>
        [name, status, reason ?? []].flat(),
      );
      const seen = { verdict, standings, codes: results.map((one) => one.code) };
      return { seen, only: results[0]?.only };
    };
    const broken = { verdict: "invalid", standings: [[pair, "broken"]], codes: [code] };
    const { seen, only } = outcomeOf(defect);

    t.same(seen, broken, defect);
    t.ok(only?.startsWith(`${pair}@`), "the finding has a forced order");
    t.same(outcomeOf(defect, only).seen, broken, `${only} replays it`);
    for (const how of remedies)
      t.same(
        outcomeOf(how).seen,
        { verdict: "valid", standings: [[pair, "held"]], codes: [] },
        how,
      );
  });
}

const show = "GET /things/{create}";

scenario("twice:tag", tags, ["check", "repeated-data"], ["index and 409", "upsert", "lock"]);
scenario("twice:users.signUp", accounts, ["check", "wrong-response"], ["index and 409", "upsert"]);
scenario("shared:join/create", clubs, ["whole list", "lost-data"], ["lock", "append", "version"]);
scenario("shared:accept/create", parties, ["whole list", "lost-data"], ["lock", "append"]);
scenario("shared:issue/user", invoices, ["count", "wrong-response"], ["lock", "sequence"]);
scenario("last:book", seats, ["check", "repeated-data"], ["lock", "conditional update"]);
scenario("last:redeem/create", coupons, ["check", "illegal-state"], ["lock"]);
scenario(`rename+${show}`, cache, ["fill", "lost-data"], ["generation", "mutex"]);
scenario("remove+GET /things", listing, ["reload", "server-error"], ["skip missing", "one query"]);
scenario(`apart:${show}`, context, ["global", "wrong-response"], ["local", "mutex"]);
scenario("apart:rename", context, ["global", "illegal-state"], ["local", "mutex"]);
scenario(`first:${show}`, defaults, ["check", "repeated-data"], ["upsert", "lock"]);
scenario(
  "cancel+work of create",
  deliveries,
  ["no claim", "illegal-state"],
  ["conditional claim", "lock"],
);
scenario(
  "early:create",
  uploads,
  ["push first", "illegal-state"],
  ["push after commit", "retry", "outbox"],
);
scenario(
  "workers:create",
  deliveries,
  ["no claim", "repeated-data"],
  ["conditional claim", "lock"],
);
scenario("jobs:vote", totals, ["read and write", "illegal-state"], ["increment"]);
scenario("jobs:vote", polledTotals, ["read and write", "illegal-state"], ["increment"]);

t.test("the plain pair of the same write misses these defects", async (t) => {
  const features = {
    "tag+tag": tags("check"),
    "join+join": clubs("whole list"),
    "book+book": seats("check"),
  };

  for (const [pair, feature] of Object.entries(features))
    t.equal(run(t, feature, pair).verdict, "valid", pair);
});

t.test("a hold that blocks the other request is followed by one before the lock", async (t) => {
  const take: Route = function* ({ sql, id }) {
    if (!(yield* sql.select("things", { id, state: "waiting" }))[0]) return ok;
    const state = yield* sql.transaction(function* () {
      const [thing] = yield* sql.lock("things", { id });
      if (thing?.state === "waiting")
        yield* sql.update("things", { id }, () => ({ state: "busy" }));
      return thing?.state;
    });
    if (state === "waiting") yield* sql.update("things", { id }, () => ({ state: "done" }));
    return state === "done" ? 500 : ok;
  };
  const feature = { steps: { take: {} }, thing: { state: "waiting" }, routes: { take } };
  const { results, trials } = run(t, feature, "take+take");
  const [commit, next] = trials.flatMap(({ schedule }) => schedule?.hold ?? []);

  t.match(commit, { call: /^COMMIT/, blocked: [/^SELECT things/] });
  t.match(results, [{ code: "server-error", only: next?.call }]);

  const only = [commit, next].map((hold) => `take+take@take:api:db:${hold?.call}:1`);
  const replays = exploreFeature(t, feature, { only }).ops.filter(
    ({ f, value }) => f === "trial" && Object(value).schedule?.hold?.call === next?.call,
  );
  t.ok(replays.length >= 10, "a replay of both orders keeps all trials of the second");
});

t.test("the last place is found by filling all others", async (t) => {
  t.match(run(t, seats("lock"), "last:book").trials[0]?.scenario, { fillers: 2 });
  t.match(run(t, coupons("lock"), "last:redeem/create").trials[0]?.scenario, {
    fillers: 2,
    actors: [{ user: 0 }, { user: 1 }],
  });
});

t.test("a finding at the last place also shows both successes", async (t) => {
  const [anomaly] = run(t, seats("check"), "last:book").anomalies;

  t.match(
    JSON.stringify(Object(anomaly?.detail).differences),
    /one success and status 422.*two successes/,
  );
});

t.test("a rate limit is no last place", async (t) => {
  const { verdict, pairs } = run(t, seats("check", 429), "book");

  t.equal(verdict, "valid");
  t.same(
    pairs.filter(({ scenario }) => scenario === "last"),
    [],
  );
});

t.test("a refusal that changes data is a finding", async (t) => {
  const { verdict, results, anomalies } = run(t, seats("late refusal"), "last:book");

  t.equal(verdict, "invalid");
  t.match(results, [{ outcome: "finding", text: /parts/ }]);
  t.match(JSON.stringify(anomalies[0]?.story), "→ 422");
});

for (const [call, hasTransaction] of [
  ["blocked", true],
  ["held", false],
] as const)
  t.test(`a server error shows the database's error in the ${call} call`, async (t) => {
    t.match(run(t, tags("bare index", hasTransaction), "twice:tag"), {
      verdict: "invalid",
      anomalies: [{ class: "server-error" }],
      results: {
        length: 1,
        0: {
          code: "server-error",
          text: "status 500 after unique violation (23505) in INSERT parts",
        },
      },
    });
  });

t.test("a private object is skipped and counted", async (t) => {
  const { verdict, pairs } = run(t, clubs("private"), "join");

  t.equal(verdict, "valid");
  t.match(
    pairs.find(({ name }) => name === "shared:join/create"),
    { status: "untested", reason: "join failed on its own: status 403" },
  );
});

t.test("a write that uses up seeded data is vacuous, and the advice is a command", async (t) => {
  t.match(run(t, seededSeat(), "reserve"), {
    verdict: "vacuous",
    summary: /used up seeded data.*a command with `in` and `run`/,
  });
});

t.test("a command prepares objects, and is in no pair", async (t) => {
  const feature = seats("check");
  const steps = { create: { in: "n1", run: "add-show" }, ...feature.steps };
  const { pairs, trials } = run(t, { ...feature, steps });

  t.same(
    pairs.filter(({ operations }) => operations.some((f) => f.includes("create") && f !== show)),
    [],
  );
  t.match(
    pairs.find(({ name }) => name === "last:book"),
    { status: "broken" },
  );
  t.same(trials.find(({ pair }) => pair === "last:book")?.scenario?.setup, ["create"]);
});

t.test("under a short budget, scenarios and plain pairs take turns", async (t) => {
  const { steps, routes } = seats("lock");
  const others = [tags("lock"), clubs("lock"), invoices("lock"), coupons("lock")];
  const feature = {
    thing: { state: "open" },
    steps: Object.assign({}, steps, ...others.map((one) => one.steps)),
    routes: Object.assign({}, routes, ...others.map((one) => one.routes)),
  };
  const { pairs, trials } = run(t, feature, undefined, 25_000);
  const tried = [...new Set(trials.flatMap(({ isControl, pair }) => (isControl ? [] : pair)))];
  const lanes = tried.map((name) => (pairs.find((one) => one.name === name)?.scenario ? "s" : "p"));
  const untried = pairs.filter(({ reason }) => reason === "the budget ended first");

  t.match(lanes.join(""), /ps+p+s/, "a scenario comes before the last plain pair");
  t.ok(untried.length > 0, "the budget is too short");
  t.same(
    untried.filter(({ scenario }) => !scenario),
    [],
    "each plain pair still gets its first tier",
  );
});

t.test("a gate waits for the job of the trial before", async (t) => {
  for (const delayMs of [100, 600]) {
    const verdictOf = (how: "check" | "conditional update") =>
      run(t, timers(how, delayMs), "cancel+work of submit").verdict;

    t.same([verdictOf("check"), verdictOf("conditional update")], ["invalid", "valid"]);
  }
});

t.test("a scenario whose controls come too late is no outage", async (t) => {
  for (const delayMs of [100, 400])
    t.equal(run(t, timers("conditional update", delayMs)).verdict, "valid");
});

t.test("a worker that usually comes first is paused for the other pairs", async (t) => {
  const { routes, poll } = deliveries("conditional claim");
  const create: Route = function* ({ sql, text }) {
    const [row] = yield* sql.insert("things", { text, state: "queued" });
    yield* sql.push(Number(row?.id));
    yield* sleep(30);
    return { body: row?.id };
  };
  const feature = { steps: { cancel: {} }, routes: { ...routes, create }, consume: poll };

  t.match(run(t, feature as Feature, "cancel+cancel"), {
    verdict: /^valid$/,
    pairs: [{ status: "held" }],
  });
});

t.test("a read that names no object gets the steps that fill it", async (t) => {
  const list: Route = function* ({ sql, user, memory }) {
    memory.set("user", user);
    yield* sql.select("roles", { owner: user });
    return { body: yield* sql.select("things", { owner: String(memory.get("user")) }) };
  };
  const feature = { steps: { star: {} }, routes: { list } };

  t.equal(run(t, feature, "apart:GET /things").verdict, "invalid");
});

t.test("`idempotent` excuses only the repeat of one call", async (t) => {
  const closing = (state: string): Route =>
    function* ({ sql, id }) {
      if ((yield* sql.select("things", { id }))[0]?.state) return 409;
      return (yield* sql.update("things", { id }, () => ({ state }))) && ok;
    };
  const steps = { pay: { idempotent: true }, cancel: { idempotent: true } };
  const feature = { steps, routes: { pay: closing("paid"), cancel: closing("cancelled") } };

  t.same(
    ["pay+pay", "pay+cancel", "shared:pay/create"].map((only) => run(t, feature, only).verdict),
    ["valid", "invalid", "invalid"],
  );
});

t.test("two reads must not both get a one-time secret", async (t) => {
  const burning: Route = function* ({ sql, id }) {
    const [row] = yield* sql.select("things", { id, state: "" });
    yield* sql.update("things", { id }, () => ({ state: "burnt" }));
    return row ? { body: row.text } : 410;
  };

  t.match(run(t, { routes: { show: burning } }, `first:${show}`).results, [
    { code: "wrong-response" },
  ]);
});

t.test("two reads without a unique value have not tested a mix-up", async (t) => {
  const list: Route = function* ({ sql, user }) {
    return { body: yield* sql.select("cards", { owner: user }) };
  };

  t.match(run(t, { routes: { list } }, "apart:GET /things").pairs, [
    { status: "untested", reason: "a mix-up would not show" },
  ]);
});

t.test("a result may name its replica, or have a count", async (t) => {
  const note: Route = function* ({ sql, id, text, memory }) {
    if (!memory.has("name"))
      memory.set(
        "name",
        `api ${text}`.replace(/\d/g, (at) => "abcdefghij"[+at] ?? ""),
      );
    const [row] = yield* sql.insert("parts", { parent: id, text });
    const { length } = yield* sql.select("parts", { parent: id });
    return { body: { id: row?.id, servedBy: memory.get("name"), length } };
  };
  const steps = { note: { ...hasText, value: `\${body}` } };

  t.equal(run(t, { steps, routes: { note } }, "note+note").verdict, "valid");
});

t.test("a server error that does not recur is undecided", async (t) => {
  const feature = tags("lock");
  let [active, hasFailed] = [0, false];
  const tag: Route = function* (request) {
    if (active > 0 && !hasFailed) {
      hasFailed = true;
      return 502;
    }
    active += 1;
    const reply = yield* (feature.routes["tag"] as Route)(request);
    active -= 1;
    return reply;
  };

  t.match(run(t, { ...feature, routes: { tag } }, "tag+tag"), {
    verdict: "unknown",
    results: [{ code: "unconfirmed", name: "server-error, race, tag" }],
  });
});
