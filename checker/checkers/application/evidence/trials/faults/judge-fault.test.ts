import t from "tap";
import type { Op } from "../../../../../history/history.ts";
import { Exploration } from "../exploration.ts";

const pair = { name: "pay@calls", kind: "sweep", operations: ["pay", "pay"] } as const;
const order = (state: string) => ({ item: "‹pay.item›", state });
const old = { item: "‹add.item›", state: "paid" };
const before = {
  wallet: { id: 1, balance: 100, tags: [] },
  orders: [old],
  log: [],
  charges: [],
  feed: [{ by: "‹key›" }],
};
const after = {
  wallet: { id: 1, balance: 90, tags: [2] },
  orders: [old, order("paid")],
  log: [{ event: "pay", amount: -10 }],
  charges: ["‹pay.item›"],
  feed: [
    { of: "‹pay.item›", by: "‹key›" },
    { of: "‹pay.item›", by: "‹user›" },
  ],
};

/** `marks` has further fields for the observations of the trial. */
function judge(outcome: string, state: object, marks: Record<string, object> = {}): string {
  const exploration = new Exploration("settled");
  const push = (f: string, value: object) =>
    exploration.push({ process: "nemesis", f, value } as Op);
  push("exploration", { pairs: [pair], ignore: [], accept: ["state=failed"] });
  for (const [id, bodies] of [before, before, after, after, state].entries()) {
    const isControl = id < 4;
    const calls = id < 2 ? [] : [{ slot: 0, outcome: isControl ? "ok" : outcome }];
    const more: typeof marks = {
      charges: { isStrict: true, promisedBy: [] },
      ...(!isControl && marks),
    };
    const reads = Object.entries(bodies).map(([read, body]) => [read, { body, ...more[read] }]);
    push("trial", {
      id,
      pair: pair.name,
      isControl,
      calls,
      ids: {},
      ...(!isControl && { fault: "x" }),
    });
    push("snapshot", { trial: id, isSettled: true, reads: Object.fromEntries(reads) });
  }
  const [deviation] = exploration.compare(pair).deviations;
  return deviation ? (deviation.doubt ? "undecided" : "wrong") : "legal";
}

const wallet = (change: object) => ({ wallet: { ...after.wallet, ...change } });

t.test("only an error may leave the state before the operation", async (t) => {
  t.same([judge("error", before), judge("error", after)], ["legal", "legal"]);
  t.same([judge("ok", before), judge("rejected", after)], ["wrong", "wrong"]);
});

t.test("a secondary list may lack its new entry, and nothing else", async (t) => {
  t.equal(judge("ok", { ...after, log: [] }), "legal");
  t.equal(judge("ok", { ...after, ...wallet({ tags: [] }) }), "wrong");
  t.equal(judge("ok", { ...after, orders: [order("paid")] }), "wrong");
  t.equal(judge("ok", { ...after, orders: [old] }, { orders: { isRequired: true } }), "wrong");
});

t.test("an entry may be the only one with a value that the operation did not bring", async (t) => {
  t.equal(judge("ok", { ...after, feed: [{ of: "‹pay.item›", by: "‹key›" }] }), "legal");
  t.equal(judge("ok", { ...after, feed: [] }), "wrong");
});

t.test("a new value is undecided, unless it is the effect twice", async (t) => {
  t.equal(judge("ok", { ...after, log: [...after.log, { event: "pay.retry" }] }), "undecided");
  t.equal(judge("ok", { ...after, log: [...after.log, ...after.log] }), "wrong");
  t.equal(judge("ok", { ...after, ...wallet({ balance: 89 }) }), "undecided");
  t.equal(judge("ok", { ...after, ...wallet({ balance: 80 }) }), "wrong");
});

t.test("a fallback or a refund may be intended", async (t) => {
  t.equal(judge("ok", { ...after, log: [{ event: null, amount: -10 }] }), "undecided");
  t.equal(
    judge("error", { ...before, log: [...after.log, { event: "pay", amount: 10 }] }),
    "undecided",
  );
});

t.test("`accept` and `absent` excuse no other damage", async (t) => {
  const failed = { ...before, orders: [old, order("failed")] };

  t.equal(judge("error", failed), "legal");
  t.equal(judge("error", { ...failed, orders: [order("failed")] }), "wrong");
  t.equal(
    judge("error", { ...after, orders: [...failed.orders, order("paid"), order("paid")] }),
    "wrong",
  );
  t.equal(judge("error", { ...failed, ...wallet({ balance: -7 }) }), "undecided");
  t.equal(judge("error", { ...before, ...wallet({}) }, { orders: { isAbsent: true } }), "wrong");
});

t.test("a stand-in's effect is due only if it is promised, and never twice", async (t) => {
  t.equal(judge("ok", { ...after, charges: [] }), "legal");
  t.equal(
    judge("ok", { ...after, charges: [] }, { charges: { isStrict: true, promisedBy: ["pay"] } }),
    "wrong",
  );
  t.equal(judge("error", { ...after, charges: [...after.charges, ...after.charges] }), "wrong");
});
