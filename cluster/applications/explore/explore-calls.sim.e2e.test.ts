import { type CheckResult, checkers } from "porcupine-ts";
import type { ExplorationStats } from "porcupine-ts/internal";
import t from "tap";
import { acceptedCrashes } from "../../run/verdict/checks/node-exits.ts";
import { exploreWallets, walletStore } from "./testing/explore-wallets.ts";
import type { WalletShape } from "./testing/wallets.ts";

const system = walletStore(t);
const plain = {
  bug: "",
  onError: "gives up",
  feed: "envelope",
  hasDrained: true,
  cacheMs: 0,
} as const;
const run = (only: string, shape: Partial<WalletShape> = {}, of = system) =>
  exploreWallets(of, { ...plain, ...shape }, { only: only.split(",") });
const faultsOf = ({ stats }: CheckResult) => (stats as ExplorationStats).faults ?? [];

t.test("a correct application holds every fault, and its feed is a warning", async (t) => {
  const result = run("buy@calls,buy@kills,open@calls", { onError: "records it" });

  t.match(result, { verdict: /^valid$/, summary: /^25 of 25 faults passed/ });
  t.match(result.stats?.["bestEffort"], [/was 0 instead of 1 .*feed/]);
});

t.test("each defect is found at its call", async (t) => {
  for (const [bug, damage, fault] of [
    ["no transaction", "wrong-number", "buy@api:db:INSERT orders:1:reset-after"],
    ["repeats after a close", "extra-effect", "buy@api:db:COMMIT:1:close-after"],
    ["hides the error", "lost-effect", "buy@api:db:COMMIT:1:reset-before"],
    ["undoes a commit", "unreadable-data", "buy@api:db:COMMIT:1:reset-after"],
    ["returns nothing", "lost-effect", "buy@api:db:SELECT orders:1:reset-after"],
    ["loses the job", "unfinished-work", "buy@worker:db:UPDATE jobs:1:reset-after"],
    ["crashes", "crashed-service", "buy@api:db:INSERT orders:1:conflict"],
    ["leaks the pool", "stopped-working", "buy@api:db:INSERT orders:1:conflict"],
    ["keeps the name", "blocked-name", "close@api:db:DELETE wallets:1:reset-after"],
  ] as const) {
    const found = [{ class: damage, detail: { pairs: [fault] } }];
    t.match(run(`${fault.split("@")[0]}@calls`, { bug }).anomalies, found, bug);
    t.match(run(fault, { bug }).anomalies, found, "its name repeats it");
  }
});

t.test("an error that only errorIf shows is no pass", async (t) => {
  for (const bug of ["flags the wallet", "flags the prices"] as const)
    t.match(
      run("buy@api:db:COMMIT:1:reset-after", { bug }),
      { verdict: "unknown", summary: /errorIf/ },
      bug,
    );
});

t.test("a repeated step shares the finding of its original", async (t) => {
  const { ops } = run("buy@api:db:COMMIT:1:reset-after", { bug: "undoes a commit" });
  const lines = ops.filter(({ f }) => ["sweep", "trial", "snapshot"].includes(f));
  const copyOf = <T>(value: T): T =>
    JSON.parse(
      JSON.stringify(value)
        .replace(/\b(buy|open)\b/g, "$&Again")
        .replace(/"(id|trial)":(\d+)/g, (_, key, id) => `"${key}":${Number(id) + 1000}`),
    );
  const findings = (repeats: object) => {
    const both = ops.flatMap((op) => {
      if (op.f === "explored") return [...copyOf(lines), op];
      if (op.f !== "exploration") return op;
      const plan = Object(op.value);
      return { ...op, value: { ...plan, repeats, pairs: [...plan.pairs, ...copyOf(plan.pairs)] } };
    });
    return checkers["trials"]?.check(
      both.map((op, index) => ({ ...op, index })),
      {},
      undefined as never,
    ).anomalies.length;
  };

  t.equal(findings({}), 2);
  t.equal(findings({ buyAgain: "buy", openAgain: "open" }), 1);
});

t.test("after an outage, the other faults are still tested", async (t) => {
  const faults = faultsOf(run("buy@calls", { bug: "crashes", hasDrained: false }));

  t.same(
    faults.flatMap(({ status, how }) => (status === "held" ? [] : `${how} ${status}`)),
    ["conflict broken"],
  );
});

t.test("one missing error handler is one finding, and its faults go last", async (t) => {
  for (const hasDrained of [true, false]) {
    const result = run("buy@calls,open@calls,buy+buy", { bug: "exits on any reset", hasDrained });
    const lines = result.ops.map(({ f, value }) => (f === "outage" ? f : Object(value).fault));
    const third = lines.flatMap((line, at) => (line === "outage" ? at : []))[2];

    t.match(result.anomalies, { length: 1, 0: { class: "crashed-service" } });
    t.same(
      lines.slice(third).filter((line) => /conflict/.test(line)),
      [],
      "the others are done",
    );
    t.same(
      faultsOf(result).filter(({ status }) => !["held", "broken"].includes(status)),
      [],
    );
    t.match(result.stats, { pairs: [{ status: "held" }] });
    const broken = faultsOf(result).filter(({ status }) => status === "broken");
    t.equal(lines.filter((line) => line === "outage").length, broken.length + 1, "one is repeated");
  }
});

t.test("the line of a crash also accepts its exits", async (t) => {
  const accepts = (...baseline: string[]) => {
    const result = exploreWallets(
      system,
      { ...plain, bug: "crashes" },
      { only: ["buy@calls"], baseline },
    );
    return acceptedCrashes([{ ...result, checker: "trials" } as never]);
  };

  t.same(accepts(), []);
  t.same(accepts(`${system.name}, crashed-service, api:db:conflict, api`), ["api"]);
});

t.test("a settled result survives a new boot", async (t) => {
  const fault = "buy@api:db:INSERT feed:1:reset-after";
  const { ops, anomalies } = run("buy@calls", { bug: "crashes", charges: "name" });

  t.equal(ops.filter(({ value }) => Object(value).fault === fault).length, 1);
  t.ok(
    anomalies.some(({ detail }) =>
      Object(detail).pairs.includes("buy@api:db:COMMIT:1:reset-before"),
    ),
    "a trial that has lost its retry is repeated",
  );
});

t.test("an exit that a restart policy covers is undecided", async (t) => {
  t.match(run("buy@calls", { bug: "exits on any reset", hasRestartPolicy: true, feed: "none" }), {
    verdict: "unknown",
    stats: {
      results: [{ name: "restarted-service, api:db:connection", text: /api exited.*6 exits/ }],
    },
  });
});

t.test("damage after a deadlock that may be impossible is undecided", async (t) => {
  const result = run("buy@calls", { bug: "crashes", mayDeadlock: true, feed: "none" });

  t.same(acceptedCrashes([{ ...result, checker: "trials" } as never]), ["api"]);
  t.match(result, {
    verdict: "unknown",
    stats: { results: [{ code: "unconfirmed", advice: "injected that deadlock" }] },
  });
});

t.test("a retry that charges an older object again is a finding", async (t) => {
  const fault = "buy@api:db:COMMIT:1:reset-before";

  t.match(run(fault, { charges: "name", hasDrained: false }), {
    verdict: "invalid",
    stats: { results: [{ code: "repeated-effect", text: "was 2 instead of 1 after a retry" }] },
  });
  t.match(run(fault, { charges: "item" }), {
    verdict: "unknown",
    stats: { results: [{ code: "possible-repeat" }, { code: "stray-effect" }] },
  });
});

t.test("an effect counts although its value shows no trial", async (t) => {
  t.equal(run("buy+buy", { charges: "reference" }).verdict, "valid");
  t.match(run("buy@api:db:COMMIT:1:reset-before", { charges: "reference" }), {
    verdict: "unknown",
    summary: "the change of charge requests carried out by bank",
  });
});

t.test("a request that fits no route of a stand-in prevents a pass", async (t) => {
  const summary = "the stand-in bank may have missed effects, because it does not fit";
  t.equal(run("buy+buy", { charges: "item" }).verdict, "valid");

  const counted = run("buy+buy", { charges: "item", misfit: "counted route" });
  t.match(counted, { verdict: "unknown", summary });
  t.same(Object(counted.stats).ignored.unread, [], "repeats are still counted");
  t.match(run("buy+buy", { charges: "item", misfit: "strict route" }), {
    verdict: "unknown",
    summary,
  });
});

t.test("the history has the scenario and the schedule of each trial", async (t) => {
  const trials = run("buy+buy").ops.flatMap(({ f, value }) => (f === "trial" ? Object(value) : []));

  t.match(
    trials.find(({ schedule }) => schedule.hold),
    {
      scenario: { setup: ["open"], actors: [0, 1].map((at) => ({ f: "buy", argumentsOf: at })) },
      schedule: { order: "01", hold: { caller: "api", callee: "db", call: "COMMIT", blocked: [] } },
    },
  );
});

t.test("the file decides about new values and missing entries", async (t) => {
  t.match(run("buy@calls", { onError: "records it" }, walletStore(t, { accept: [] })), {
    verdict: "unknown",
    stats: { results: [{ name: "gave-up, buy, state=failed" }] },
  });
  const baseline = [`${system.name}, gave-up, buy, state=failed`];
  const unruled = walletStore(t, { accept: [] });
  const shape = { ...plain, onError: "records it" } as const;
  t.equal(exploreWallets(unruled, shape, { only: ["buy@calls"], baseline }).verdict, "valid");
  t.equal(run("buy@calls", {}, walletStore(t, { required: true })).verdict, "invalid");
});

t.test("a spared service and a call that is gone prove nothing", async (t) => {
  const spared = { excluded: ["worker"], unkillable: ["api"] };
  const result = exploreWallets(system, plain, { only: ["buy@calls", "buy@kills"] }, spared);

  t.notMatch(
    faultsOf(result)
      .map(({ name }) => name)
      .join(),
    /worker|kill/,
  );
  t.match(result.summary, "`faults: false` spares worker → db");
  t.match(run("buy@api:db:MERGE:1:reset-after"), {
    verdict: "vacuous",
    summary: /did not make the named call/,
  });
});

t.test("a hold shows how two operations interleave", async (t) => {
  t.match(run("buy+buy", { bug: "no transaction" }).anomalies[0]?.detail, {
    headline: /balance was 90 instead of 80/,
    calls: [
      { who: "buy#2", text: "INSERT orders" },
      { who: "buy#2", text: "UPDATE wallets" },
      { who: "buy#2", text: "INSERT feed" },
      { who: "buy#2", text: "SELECT orders" },
      {
        who: "buy",
        text: "INSERT orders",
        note: "was delayed by Whitewater until buy#2 had finished",
      },
      { who: "buy", text: "UPDATE wallets" },
    ],
  });
  t.equal(run("buy+buy").verdict, "valid");
});

t.test("an interrupted run names the difference that it could not confirm", async (t) => {
  const { ops } = run("buy@calls", { bug: "repeats after a close", hasDrained: false });
  const early = ops.slice(
    0,
    ops.findIndex(({ value }) => Object(value).isSettled),
  );

  t.match(checkers["trials"]?.check(early, {}, undefined as never), {
    verdict: "unknown",
    summary: "--only 'buy@api:db:COMMIT:1:close-after'",
  });
});

t.test("a cache may outlast `drained`", async (t) => {
  t.equal(run("buy@api:db:INSERT feed:1:reset-before", { cacheMs: 2500 }).verdict, "valid");
});

t.test("a race with a difference has not held before its last snapshots", async (t) => {
  const { ops } = run("buy+buy", { bug: "no transaction" });
  const early = ops.slice(
    0,
    ops.findLastIndex(({ value }) => Object(value).isSettled === false) + 1,
  );

  t.match(checkers["trials"]?.check(early, {}, undefined as never).stats, {
    pairs: [{ status: "untested" }],
  });
});

t.test("with a stand-in, each write first races itself, from the end of its journey", async (t) => {
  const { ops } = run("open+open,buy+close,buy+buy,close+close", { charges: "item" });
  const pairs = ops.flatMap(({ f, value }) => (f === "trial" ? Object(value).pair : []));

  t.strictSame([...new Set(pairs)], ["close+close", "buy+buy", "open+open", "buy+close"]);
});
