import t from "tap";
import type { FaultRecord } from "../../../../nemesis/verdict/fault-records.ts";
import { endingOf, type ProcessExit, processExit } from "../../../interfaces/exits.ts";
import { lackedDependency as lacked } from "./lacked-dependency.ts";

const lackedDependency = (...args: Parameters<typeof lacked>) => lacked(...args) !== "no";
const topology = { groups: [], roles: { api: ["api"], db: ["db-1", "db-2"] } };
const stop = {
  effect: { down: ["db-1", "db-2"], excused: ["db-1"] },
  injectedAt: 10e9,
  healBeganAt: 19.9e9,
  healedAt: 20e9,
  healed: true,
};
const isExcused = (
  node: string,
  seconds: number,
  changes = {},
  later: object[] = [],
  shape = {},
  recoveryMs = 5000,
) =>
  lackedDependency({ node, atNs: seconds * 1e9 } as ProcessExit, {
    records: [
      { ...stop, ...changes } as Partial<FaultRecord> as FaultRecord,
      ...(later as FaultRecord[]),
    ],
    starts: (later as FaultRecord[]).flatMap(({ effect: { down = [] }, healBeganAt }) =>
      down.map((one) => ({ node: one, atNs: Number(healBeganAt) })),
    ),
    topology: { ...topology, ...shape },
    recoveryMs,
  });

t.test("an exit is excused while another service is down, and shortly afterwards", async (t) => {
  t.same(
    [9, 11, 29, 31].map((seconds) => isExcused("api", seconds)),
    [false, true, true, false],
  );
  t.ok(isExcused("api", 50, { healed: null }), "the dependency is not ready yet");
  const application = { excluded: [], unkillable: [], dependsOn: { api: ["db"] } };
  t.same(
    [49, 51].map((seconds) => isExcused("api", seconds, {}, [], { application }, 30_000)),
    [true, false],
    "a service without a health check may start for as long as the system may take to recover",
  );
  t.notOk(isExcused("api", 49, {}, [], {}, 30_000), "a node of a cluster was ready at the heal");
});

t.test("a peer that is down, or a fault that allows no outage, excuses nothing", async (t) => {
  t.notOk(isExcused("db-2", 11));
  t.notOk(isExcused("api", 11, { effect: { down: ["db-1", "db-2"] } }));
  t.notOk(isExcused("api", 11, { effect: { down: ["db-1"], excused: [] } }), "the role is up");
  t.notOk(isExcused("api", 21, { healed: false }), "it never came back");
});

t.test("the next fault ends the grace only for an exit that may be a bug", async (t) => {
  const next = { effect: {}, injectedAt: 24e9 };
  const application = { excluded: [], unkillable: [], dependsOn: { api: ["db"] } };
  const run = { records: [stop, next] as never, topology, recoveryMs: 5000 };

  t.ok(isExcused("api", 25, {}, [next]));
  t.notOk(isExcused("api", 25, {}, [next], { application }));
  t.notOk(lackedDependency({ node: "api", atNs: 25e9, isPanic: true } as ProcessExit, run));
});

t.test("an exit is excused while the node's own lookups fail", async (t) => {
  const effect = { impaired: ["api"], excused: ["api"] };
  t.ok(isExcused("api", 11, { fault: "dns", effect }));
  t.notOk(isExcused("db-1", 11, { fault: "dns", effect }));
  t.notOk(isExcused("api", 11, { fault: "cut-api", effect }));
});

t.test("in an application, only a service that uses the missing one is excused", async (t) => {
  const using = (dependsOn: object) =>
    isExcused("api", 11, {}, [], { application: { excluded: [], unkillable: [], dependsOn } });
  t.same([using({ api: ["db"] }), using({ db: ["api"] })], [true, false]);
});

t.test(
  "a node that starts while it is cut off may exit, unlike one that was running",
  async (t) => {
    const cut = {
      effect: { cut: [{ from: "db-1", to: "db-2" }], excused: ["db-1"] },
      situation: "a",
    };
    const restart = {
      effect: { down: ["db-1"] },
      situation: "a",
      injectedAt: 11e9,
      healBeganAt: 12e9,
    };
    const slow = { ...cut, effect: { slow: cut.effect.cut, excused: ["db-1"] } };

    t.ok(isExcused("db-1", 13, cut, [restart]));
    t.notOk(isExcused("db-1", 13, cut));
    t.notOk(isExcused("db-1", 13, slow, [restart]), "slow links still connect it");
    t.notOk(
      isExcused("db-1", 22, cut, [{ ...restart, healBeganAt: 21e9 }]),
      "it started after the heal",
    );
  },
);

t.test("a crash in the recovery from a kill of several nodes is a finding", async (t) => {
  t.notOk(isExcused("db-1", 21, { healBeganAt: 19e9 }));
});

t.test("each node of a rolling upgrade starts at its own time", async (t) => {
  const cut = { ...stop, effect: { cut: [{ from: "db-1", to: "db-2" }], excused: [] } };
  const isExcusedBy = (injectedAt: number, ...seconds: number[]) => {
    const upgrade = { effect: { upgraded: ["db-2", "db-1"] }, injectedAt };
    const records = [cut, upgrade] as Partial<FaultRecord>[] as FaultRecord[];
    const own = seconds.map((at) => ({ node: "db-1", atNs: at * 1e9 }));
    const starts = [{ node: "db-2", atNs: injectedAt }, ...own];
    const exit = { node: "db-1", atNs: 22e9 } as ProcessExit;
    return lackedDependency(exit, { records, starts, topology, recoveryMs: 5000 });
  };

  t.ok(isExcusedBy(0, 11), "its turn came late");
  t.notOk(isExcusedBy(11e9), "its turn had not come");
  t.notOk(isExcusedBy(11e9, 23), "its turn came after the exit");
  t.notOk(isExcusedBy(0, 0), "it had started long before");
  t.notOk(isExcusedBy(11e9, 12, 21), "it was rolled back after the heal");
});

t.test("any fault that overlaps a start excuses an exit, except the node's own kill", async (t) => {
  const restart = { effect: { down: ["db-1"] }, situation: "a", injectedAt: 7e9, healBeganAt: 8e9 };
  const effect = { cut: [{ from: "db-1", to: "db-2" }], excused: [] };

  t.ok(isExcused("db-1", 13, { effect, situation: "a" }, [restart]));
  t.ok(isExcused("db-1", 13, { effect, situation: "b" }, [restart]));
  const peer = { effect: { down: ["db-2"], excused: [] }, healBeganAt: 18e9 };
  t.ok(isExcused("db-1", 21, peer, [{ ...restart, healBeganAt: 19e9 }]), "its peer was not ready");
  t.notOk(isExcused("db-1", 13, {}, [{ ...restart, healBeganAt: 12e9 }]));
});

t.test("a DNS fault excuses no exit that names another error", async (t) => {
  const records = [{ ...stop, fault: "dns", effect: { impaired: ["api"], excused: [] } }] as never;
  const isExcusedWith = (message: string, ...lastLines: string[]) => {
    const exit = { node: "api", atNs: 11e9, message, lastLines } as unknown as ProcessExit;
    return lackedDependency(exit, { records, topology, recoveryMs: 5000 });
  };

  t.ok(isExcusedWith("Error: failed to initialize database"));
  t.ok(isExcusedWith("panic: dial tcp: lookup db: no such host"));
  t.ok(isExcusedWith("TypeError: fetch failed", "  [cause]: Error: getaddrinfo EAI_AGAIN db"));
  t.notOk(isExcusedWith("panic: index out of range", "main.connect()"));
});

t.test("a store's node may refuse to start without its peers, but must not crash", async (t) => {
  const down = (node: string) => ({ ...stop, effect: { down: [node], excused: [node] } });
  const run = {
    records: [down("db-1")] as Partial<FaultRecord>[] as FaultRecord[],
    starts: [{ node: "db-2", atNs: 11e9 }],
    topology,
    recoveryMs: 5000,
  };
  const lacks = (status: number, log: string) =>
    lacked(processExit({ node: "db-2", atNs: 12e9, ending: endingOf(status), log }), run);
  const noise = "ERROR cannot connect to peer db-1\n";

  t.equal(lacks(1, "FATAL no quorum"), "yes");
  t.equal(lacks(2, "panic: cannot connect to db-1"), "yes");
  t.equal(lacks(1, noise), "yes");
  t.equal(lacks(1, `${noise}ERROR the index does not match`), "maybe");
  t.equal(lacks(1, "WARN cannot connect to peer db-1"), "maybe");
  t.equal(lacks(2, "panic: the log has a hole"), "no");
  t.equal(lacks(101, "thread 'a' panicked at src/connection.rs:3:5:\nindex out of bounds"), "no");
  t.equal(lacks(1, 'Exception in thread "main" java.lang.NullPointerException'), "no");
  t.equal(lacks(134, "kv: a.c:1: send: Assertion `isConnected' failed."), "no");
  t.equal(lacks(1, `${noise}FATAL the log has a hole`), "maybe");
  t.equal(lacks(1, "ERROR failed to parse peers.json on this host"), "maybe");
  t.equal(lacks(1, ""), "maybe");

  run.records.push({ ...down("db-2"), healedAt: 11.1e9, healed: true } as unknown as FaultRecord);
  t.equal(lacks(1, `${noise}FATAL the log has a hole`), "no", "it had been ready again");
  t.equal(lacks(1, "FATAL no quorum"), "yes");
});
