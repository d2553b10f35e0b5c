import t from "tap";
import { fiveNodes } from "../../../../nemesis/testing/fake-cluster.ts";
import type { RunResult } from "../../../../reports/result.ts";
import { exercisedLines } from "../../../../reports/wording/exercised.ts";
import type { SystemFile } from "../../../systems/system-file.ts";
import { type Behavior, runVirtualSystem } from "../../testing/virtual-system.ts";

/** Twenty seconds without faults; the final reads start at 25 s. */
function run(behavior: Behavior, keys: object = {}, file: Partial<SystemFile> = {}) {
  const check = [{ checker: "stats" }];
  const base = { duration: "20s", keys: { count: 4 }, nemesis: { faults: [] }, check, after: {} };
  const result = runVirtualSystem(behavior, file, { ...base, ...keys });
  return { ...result, check: result.checks.find(({ checker }) => checker === "availability") };
}

t.test("a system that stops responding is unavailable, also without faults", async (t) => {
  const { verdict, sentence } = run({ hangs: (_, nowMs) => nowMs > 10_000 });

  t.equal(verdict, "invalid");
  t.match(sentence, /the system served no requests for 10s.*0 of 4 final reads succeeded/);
});

t.test(
  "a system is also unavailable if it serves only reads, or the workload has no final reads",
  async (t) => {
    const readOnly = run({ hangs: ({ f }, nowMs) => f === "write" && nowMs > 10_000 });
    const unread = run({ hangs: (_, nowMs) => nowMs > 10_000 }, { after: { readEveryKey: false } });

    t.match(readOnly, { verdict: "invalid", sentence: /served no writes for 10s/ });
    t.match(unread, { verdict: "invalid", sentence: /served no requests for 10s/ });
  },
);

t.test("a system that stops after the load has not shown its data", async (t) => {
  const allKeys = run({ hangs: (_, nowMs) => nowMs > 22_000 });
  const oneKey = run({ hangs: ({ key }, nowMs) => key === "k1" && nowMs > 22_000 });

  t.match(allKeys, { verdict: "invalid", sentence: /0 of 4 final reads succeeded within 10s/ });
  t.match(oneKey, { verdict: "invalid", sentence: /3 of 4 final reads succeeded within 10s/ });
});

t.test("service that returns within the limit is enough", async (t) => {
  for (const [fromMs, untilMs] of [
    [15_000, 28_000],
    [24_000, 32_000],
  ] as const) {
    const { verdict, check } = run({ hangs: (_, nowMs) => nowMs > fromMs && nowMs < untilMs });

    t.equal(verdict, "valid");
    t.match(check, { checker: "availability", stats: { finalReads: { total: 4, failed: 0 } } });
  }
});

t.test("the limit is that of the recovery check", async (t) => {
  const hangs = (_: unknown, nowMs: number): boolean => nowMs > 15_000 && nowMs < 40_000;

  t.equal(run({ hangs }).verdict, "invalid");
  t.equal(run({ hangs }, { check: [{ checker: "recovery", within: "30s" }] }).verdict, "valid");
});

t.test("the system is not blamed for a machine that stalled", async (t) => {
  const hangs = (_: unknown, nowMs: number): boolean => nowMs > 10_000;

  const always = Array.from({ length: 100 }, (_, at) => at * 2500);
  t.equal(run({ hangs, stallAtMs: always }).verdict, "unknown");
  t.equal(run({ hangs, stallAtMs: 25_000 }).verdict, "invalid", "the wait outlasts a short stall");
  t.equal(run({ hangs, stallAtMs: 5000 }).verdict, "invalid", "an earlier stall is no excuse");
});

t.test("the system is not blamed for a client that never got a response", async (t) => {
  const check = [{ checker: "stats", okAtLeast: 0 }];

  t.equal(run({ hangs: () => true }, { check }).verdict, "vacuous");
});

t.test("a schedule that owes no liveness is exempt", async (t) => {
  const nemesis = { atlas: "beyond", faults: [] };

  const { checks } = run({ hangs: (_, nowMs) => nowMs > 15_000 }, { nemesis });
  t.notOk(checks.some(({ checker }) => checker === "availability"));
});

/** Shard `b` has the keys k1 and k3. */
const sharded: Behavior = { shards: { a: ["n1", "n2"], b: ["n3", "n4", "n5"] }, names: ["shards"] };
const unwritable = (untilMs: number): Behavior => ({
  ...sharded,
  hangs: ({ f, key }, nowMs) =>
    f === "write" && /^k[13]/.test(key ?? "") && nowMs > 15_000 && nowMs < untilMs,
});

t.test("other shards do not make up for one that serves no writes at the end", async (t) => {
  t.match(run(unwritable(Infinity)), {
    verdict: "invalid",
    sentence: /shard b served no writes for 10s/,
  });
  t.equal(run(unwritable(27_000)).verdict, "valid");
  t.equal(run({ ...sharded, busy: ["a"] }).verdict, "valid", "an idle shard");
});

const linesOf = (result: object) =>
  Object.fromEntries(
    exercisedLines({ ...result, nodes: fiveNodes } as Partial<RunResult> as RunResult),
  );

t.test("a shard that serves no writes for longer than the limit does not pass", async (t) => {
  const result = run(unwritable(35_000), { duration: "45s", check: [{ checker: "recovery" }] });

  t.match(result, {
    verdict: "vacuous",
    vacuous: [/no writes in shard b .* had to be available for 2\d\.\d s/],
  });
  t.match(linesOf(result), {
    Outage: /^no writes in shard b for 2\d\.\d s \(from 15\.\d s, while no fault was active\)/,
  });
});

t.test("killing the only gateway is an outage that raises no alarm", async (t) => {
  const groups = [
    { name: "gateway", nodes: ["n1"], quorum: 1 },
    { name: "storage", nodes: fiveNodes.slice(1), quorum: 2 },
  ];
  const nemesis = {
    script: [
      { after: "5s", fault: "kill", nodes: "n1" },
      { after: "15s", heal: "kill" },
    ],
  };
  const keys = { duration: "30s", nemesis, check: [{ checker: "recovery" }] };
  const result = run({ failoverMs: Infinity }, keys, { topology: () => ({ groups }) });

  t.equal(result.verdict, "valid", result.sentence);
  t.match(linesOf(result), {
    Outage: /^no writes for 1[56]\.\d s \(.*kill-1\)/,
  });
  t.equal(run({ failoverMs: Infinity }, keys).verdict, "vacuous", "the default majority was up");
});

t.test("keys that cannot be read are named, or the summary says that nobody checked", async (t) => {
  const hangs = ({ f, key }: { f: string; key?: string }, nowMs: number) =>
    nowMs > 5000 && f === "read" && key === "k1";
  const nemesis = { faults: [{ fault: "pause", nodes: "n5", for: "1s" }] };
  const keys = { duration: "10s", keys: { count: 3 }, nemesis };
  t.match(
    runVirtualSystem({ hangs }, {}, keys).checks.find(({ checker }) => checker === "availability")
      ?.summary,
    /unreadable: k1 \(timeout\)/,
  );
  const beyond = runVirtualSystem(
    { hangs },
    {},
    { ...keys, nemesis: { ...nemesis, faultLimits: "beyond" } },
  );
  t.match(beyond, {
    verdict: /^valid$/,
    sentence: /whether the system served requests at the end.*final reads/,
  });
});

t.test("no recovery is due over links that are slower than the clients' timeout", async (t) => {
  const recovery = (latency: string) => {
    const faults = [
      { at: "2s", fault: "slow-links", nodes: "all", latency, for: "20s" },
      { at: "4s", fault: "pause", nodes: "all", for: "2s" },
    ];
    const keys = {
      duration: "30s",
      nemesis: { overlap: true, faults },
      check: [{ checker: "recovery" }],
    };
    return run({ hangs: (_, nowMs) => nowMs > 4000 && nowMs < 22_000 }, keys).checks[0]?.verdict;
  };
  t.same([recovery("1500ms"), recovery("50ms")], ["valid", "invalid"]);
});

t.test("restarted nodes may respond as slowly as the clients' timeout allows", async (t) => {
  const faults = [{ at: "1s", fault: "kill", nodes: "all", for: "1s" }];
  const keys = { duration: "10s", timeout: "4s", nemesis: { faults } };
  const run = (coldStatusMs: number) => runVirtualSystem({ coldStatusMs }, {}, keys);

  t.match(run(3000).records, [{ healed: true }]);
  t.match(run(5000), { verdict: "invalid", sentence: /did not come back/ });
});

t.test("a restart gets as much more time as a stall excuses", async (t) => {
  const nemesis = { faults: [{ fault: "kill", nodes: ["n2"], at: "2s", for: "1s" }] };
  const verdictOf = (readyAfterMs: number, stallAtMs: number[]) =>
    run({ readyAfterMs, stallAtMs }, { nemesis }).checks.find(
      ({ checker }) => checker === "restarts",
    )?.verdict;
  const always = Array.from({ length: 100 }, (_, at) => at * 2500);

  t.equal(verdictOf(62_000, []), "invalid");
  t.equal(verdictOf(62_000, [30_000]), undefined);
  t.equal(verdictOf(65_000, [30_000]), "invalid");
  t.equal(verdictOf(500_000, always), "unknown");
});

t.test("a member that no longer serves reads is a finding, although the others do", async (t) => {
  const hangs: Behavior["hangs"] = (_, nowMs, _kills, home) => home === "n3" && nowMs > 10_000;
  const stalls = Array.from({ length: 14 }, (_, at) => 22_000 + 2000 * at);

  t.match(run({ hangs }), { verdict: "invalid", sentence: /did not serve read at n3 within/ });
  t.equal(run({ hangs, isGone: (node) => node === "n3" }).verdict, "valid", "it has crashed");
  t.equal(run({ hangs, stallAtMs: stalls }).verdict, "unknown", "the machine stalled");
});
