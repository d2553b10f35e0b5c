import t from "tap";
import { inTurn, type Turn } from "../../testing/in-turn.ts";
import { unlimited } from "../../testing/script.ts";
import { checker } from "./znodes.ts";

const check = (turns: Turn[], options = {}) => checker.check(inTurn(...turns), options, unlimited);
function found(turns: Turn[], options = {}): string {
  const { verdict, anomalies } = check(turns, options);
  return anomalies[0]?.kind ?? verdict;
}

const write = (f: string, zxid: number, told = {}, given = {}): Turn => ({
  f,
  given: { value: `v${zxid}`, ...given },
  value: { session: "writer", zxid, ...told },
});
/** A read of the value written at `mzxid`. */
const read = (f: string, mzxid: number, told = {}): Turn => ({
  f,
  value: { session: "reader", zxid: mzxid, mzxid, value: `v${mzxid}`, ...told },
});
const [create, set] = [write("create", 1), write("set", 2, { version: 1 })];
const event = (type: string) => ({ type, session: "reader", key: "k" });

t.test("a plain read may be stale, but a read after a sync only at a deposed leader", async (t) => {
  t.equal(found([create, set, read("get", 1)]), "valid");
  t.equal(found([create, set, read("get", 1)], { fresh: "all" }), "stale-read");
  t.equal(found([create, set, read("sync-get", 1)]), "stale-read");
  const deposed = [create, write("set", 2 ** 32 + 1), read("sync-get", 1)];
  t.equal(found(deposed), "valid");
  t.equal(found(deposed, { fresh: "after-sync" }), "stale-read");
});

t.test("writes respect real time, their conditions, and ascending sequential names", async (t) => {
  t.equal(
    found([write("create", 2), { ...write("create", 1, { session: "other" }), key: "j" }]),
    "unordered",
  );
  t.equal(found([create, write("set", 2, { version: 1 }, { ifVersion: 5 })]), "duplicate-version");
  const refused = {
    ...write("set", 3, {}, { ifVersion: 0 }),
    type: "fail",
    error: "ErrVersion",
  } as const;
  t.equal(found([create, refused]), "unordered");
  t.equal(found([create, { ...set, type: "info" }, refused]), "valid");
  t.equal(
    found([1, 2].map((zxid) => write("create-sequential", zxid, { number: 7 }))),
    "reused-name",
  );
});

t.test("a write is not visible before its call, or rejected based on an old state", async (t) => {
  t.equal(found([create, read("get", 2), set]), "unordered");
  const refused = write("set", 1, { session: "other" }, { ifVersion: 1 });
  t.equal(found([create, set, { ...refused, type: "fail", error: "ErrVersion" }]), "stale-read");
});

t.test("values are read as ZooKeeper's clients mean them", async (t) => {
  t.equal(found([create, write("set", 2, { version: 1 }, { ifVersion: -1 })]), "valid");
  t.equal(found([{ ...create, given: "v1" }, read("get", 1)]), "valid");
  t.equal(found([{ ...create, given: {} }, read("get", 1, { value: null, version: 0 })]), "valid");
  t.equal(found([create, read("get", 1), read("get", 1, { zxid: -1 })]), "valid");
});

t.test("a session never goes backwards, even with pipelining and across servers", async (t) => {
  const [newer, older] = [
    { ...read("get", 2), node: "n1" },
    { ...read("get", 1), node: "n2" },
  ];
  t.match(check([create, set, newer, older]).anomalies[0], {
    kind: "broken-session",
    reason: /zxid 0x1\) at n2 is older than session reader's get k .*zxid 0x2\) at n1/,
  });
  t.equal(found([create, set, newer, { ...older, node: "n1", overlaps: true }]), "broken-session");
  t.match(check([create, set, newer, { ...older, overlaps: true }]), {
    verdict: /^valid$/,
    summary: /session order not checked/,
  });
});

t.test(
  "a session that saw the ready znode sees all earlier writes, even if reads have only an mzxid",
  async (t) => {
    const ready = [write("create", 3), read("get", 3, { zxid: undefined })].map((turn) => ({
      ...turn,
      key: "ready",
    }));
    t.equal(found([create, set, ...ready, read("get", 2, { zxid: undefined })]), "valid");
    t.equal(found([create, set, ...ready, read("get", 1, { zxid: undefined })]), "broken-session");
  },
);

t.test("a watch event arrives once, and before the new state", async (t) => {
  const after = (...types: string[]) => [
    create,
    read("watch", 1),
    set,
    { ...read("get", 2), events: types.map(event) },
  ];
  t.equal(found(after("changed")), "valid");
  t.equal(found(after("disconnected")), "valid");
  t.equal(found(after()), "broken-watch");
  t.equal(found(after("changed", "changed")), "broken-watch");
  t.match(check(after("changed").toSpliced(1, 1)), {
    verdict: /^valid$/,
    summary: /ignored 1 event whose watch/,
  });
});

t.test("a lock is released when its session ends, and only then", async (t) => {
  const held = write("create-ephemeral", 1, { session: "holder" });
  const elsewhere = (zxid: number, session: string) => ({
    ...write("create", zxid, { session }),
    key: `k${zxid}`,
  });
  t.equal(found([held, write("create-ephemeral", 3)]), "valid");
  t.equal(found([held, write("create-ephemeral", 3), elsewhere(4, "holder")]), "broken-lock");
  const dropped = { f: "drop-session", value: { session: "holder" } };
  const lingers = (zxid: number) => [
    held,
    dropped,
    elsewhere(zxid, "writer"),
    read("get", 1, { zxid, owner: "holder" }),
  ];
  t.equal(found(lingers(2), { expiresWithinMs: 500 }), "wrong-ephemeral");
  t.equal(found(lingers(2), { expiresWithinMs: 1500 }), "valid");
  t.equal(
    found(lingers(2 ** 32 + 1), { expiresWithinMs: 500 }),
    "valid",
    "a new leader counts anew",
  );
});

t.test("a response without a zxid is counted in the summary, but is not a violation", async (t) => {
  const bare = { ...set, value: {} };
  t.match(check([bare]), { verdict: "vacuous", summary: /no write has a zxid/ });
  t.match(check([create, bare, read("get", 2)]), {
    verdict: /^valid$/,
    summary: /ignored 1 response/,
  });
});
