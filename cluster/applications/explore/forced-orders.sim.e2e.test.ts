import type { CheckResult } from "porcupine-ts";
import type { ExplorationStats, TrialLine } from "porcupine-ts/internal";
import t from "tap";
import { exploredAfter } from "../../campaign/explored-calls.ts";
import { explorePosts, type PostsShape, postStore } from "./testing/posts.ts";

const system = postStore(t);
const run = (only: string, shape: PostsShape = {}, more = {}) =>
  explorePosts(system, shape, { ...(only && { only: only.split(",") }), ...more });
const statsOf = ({ stats }: CheckResult) => stats as ExplorationStats;
const trialsOf = ({ ops }: ReturnType<typeof run>): TrialLine[] =>
  ops.flatMap(({ f, value }) => (f === "trial" ? Object(value) : []));
const racesOf = (result: ReturnType<typeof run>) =>
  trialsOf(result).filter((one) => !one.isControl);
const staleRow = "star+edit@star:api:db:COMMIT c0c0:1:blocks:UPDATE posts e1e1:1";

t.test("a correct application passes every order, whatever its locks", async (t) => {
  for (const shape of [{}, { fix: "for update" }, { fix: "mutex" }, { hasJob: true }] as const) {
    const result = run("star+edit,comment+comment,archive+edit", shape);

    t.equal(result.verdict, "valid", JSON.stringify(shape));
    t.same(new Set(statsOf(result).orders?.map(({ status }) => status)), new Set(["held"]));
  }
});

t.test("all pairs that one stale write damages are one finding", async (t) => {
  const { anomalies, stats } = run("star+edit,comment+edit,star+comment", { bug: "stale row" });

  t.match(anomalies, { length: 1, 0: { detail: { lateCall: "UPDATE posts in edit" } } });
  t.same(Object(anomalies[0]?.detail).pairs.toSorted(), ["comment+edit", "star+edit"]);
  t.match(stats, { results: [{ name: "late-call, edit, UPDATE posts", only: /:blocks:/ }] });
});

t.test("an order in which a call fails does not excuse its loss", async (t) => {
  t.match(run("star+archive", { bug: "stale row" }), {
    verdict: "invalid",
    summary: /stars was 0/,
  });
  t.equal(run("star+archive,archive+archive").verdict, "valid");
});

t.test("one line of a baseline accepts that call, and no other", async (t) => {
  const baseline = [`${system.name}, late-call, edit, UPDATE posts`];

  t.equal(run("star+edit,comment+edit", { bug: "stale row" }, { baseline }).verdict, "valid");
  t.equal(run("comment+comment", { bug: "stale count" }, { baseline }).verdict, "invalid");
});

t.test("a blocked call gets its response after the first request has ended", async (t) => {
  t.match(run("comment+comment", { bug: "stale count" }).anomalies[0]?.detail, {
    headline: /commentCount was 1 instead of 2/,
    calls: [
      { who: "comment", text: /SELECT/ },
      { who: "comment", text: /UPDATE/ },
      { who: "comment#2", text: /SELECT/ },
      { who: "comment#2", text: /UPDATE/ },
      {
        who: "comment",
        text: /COMMIT/,
        note: "was delayed by Whitewater until comment#2 was blocked at UPDATE posts",
      },
      { who: "comment#2", text: /COMMIT/ },
    ],
  });
});

t.test("every pair finishes a tier before any starts the next", async (t) => {
  const kinds = racesOf(run("star+edit,comment+comment")).map(
    ({ schedule }) => schedule?.hold?.call.replace(/SELECT.*|UPDATE.*/, "other") ?? "unforced",
  );

  t.same(
    kinds.filter((kind, at) => kind !== kinds[at - 1]),
    ["COMMIT c0c0", "other", "unforced"],
  );
});

t.test("a replay runs only its order, and does not guess on a slow machine", async (t) => {
  for (const slowMs of [0, 500]) {
    const result = run(staleRow, { bug: "stale row", slowMs });

    t.match(result.anomalies, [{ detail: { only: staleRow, share: /^(1\d) of \1 trials/ } }]);
    const detail = result.anomalies[0]?.detail;
    t.ok(detail?.kind === "trial" && detail.headline === `${detail.event} (${detail.share})`);
    t.equal(statsOf(result).orders?.length, 1);
  }
});

t.test("after a fix, a replay tries all orders and says so", async (t) => {
  for (const fix of ["for update", "mutex"] as const) {
    const result = run(staleRow, { bug: "stale row", fix });

    t.match(
      result,
      { verdict: /^valid$/, stats: { results: [{ code: "outdated-setting" }] } },
      fix,
    );
    t.equal(statsOf(result).orders?.length, 6);
  }
  t.equal(run("star+edit@star:api:db:COMMIT 0000:1:free", { bug: "stale row" }).verdict, "invalid");
  t.match(run(staleRow), {
    verdict: /^valid$/,
    stats: { orders: { length: 6 }, results: { length: 0 } },
  });
});

t.test("a replay never passes without its order", async (t) => {
  t.equal(run(staleRow.replace("star+edit", "edit+star"), { bug: "stale row" }).verdict, "invalid");
  t.equal(run(`${staleRow},archive+archive`, { lockTimeoutMs: 30 }).verdict, "vacuous");
});

t.test("a replay that does no damage goes on with the other orders", async (t) => {
  const harmless = "star+edit@edit:api:db:SELECT posts 0a0a:1:free";

  t.equal(run(harmless, { bug: "stale row" }).verdict, "invalid");
});

t.test("the summary names the writes that follow a response", async (t) => {
  t.match(run("create+create", { hasJob: true }).stats?.["lateWriters"], ["create"]);
  t.same(run("star+star").stats?.["lateWriters"], []);
});

t.test("a lock timeout during the hold leaves the order untested", async (t) => {
  const shape = { lockTimeoutMs: 30, bug: "stale row" } as const;

  t.match(statsOf(run("star+star", shape)), {
    results: { length: 0 },
    orders: [{ status: "untested", reason: "star timed out during the hold" }],
  });
  t.not(run(staleRow, shape).verdict, "valid");
  t.match(run(staleRow, { lockTimeoutMs: 30 }), { verdict: "vacuous", summary: /timed out/ });
});

t.test("a job that takes the hold costs one careful trial", async (t) => {
  const hold = { call: "COMMIT c0c0" };

  t.match(racesOf(run("star+star", { hasJob: true })), [
    { schedule: { hold }, miss: /star did not wait for that call/ },
    { schedule: { hold: { ...hold, blocked: ["UPDATE posts 5a5a:1"] } } },
  ]);
});

t.test("reads that disturb each other decide nothing", async (t) => {
  t.equal(run("star+star", { hasNoisyReads: true }).verdict, "valid");
});

t.test("a setup has the steps that matter, and none that makes a call fail", async (t) => {
  const setupOf = (pair: string) => trialsOf(run(pair))[0]?.scenario?.setup;

  t.same(setupOf("edit+edit"), ["create", "star", "comment", "unstar"]);
  t.same(setupOf("star+unstar"), ["create", "comment"]);
  t.same(setupOf("rate+rate"), [], "no step changes what it writes");
});

t.test("writes that share only a table are a pair, and any two can be named", async (t) => {
  const names = (only: string) => statsOf(run(only)).pairs.map(({ name }) => name);

  t.same(
    names("edit").filter((name) => /rate|login/.test(name)),
    ["edit+rate"],
  );
  t.same(names("login+edit"), ["edit+login"]);
});

t.test("the orders that held in an earlier campaign go last", async (t) => {
  const first = run("star+edit");
  const { held } = exploredAfter({ workload: {} } as never, {
    checks: [{ ...first, checker: "trials" } as never],
  });
  const [oldest = ""] = held;

  t.equal(held.length, 6);
  t.match(
    racesOf(run("star+edit", {}, { tested: [oldest] })).at(-1)?.schedule,
    racesOf(first)[0]?.schedule,
  );
});
