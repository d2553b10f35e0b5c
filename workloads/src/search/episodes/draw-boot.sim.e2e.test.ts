import t from "tap";
import {
  runVirtualSystem,
  type VirtualRun,
} from "../../../../cluster/run/testing/virtual-system.ts";
import { hasQuorums } from "../../../../nemesis/verdict/quorums.ts";
import { crashWithLaggingNode } from "./attacks.ts";

const search = { search: true, duration: "60s" };
const claimOf = ({ claims }: VirtualRun) => claims?.find(({ id }) => id === "situation/episodes");
const availabilityOf = ({ evidence }: Pick<VirtualRun, "evidence">) =>
  evidence.checks?.find(({ checker }) => checker === "availability");
/** This seed gives a boot with episodes. */
const seed = 2;
const firstFaults = ({ records }: VirtualRun) =>
  records.filter(({ situation = "", partOf }) => /^\d/.test(situation) && partOf === undefined);

t.test("a boot runs many episodes, each on fresh keys, as one claim", async (t) => {
  const run = runVirtualSystem({ seed, failoverMs: 500 }, {}, search);
  const startsNs = firstFaults(run).map(({ injectedAt }) => Number(injectedAt));
  const keysBetween = (fromNs: number, toNs: number, only = "write") =>
    run.evidence.load.ops.flatMap(({ type, f, time, key }) =>
      type === "invoke" && f === only && fromNs <= time && time < toNs ? [key] : [],
    );

  t.equal(run.verdict, "valid", run.sentence);
  t.ok(startsNs.length >= 6);
  t.match(claimOf(run), { need: "required", status: "held" });
  t.notOk(run.claims?.some(({ id }) => /^situation\/\d/.test(id)));
  t.ok(
    keysBetween(30e9, 40e9, "read").some((key) => keysBetween(0, 20e9).includes(key)),
    "reads return to old keys",
  );
  for (const startNs of startsNs) {
    const before = keysBetween(0, startNs - 2e9);
    t.notOk(keysBetween(startNs, startNs + 5e8).some((key) => before.includes(key)));
  }
});

t.test("no episode starts before a full recovery, and such a boot is no pass", async (t) => {
  const hangs = (_: unknown, nowMs: number) => nowMs > 20_000 && nowMs < 65_000;
  const run = runVirtualSystem({ seed, failoverMs: 500, hangs }, {}, search);

  t.not(run.verdict, "valid");
  t.same(
    firstFaults(run).filter(({ injectedAt }) => Number(injectedAt) > 22e9),
    [],
  );
});

t.test("without `restartAll`, no episode takes more nodes than `needs` allows", async (t) => {
  const groups = [{ name: "all", nodes: ["n1", "n2", "n3", "n4", "n5"], quorum: 4 }];
  const file = { allowsRestartAll: false, topology: () => ({ groups }) };
  const run = runVirtualSystem({ seed, readyAfterMs: 1500 }, file, search);
  const injected = run.records.filter(({ injectedAt }) => injectedAt !== null);

  t.ok(firstFaults(run).length >= 4);
  t.ok(
    injected.some(({ fault }) => /^los/.test(fault)),
    "lost messages take no node away",
  );
  for (const { id, injectedAt } of injected) {
    const active = injected.filter(
      (one) =>
        Number(one.injectedAt) <= Number(injectedAt) &&
        Number(injectedAt) < Number(one.healedAt) + (one.effect.down ? 1.5e9 : 0),
    );
    t.ok(
      hasQuorums(
        { groups },
        active.map(({ effect: { excused: _, lossy: _lossy, ...effect } }) => effect),
      ),
      id,
    );
  }
});

t.test("an episode has its own load, and ends if its log line never comes", async (t) => {
  const aimed = { until: { log: "never printed" }, fault: "kill", nodes: "event-node" };
  const episode = { optional: true, fault: "pause", nodes: "follower", for: "4s" };
  const faults = [
    { ...episode, situation: "1. reads", load: "reads" },
    { ...episode, situation: "2. aimed", script: [aimed] },
  ];
  const run = runVirtualSystem(
    { seed },
    {},
    { nemesis: { sequential: true, episodes: true, faults } },
  );
  const [withReads, usual] = firstFaults(run).map(({ injectedAt, healedAt }) => {
    const calls = run.evidence.load.ops.filter(
      ({ type, time }) => type === "invoke" && Number(injectedAt) < time && time < Number(healedAt),
    );
    return calls.filter(({ f }) => f === "read").length / calls.length;
  });

  t.ok(Number(withReads) > Number(usual) + 0.2, `${withReads} and ${usual}`);
  t.notOk(run.records.some(({ fault }) => fault === "kill"));
  t.match(claimOf(run), { status: "held", evidence: /^1 of 2 fault sequences/ });
});

t.test("a system that is stuck after the last episode is reported as such", async (t) => {
  const faults = [
    { situation: "1. pause", optional: true, fault: "pause", nodes: "follower", for: "31s" },
    { fault: "kill", until: "end", for: "1s", unless: "unavailable" },
  ];
  const nemesis = { sequential: true, episodes: true, faults };
  const { records } = runVirtualSystem({ seed, rejoinMs: 50_000 }, {}, { nemesis });

  t.match(records.at(-1), { fault: "kill", stuck: /^n\d was not ready/ });
});

/** Pauses the leader for 12 s, and then a follower under the usual load. */
function pauseUnder(load: string) {
  const pause = { fault: "pause", nodes: "leader", outage: "allowed" };
  const faults = [
    { ...pause, situation: "1. pause", optional: true, for: "12s", load },
    { fault: "pause", nodes: "follower", for: "20s" },
  ];
  const nemesis = { sequential: true, episodes: true, faults };
  const run = runVirtualSystem({ seed }, {}, { nemesis, patientClients: 0, readers: false });
  const { ops } = run.evidence.load;
  const calls = ops.flatMap((op, at) => {
    if (op.type !== "invoke") return [];
    const end = ops.find((other, later) => later > at && other.process === op.process);
    return { ...op, endNs: Number(end?.time) };
  });
  const [fromNs, toNs] = [Number(run.records[0]?.injectedAt), Number(run.records[0]?.healedAt)];
  return { run, calls, fromNs, toNs };
}

t.test("under a split load, a client either reads or writes until the heal", async (t) => {
  const { run, calls, fromNs, toNs } = pauseUnder("split");
  const mixes = (from: number, to: number) => {
    const own = calls.filter(({ time }) => from < time && time < to);
    const kindsOf = (process: unknown) =>
      new Set(own.flatMap((one) => (one.process === process ? one.f : [])));
    return new Set(own.map(({ process }) => [...kindsOf(process)].sort().join()));
  };

  t.equal(run.verdict, "valid", run.sentence);
  t.same(mixes(fromNs, toNs - 1e9), new Set(["read", "write"]));
  t.same(mixes(toNs, toNs + 10e9), new Set(["read,write"]));
});

t.test("patient writers wait for the whole episode, and no longer", async (t) => {
  const { run, calls, toNs } = pauseUnder("patient");
  const long = calls.filter(({ time, endNs }) => endNs - time > 5e9);

  t.equal(run.verdict, "valid", run.sentence);
  t.ok(long.length > 0 && long.length <= 5, `${long.length} of 10 clients`);
  t.ok(long.every(({ f, endNs }) => f === "write" && endNs > toNs && endNs < toNs + 5e9));
});

t.test("a boot can end with a crash of the peers of a lagging node", async (t) => {
  const faults = [{ fault: "kill", nodes: "leader", for: "31s" }, crashWithLaggingNode];
  for (const behavior of [{}, { isLeaderless: true, reveals: "node" as const }]) {
    const run = runVirtualSystem(behavior, {}, { nemesis: { sequential: true, faults } });
    const [lagging, peers] = run.records.slice(-2);

    t.equal(run.verdict, "valid", run.sentence);
    t.same([lagging?.targets.length, peers?.targets.length], [1, 4]);
    t.ok(Number(lagging?.healBeganAt) > Number(peers?.injectedAt));
  }
});

t.test("no write repairs replicas that start slowly after the last crash", async (t) => {
  const faults = [{ fault: "pause", nodes: "random", for: "31s" }, crashWithLaggingNode];
  const { records, evidence } = runVirtualSystem(
    {
      seed,
      ...{ isLeaderless: true, reveals: "node", lacksReadyProbe: true, readyAfterMs: 8000 },
      serves: ({ f }, ms, home) => ({
        afterMs: 100,
        value: f === "read" && ms > 30_000 ? home : "a",
      }),
    },
    { consistency: "eventual" },
    { rate: "20/s", timeout: "500ms", nemesis: { sequential: true, faults } },
  );
  const later = evidence.load.ops.filter(
    ({ type, time }) => type === "ok" && time > Number(records.at(-1)?.healBeganAt),
  );

  t.same(new Set(later.map(({ f }) => f)), new Set(["read"]));
  t.match(availabilityOf({ evidence }), { verdict: "unknown", summary: /wait for the replicas/ });
});

t.test("the wait for the replicas does not extend the recovery limit", async (t) => {
  const faults = [{ fault: "pause", nodes: "random", for: "31s" }, crashWithLaggingNode];
  const run = (readyAfterMs: number) =>
    runVirtualSystem(
      { seed, isLeaderless: true, reveals: "node", lacksReadyProbe: true, readyAfterMs },
      { consistency: "eventual" },
      { rate: "20/s", timeout: "4s", nemesis: { sequential: true, faults } },
    );

  t.not(run(24_000).verdict, "invalid");
  t.match(availabilityOf(run(38_000)), { verdict: "invalid", summary: /served no reads/ });
});

t.test("a replica that serves no reads does not extend the limit for writes", async (t) => {
  const faults = [{ fault: "pause", nodes: "random", for: "31s" }, crashWithLaggingNode];
  const run = (writableMs: number, timeout = "4s") =>
    runVirtualSystem(
      {
        seed,
        ...{ isLeaderless: true, reveals: "node" },
        hangs: ({ f }, ms, kills, home) =>
          f === "read" ? home === "n5" : kills > 1 && ms < writableMs,
      },
      { consistency: "eventual" },
      { rate: "20/s", timeout, nemesis: { sequential: true, faults } },
    );
  const healedMs = Number(run(0).records.at(-1)?.healedAt) / 1e6;
  const verdictAfter = (ms: number) => availabilityOf(run(healedMs + ms))?.verdict;

  t.same([20_000, 45_000].map(verdictAfter), ["valid", "invalid"]);
  t.not(verdictAfter(31_000), "valid");
  t.equal(availabilityOf(run(0, "10s"))?.verdict, "valid");
});

t.test("no write precedes the return of a replica that served reads before", async (t) => {
  const faults = [{ fault: "pause", nodes: "random", for: "31s" }, crashWithLaggingNode];
  const run = (backMs: number) =>
    runVirtualSystem(
      {
        seed,
        ...{ isLeaderless: true, reveals: "node" },
        hangs: (_, ms, kills, home) => kills > 1 && home === "n5" && ms < backMs,
      },
      { consistency: "eventual" },
      { rate: "20/s", timeout: "4s", nemesis: { sequential: true, faults } },
    );
  const healedNs = Number(run(0).records.at(-1)?.healedAt);
  const { ops } = run(healedNs / 1e6 + 27_000).evidence.load;

  t.ok(Number(ops.find(({ f, time }) => f === "write" && time > healedNs)?.time) > healedNs + 27e9);
  t.equal(availabilityOf(run(Infinity))?.verdict, "unknown", "no time is left for writes");
});
