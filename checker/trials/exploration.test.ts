import t from "tap";
import type { Op } from "../history/history.ts";
import { Exploration } from "./exploration.ts";

t.test("an id that equals a constant in one control identifies no item", async (t) => {
  const exploration = new Exploration("settled");
  const push = (f: string, value: object) =>
    exploration.push({ process: "nemesis", f, value } as Op);
  const pairOf = (name: string) => ({ name, kind: "retry", operations: [name, name] }) as const;
  const reads = { avatars: { body: [{ key: "24" }, { key: "48" }] } };
  push("exploration", { pairs: [pairOf("a"), pairOf("b")], ignore: [] });
  for (const id of [24, 25, 47, 48, 49]) {
    const calls = [{ slot: 0, outcome: "ok" }];
    push("trial", {
      id,
      pair: id < 47 ? "a" : "b",
      isControl: id !== 48,
      calls,
      ids: { comment: `${id}` },
    });
    push("snapshot", { trial: id, isSettled: true, reads });
  }

  t.same(
    exploration.compare(pairOf("b")).passed.map(({ id }) => id),
    [48],
  );
});

/** The last body is that of a test, and the others are those of its controls. Each takes ten seconds. */
function compare(...bodies: object[]) {
  const exploration = new Exploration("settled");
  const push = (f: string, value: object) =>
    exploration.push({ process: "nemesis", f, value, time: exploration.trials.size * 1e10 } as Op);
  const pair = { name: "a", kind: "retry", operations: ["a", "a"] } as const;
  const line = {
    pair: "a",
    calls: [{ slot: 0, outcome: "ok" }],
    ids: {},
  };
  push("exploration", {
    pairs: [pair],
    ignore: [],
    accept: ["quantity"],
    atMs: Date.UTC(2027, 0, 1, 9),
  });
  for (const [id, body] of bodies.entries()) {
    push("trial", { ...line, id, isControl: id < bodies.length - 1 });
    push("snapshot", {
      trial: id,
      isSettled: true,
      reads: { "GET /{a}": { body, isOwn: true, isError: "error" in body } },
    });
  }
  return exploration.compare(pair);
}

t.test("an accepted field excuses nothing without a fault", async (t) => {
  const cart = (...all: number[]) => ({
    lines: all.map((quantity, at) => ({ sku: at, quantity })),
  });
  t.match(compare(cart(5, 2), cart(5, 2), cart(2, 5)).deviations[0]?.results, [
    { code: "unclear-state" },
  ]);
});

t.test("a control that has lost its value is no mere variation", async (t) => {
  t.match(compare([], ["‹a.text›"], []).learned.loss, "has ‹a.text› in only some");
});

t.test("neither a time nor a varying field accepts just any value", async (t) => {
  for (const [field, count, ...values] of [
    ["changed", 0, "2027-01-01T09:00:01Z", "2027-01-01T09:00:11Z", "2027-01-01 11:00:29+02"],
    ["changed", 1, "2027-01-01T09:00:01Z", "2027-01-01T09:00:11Z", "2027-01-01T09:02:21Z"],
    ["paidUntil", 0, "2027-01-31T09:00:01Z", "2027-01-31T09:00:11Z", "2027-01-31T09:00:21Z"],
    ["paidUntil", 1, "2027-01-31T09:00:01Z", "2027-01-31T09:00:11Z", "2027-01-31T09:05:21Z"],
    ["ends", 1, "2027-01-31T09:00:00Z", "2027-01-31T09:00:00Z", "2027-01-31T09:00:10Z"],
    ["paidUntil", 1, "2027-01-31", "2027-01-31", "2027-03-02"],
    ["expires", 0, 1_830_000_000, 1_830_000_010, 1_830_000_021],
    ["expires", 1, 1_830_000_000, 1_830_000_000, 1_830_000_001],
    ["usedBytes", 1, 1_830_000_000, 1_830_000_000, 1_830_000_001],
    ["url", 0, "/files/1", "/files/2", "/files/3"],
    ["url", 1, "/files/1", "/files/2", "/files/undefined"],
    ["invoiceId", 1, 7, 8, 0],
    ["slotId", 0, 2, 0, 0],
  ] as const)
    t.equal(
      compare(...values.map((value) => ({ [field]: value }))).deviations.length,
      count,
      `${values}`,
    );
});

t.test("an error in one control is no mere variation", async (t) => {
  const error = { error: "db down" };
  t.match(
    compare({ n: 1 }, error, { n: 0 }).learned.loss,
    "`errorIf` matches GET /{a} in only some",
  );
  t.equal(compare(error, error, error).learned.loss, undefined);
});

t.test("a route that the file asks nothing of may stop giving its effects", async (t) => {
  const lostWith = (route: object) => {
    const exploration = new Exploration("settled");
    const push = (f: string, value: object) =>
      exploration.push({ process: "nemesis", f, value } as Op);
    const pair = { name: "a", kind: "retry", operations: ["a", "a"] } as const;
    push("trial", { id: 1, pair: "a", isControl: true, calls: [], ids: {} });
    for (const mails of [{ body: [], ...route }, { problem: "the value is undefined" }])
      push("snapshot", { trial: 1, isSettled: true, reads: { mails } });
    return exploration.lostRead(pair);
  };

  t.equal(lostWith({ isCounted: true, promisedBy: [] }), undefined);
  t.match(lostWith({ isCounted: true, promisedBy: ["a"] }), "mails worked at first");
});
