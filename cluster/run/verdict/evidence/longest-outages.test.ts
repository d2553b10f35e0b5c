import t from "tap";
import { fiveNodes } from "../../../../nemesis/testing/fake-cluster.ts";
import { describeLateOutage, describeOutage } from "../../../../reports/wording/outage.ts";
import { oneGroup } from "../../../interfaces/topology.ts";
import type { SystemFile } from "../../../systems/system-file.ts";
import { type Behavior, runVirtualSystem } from "../../testing/virtual-system.ts";
import { longestOutages } from "./longest-outages.ts";

/** Seventy seconds with a limit of 10 s. n1 leads, and `timeouts.failover` is 30 s. */
function run(
  behavior: Behavior,
  faults: object[],
  keys: object = {},
  file: Partial<SystemFile> = {},
) {
  const base = { duration: "70s", rate: "10/s", keys: { count: 4 }, after: { settle: "0s" } };
  const check = [{ checker: "recovery", within: "10s" }];
  const nemesis = { overlap: true, faults };
  return runVirtualSystem(behavior, file, { ...base, nemesis, check, ...keys });
}

/** The lanes that are over the limit. */
function late(...given: Parameters<typeof run>): string[] {
  const { outages = [] } = run(...given).exercised ?? {};
  t.ok(outages.length > 0, "there is an outage");
  return outages.flatMap(({ of, shard = "all", overLimit }) => (overLimit ? `${shard} ${of}` : []));
}

/** No write is served during these seconds. */
const unwritable = (...periods: (readonly [number, number])[]): Behavior => ({
  hangs: ({ f }, nowMs) =>
    f === "write" && periods.some(([from, to]) => nowMs > from * 1000 && nowMs < to * 1000),
});
const pause = (nodes: string, seconds: number) => ({
  at: "5s",
  fault: "pause",
  nodes,
  for: `${seconds}s`,
});

t.test("a shard that serves no writes without any fault is over the limit", async (t) => {
  const behavior: Behavior = {
    shards: { a: ["n1", "n2"], b: ["n3", "n4", "n5"] },
    names: ["shards"],
    hangs: ({ f, key = "" }, nowMs) =>
      f === "write" && /^k[13]/.test(key) && nowMs > 15_000 && nowMs < 35_000,
  };
  t.same(late(behavior, []), ["b writes"]);
  t.same(late(behavior, [], { rate: "2/s" }), ["b writes"], "also under a light load");
  const beyond = (faults: object[]) =>
    late(behavior, [], { nemesis: { faultLimits: "beyond", faults } });
  t.same(
    [beyond([]), beyond([pause("n2", 1)])],
    [["b writes"], []],
    "only a fault can exceed the limits",
  );
});

t.test("a longer outage with an excuse hides no shorter one without", async (t) => {
  const { exercised } = run(unwritable([5, 30], [45, 58]), [pause("all", 25)]);
  const writes = exercised?.outages?.filter(({ of }) => of === "writes");

  t.match(writes, [{ overLimit: { limitMs: 10_000 } }]);
  t.same(
    writes?.map(({ fromNs }) => Math.round(fromNs / 5e9) * 5),
    [45],
  );
});

t.test("an outage over the limit says what each node reported meanwhile", async (t) => {
  const { exercised } = run(unwritable([20, 40]), []);
  const outage = exercised?.outages?.find(({ overLimit }) => overLimit);

  t.match(
    outage && describeLateOutage(outage),
    /Meanwhile, n1 reported leader.*, and n2, .* reported follower/,
  );
});

t.test("a stall and a quiet phase do not count", async (t) => {
  const phases = [
    { name: "before", duration: "10s" },
    { name: "reads", duration: "20s", operations: [{ f: "read" }] },
    { name: "after", duration: "20s" },
  ];
  t.same(late({ ...unwritable([5, 15]), stallAtMs: 12_000 }, []), []);
  t.not(late({ ...unwritable([5, 22]), stallAtMs: 15_000 }, []).length, 0, "only its own length");
  t.same(late(unwritable([7, 32]), [], { phases, duration: undefined }), []);
  t.same(late(unwritable([3, 37]), [], { phases, duration: undefined }), ["all writes"]);
});

t.test(
  "a fault on the leader has until the failover is due, and one on a follower has not",
  async (t) => {
    const stuck = { failoverMs: Infinity };

    t.same(late(stuck, [pause("n1", 30)]), []);
    t.same(late(stuck, [pause("n1", 45)]).sort(), ["all reads", "all writes"]);
    t.same(late(unwritable([5, 25]), [pause("n5", 20)]), ["all writes"]);
    t.same(
      late({ ...unwritable([5, 25]), reveals: "nothing" }, [pause("n5", 20)]),
      [],
      "any may lead",
    );
    t.same(
      late(unwritable([5, 40]), [pause("n1", 20)]),
      ["all writes"],
      "the limit runs from the heal",
    );
  },
);

t.test("clients that can reach no working node have not asked the system", async (t) => {
  const [behavior, faults] = [unwritable([5, 25]), [pause("n5", 20)]];
  const pinned = { rate: undefined, groups: [{ name: "far", clients: 3, node: "n5" }] };
  const behindOne = { topology: () => ({ ...oneGroup(fiveNodes), entry: ["n5"] }) };
  const cut = {
    at: "5s",
    fault: "partition",
    groups: [fiveNodes.slice(0, 3), fiveNodes.slice(3)],
    for: "20s",
  };

  t.same(late(behavior, faults, pinned), []);
  t.same(late(behavior, [cut], pinned), []);
  t.same(late(behavior, faults, {}, behindOne), []);
  t.same(late(behavior, faults, { rate: "1/s" }), [], "a few requests may all have gone there");
});

t.test(
  "with `failover: false`, the limit runs from the heal of a fault on the leader",
  async (t) => {
    const resultOf = (node: string, untilSecond: number) => {
      const behavior = { ...unwritable([5, untilSecond]), failoverMs: Infinity };
      const { checks, exercised } = run(behavior, [pause(node, 45)], {}, { hasFailover: false });
      return [checks[0]?.verdict, exercised?.outages?.some(({ overLimit }) => overLimit)];
    };

    t.same(resultOf("n1", 55), ["valid", false]);
    t.same(resultOf("n1", 65), ["invalid", true]);
    t.same(resultOf("n5", 50), ["valid", true], "a follower is no excuse");
  },
);

t.test("an outage that the liveness check caused is not said to lack a fault", async (t) => {
  const write = (type: string, second: number) => ({
    process: 0,
    f: "write",
    type,
    time: second * 1e9,
  });
  const outageWith = (others: string | null) => {
    const value = {
      core: ["n1"],
      others,
      writtenMs: 2000,
      caughtUpMs: 2000,
      tookMs: 2100,
      missing: null,
      deposed: null,
    };
    const ops = [
      ...[write("invoke", 1), write("ok", 1.01), write("invoke", 1.02), write("fail", 2)],
      ...[write("invoke", 2.01), write("ok", 3)],
      { process: "nemesis", type: "info", f: "liveness", time: 3.1e9, value },
    ].map((op, index) => ({ ...op, index }));
    const run = { workload: { check: [] }, load: { ops, records: [] } };
    return longestOutages(run as never)
      .map(describeOutage)
      .join();
  };

  t.match(outageWith("n2 was down"), "while the liveness check kept some nodes out");
  t.match(outageWith(null), "while no fault was active");
});
