import type { ExplorationStats } from "porcupine-ts/internal";
import t from "tap";
import { Interpreter } from "../../../nemesis/actor/interpreter.ts";
import { createVirtualClock } from "../../../nemesis/testing/virtual-clock.ts";
import { testedShare } from "../../../reports/explanation/by-checker/trial-view.ts";
import type { CheckerResult } from "../../../reports/result.ts";
import type { CallLog } from "../../interfaces/named-calls.ts";
import { callAccess } from "./stage/call-access.ts";
import type { ExploreOptions } from "./stage/explore.ts";
import { exploreWallets, walletStore } from "./testing/explore-wallets.ts";
import { documentStore, exploreGenerated } from "./testing/survey.ts";

const system = documentStore(t);
const plain = {
  onConflict: "waits",
  bug: "",
  list: "paged",
  payments: "count",
  work: "at once",
  hasCache: false,
  index: "",
} as const;

function explored(only: string, workload: ExploreOptions["workload"]) {
  const lines: string[] = [];
  const { ops, result } = exploreGenerated(system, 1, plain, () => ({
    workload: { ...workload, trials: { only: [only], ...workload.trials } },
    onProgress: (line: string) => lines.push(line),
  }));
  const share = testedShare([{ ...result, checker: "trials" } as CheckerResult]);
  return { ...result, share, progress: lines.join("\n"), seconds: Number(ops.at(-1)?.time) / 1e9 };
}

t.test("a budget that ends before the first tier leaves the run vacuous", async (t) => {
  const result = explored("edit", { durationMs: 10_000 });

  t.ok(result.seconds < 15);
  t.match(result, {
    verdict: "vacuous",
    summary: /before the first round for \d+ pairs.*--sample/,
  });
});

t.test("no race starts after the budget", async (t) => {
  t.match(explored("edit+edit", { durationMs: 1 }), { verdict: "vacuous", stats: { trials: 0 } });
});

t.test("a sample passes, and says that it is one", async (t) => {
  t.match(explored("edit", { durationMs: 10_000, trials: { sample: true } }), {
    verdict: /^valid$/,
    summary: /^in a sample, .*pairs not tested, .* the budget ended first/,
    share: /^only a sample/,
    stats: { isShortened: true },
  });
});

t.test("without a budget, the first tier goes on, and the later ones do not", async (t) => {
  const result = explored("edit", { durationMs: 1, endsWithSchedule: true });

  t.match(result, { verdict: /^valid$/, summary: /cut short the races/ });
  t.notMatch(result.summary, /budget ended first/);
  t.match(result.progress, /the first round for \d+ more pairs of requests will take about/);
  t.notMatch(explored("edit+edit", { durationMs: 600_000 }).summary, "cut short");
});

t.test("a write that never works is no pass, whatever the other pairs show", async (t) => {
  const only = ["edit+edit", "star+star"];
  const { result } = exploreGenerated(system, 1, { ...plain, only }, ({ openClient }) => ({
    openClient(...given) {
      const client = openClient(...given);
      const invoke: typeof client.invoke = (invocation, done) =>
        invocation.f === "star"
          ? done({ type: "fail", error: "status 404" } as never)
          : client.invoke(invocation, done);
      return { ...client, invoke };
    },
  }));

  t.match(result, { verdict: "vacuous", summary: /no pair or fault of star was tested/ });
});

const wallets = {
  bug: "",
  onError: "gives up",
  feed: "none",
  hasDrained: true,
  cacheMs: 0,
} as const;

t.test("the first tier fails each call from the first write on, and each operation", async (t) => {
  const only = ["buy@calls", "close@kills"];
  const budget = { durationMs: 1, endsWithSchedule: true } as const;
  const { verdict, stats } = exploreWallets(walletStore(t), wallets, { only }, {}, budget);
  const { faults = [] } = stats as ExplorationStats;
  const untried = faults.flatMap(({ name, hasFired }) => (hasFired ? [] : name));

  t.equal(verdict, "valid");
  t.ok(untried.includes("buy@api:db:SELECT orders:1:reset-before"));
  t.notOk(untried.includes("buy@api:db:SELECT orders:1:reset-after"));
  t.match(
    faults.filter(({ operation }) => operation === "close"),
    [{ status: "held" }],
  );
});

t.test("the faults of a write that never works are no pass either", async (t) => {
  const only = ["open@calls", "buy@calls"];

  t.match(exploreWallets(walletStore(t), { ...wallets, isSoldOut: true }, { only }), {
    verdict: "vacuous",
    summary: /no pair or fault of buy was tested/,
  });
});

const local = (store: string) =>
  ({ kind: "local", callees: [store, "api"], processes: { api: {} }, standIns: {} }) as never;

t.test("an application that calls none of its stores is vacuous", async (t) => {
  const resultWith = (store: string) =>
    exploreWallets({ ...walletStore(t), deployment: local(store) }, wallets, {
      only: ["open@calls"],
      sample: true,
    });

  t.match(resultWith("db"), { verdict: /^valid$/ });
  t.match(resultWith("other"), { verdict: "vacuous", summary: /no store \(other\) got a call/ });
});

t.test("the calls of the boot and handshakes do not use a store", async (t) => {
  const unusedAfter = (...kinds: string[]) => {
    const takeLog = (done: (error: null, log: CallLog) => void) =>
      done(null, { calls: [{ callee: "db", kind: kinds.shift() }], opaque: [] } as never);
    const access = callAccess(
      {
        system: { deployment: local("db") },
        terms: { topology: {} },
        control: () => ({ calls: { proxy: { takeLog } } }),
      } as never,
      0,
    );
    while (kinds[0]) new Interpreter(createVirtualClock()).spawn(access?.takeLog() as never);
    return access?.unusedStores();
  };

  t.same(unusedAfter("write", "upkeep"), ["db"]);
  t.same(unusedAfter("upkeep", "read"), []);
});
