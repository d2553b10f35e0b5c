import t from "tap";
import { deviationOf } from "../testing/judge-fault.ts";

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
function judge(
  outcome: string,
  state: object,
  marks: Record<string, object> = {},
  {
    isAmbiguous = false,
    repeats = {},
    accept = ["state=failed"],
    controls = [before, before, after, after] as object[],
  } = {},
): string {
  const reads = [...controls, state].map((bodies, id) => {
    const more: typeof marks = {
      charges: { isStrict: true, promisedBy: [] },
      ...(id === controls.length && marks),
    };
    return Object.fromEntries(
      Object.entries(bodies).map(([read, body]) => [read, { body, ...more[read] }]),
    );
  });
  const deviation = deviationOf(reads, { outcome, isAmbiguous }, { accept, repeats });
  return deviation ? (deviation.doubt ? "undecided" : "wrong") : "legal";
}

const wallet = (change: object) => ({ wallet: { ...after.wallet, ...change } });

t.test("only an error may leave the state before the operation", async (t) => {
  t.same([judge("error", before), judge("error", after)], ["legal", "legal"]);
  t.same([judge("ok", before), judge("rejected", after)], ["wrong", "wrong"]);
});

t.test("a list may lack its new entry only if the file says so, and nothing else", async (t) => {
  t.equal(judge("ok", { ...after, log: [] }), "undecided");
  t.equal(judge("ok", { ...after, log: [] }, { log: { isRequired: false } }), "legal");
  t.equal(judge("ok", { ...after, log: [] }, {}, { accept: ["log=incomplete"] }), "legal");
  t.equal(judge("ok", { ...after, ...wallet({ tags: [] }) }), "wrong");
  t.equal(judge("ok", { ...after, orders: [order("paid")] }), "wrong");
  t.equal(judge("ok", { ...after, orders: [old] }, { orders: { isRequired: true } }), "wrong");
});

t.test("an entry may be the only one with a value that the operation did not bring", async (t) => {
  t.equal(judge("ok", { ...after, feed: [{ of: "‹pay.item›", by: "‹key›" }] }), "undecided");
  t.equal(judge("ok", { ...after, feed: [] }), "wrong");
});

t.test("a new value is undecided, unless it is the effect twice", async (t) => {
  t.equal(judge("ok", { ...after, log: [...after.log, { event: "pay.retry" }] }), "undecided");
  t.equal(judge("ok", { ...after, orders: [...after.orders, order("paid")] }), "wrong");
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
  t.equal(judge("ok", { ...after, charges: [] }), "undecided");
  t.equal(
    judge("ok", { ...after, charges: [] }, { charges: { isStrict: true, promisedBy: ["pay"] } }),
    "wrong",
  );
  t.equal(judge("error", { ...after, charges: [...after.charges, ...after.charges] }), "wrong");
});

t.test("a log may have an entry for each attempt", async (t) => {
  const twice = { ...after, log: [...after.log, ...after.log] };

  t.equal(judge("ok", twice), "undecided");
  t.equal(judge("ok", twice, {}, { accept: ["log=repeated"] }), "legal");
  t.equal(judge("ok", twice, { log: { isRequired: true } }), "wrong");
});

t.test("an entry that moves between two lists must not vanish unnoticed", async (t) => {
  const [from, to] = [
    { files: [old], archive: [] },
    { files: [], archive: [old] },
  ];
  const [lost, controls] = [{ files: [], archive: [] }, [from, from, to, to]];

  t.equal(judge("error", lost, {}, { controls }), "undecided");
  t.equal(judge("error", lost, { archive: { isRequired: true } }, { controls }), "wrong");
  t.equal(judge("error", lost, {}, { controls, accept: ["archive=incomplete"] }), "legal");
});

t.test("an accepted field excuses unfinished work only if its rule says so", async (t) => {
  const noted = (balance: number, ...accept: string[]) =>
    judge("ok", { ...after, ...wallet({ balance, lastError: "reset" }) }, {}, { accept });

  t.equal(noted(90, "lastError"), "legal");
  t.equal(noted(100, "lastError"), "undecided");
  t.equal(noted(100, "lastError=unfinished"), "legal");
});

t.test(
  "a varying field still refers to the same object, and is no stand-in for nothing",
  async (t) => {
    const file = (id: number, change = {}) => ({
      file: { head: id, ttl: 900 - id, invoice: `INV-${id}`, ...change },
      versions: [{ id, name: "‹pay.item›" }],
    });
    const changes = [{}, { head: 6 }, { ttl: -1 }, { invoice: "INV-0" }];

    t.same(
      changes.map((one) => judge("ok", file(7, one), {}, { controls: [{}, {}, file(3), file(9)] })),
      ["legal", "undecided", "undecided", "undecided"],
    );
  },
);

t.test("a rule or a note excuses nothing next to it", async (t) => {
  const state = (state: string, ttl: number, log: object[] = []) => ({
    order: { state, ttl },
    log: { total: log.length, entries: log },
  });
  const controls = [
    state("new", 9),
    state("new", 8),
    state("paid", 7, [{}]),
    state("paid", 5, [{}]),
  ];
  const trials = [state("new", 6, [{}]), state("paid", -1), state("paid", 6, [{}, {}])];

  t.same(
    trials.map((one) =>
      judge("ok", one, {}, { controls, accept: ["state=unfinished", "log=repeated"] }),
    ),
    ["wrong", "undecided", "legal"],
  );
});

t.test("an ambiguous response may be an error, but excuses no half-done call", async (t) => {
  const states = [after, before, { ...after, ...wallet({ tags: [] }) }];
  t.same(
    states.map((state) => judge("ok", state, {}, { isAmbiguous: true })),
    ["legal", "undecided", "wrong"],
  );
});

t.test("an accepted partial write may only mix the legal states, after an error", async (t) => {
  const half = { ...before, ...wallet({ tags: [] }) };
  const accepting = (outcome: string, state: object) =>
    judge(outcome, state, {}, { accept: ["pay=partial"] });

  t.same([judge("error", half), accepting("error", half)], ["wrong", "legal"]);
  t.same([accepting("ok", half), accepting("rejected", half)], ["wrong", "wrong"]);
  t.equal(accepting("error", { ...half, orders: [] }), "wrong", "older data is lost");
  t.equal(accepting("error", { ...half, ...wallet({ balance: 80 }) }), "wrong", "a double debit");
});

t.test("a rule can accept one number as a status", async (t) => {
  const withStatus = (status: number) => ({ ...after, ...wallet({ status }) });
  const file = { accept: ["status=10"], controls: [1, 1, 2, 2].map(withStatus) };
  t.same(
    [10, 11].map((status) => judge("ok", withStatus(status), {}, file)),
    ["legal", "undecided"],
  );
});

/** Moves three items one by one, to a list that has a total. */
function moved(from: number[], to: number[]) {
  const itemsOf = (some: number[]) => some.map((at) => ({ item: `‹add.item${at}›` }));
  return {
    box: { id: 1, from: itemsOf(from), to: itemsOf(to), total: to.length },
    names: "‹add.item0›",
  };
}

t.test("a partial move is legal exactly if each item is still somewhere", async (t) => {
  const items = [0, 1, 2];
  const subsets = [...Array(8).keys()].map((bits) => items.filter((at) => bits & (1 << at)));
  const [start, end] = [moved(items, []), moved([], items)];
  const file = { accept: ["pay=partial"], controls: [start, start, end, end] };
  const misjudged = subsets.flatMap((from) =>
    subsets.flatMap((to) => {
      // Another read still shows the first item.
      const lost = items.filter((at) => !from.includes(at) && !to.includes(at));
      const due = lost.some(Boolean) ? "wrong" : lost.length > 0 ? "undecided" : "legal";
      return judge("error", moved(from, to), {}, file) === due ? [] : `${from} → ${to}`;
    }),
  );
  t.same(misjudged, []);
});

t.test("a repeated step has the partial rule of its original", async (t) => {
  const half = { ...before, ...wallet({ tags: [] }) };
  t.same(
    [{}, { pay: "buy" }].map((repeats) =>
      judge("error", half, {}, { accept: ["buy=partial"], repeats }),
    ),
    ["wrong", "legal"],
  );
});

function judgeBox(outcome: string, boxes: unknown[], accept: string[], box = {}): string {
  const [start = {}, end = {}, seen = {}] = boxes.map((one) => ({ box: one, names: "‹x›" }));
  return judge(outcome, seen, { box }, { accept, controls: [start, start, end, end] });
}

t.test("an error outside the compared fields is not excused with other differences", async (t) => {
  t.equal(judge("ok", { ...after, log: [] }, { log: { isError: true } }), "undecided");
  const attempts = [0, 1, 2].map((attempts) => ({ attempts }));
  t.equal(judgeBox("ok", attempts, ["attempts"], { isError: true }), "undecided");
  const halves = [
    { a: 0, b: 0 },
    { a: 1, b: 1 },
    { a: 1, b: 0 },
  ];
  t.same(
    [false, true].map((isError) => judgeBox("error", halves, ["pay=partial"], { isError })),
    ["legal", "undecided"],
  );
});

t.test("a failed state does not excuse the loss of a whole list or object", async (t) => {
  for (const data of [["a"], [old], old])
    for (const rest of [{}, { data: null }]) {
      const boxes = [
        { state: "new", data },
        { state: "done", data },
        { state: "failed", ...rest },
      ];
      t.equal(judgeBox("ok", boxes, ["state=failed"]), "wrong");
      const due = JSON.stringify(data).includes(old.item) ? "wrong" : "legal";
      t.equal(judgeBox("ok", boxes, ["state=failed", "data"]), due);
    }
});

t.test("a partial write may also have an accepted value", async (t) => {
  const boxes = [
    [0, 0, 0],
    [1, 1, 1],
    [1, 0, 2],
  ].map(([a, b, attempts]) => ({ a, b, attempts }));
  t.equal(judgeBox("error", boxes, ["pay=partial", "attempts"]), "legal");
});

t.test("only the rows and numbers of a batch may be halfway", async (t) => {
  const isLegal = (...boxes: object[]) =>
    judgeBox(
      "error",
      boxes.map((one) => ({ id: 1, ...one })),
      ["pay=partial"],
    ) === "legal";
  const rows = (text: string) => ({ rows: [...text].map((q) => ({ q: Number(q) })) });
  t.same(
    ["12", "123", "23", "122", "19"].filter((seen) => isLegal(...["1", "1234", seen].map(rows))),
    ["12", "123"],
  );
  t.same(
    ["amount_paid", "level"].map((name) =>
      isLegal(...[10, 50, 30].map((one) => ({ [name]: one }))),
    ),
    [true, true],
  );
  const empty = { from: [], to: [] };
  t.notOk(
    isLegal(
      { ...empty, from: [{ n: "‹x›" }] },
      { ...empty, to: [{ n: "‹x›", by: "‹pay.a›" }] },
      empty,
    ),
  );
});

t.test("a rule for a status does not excuse its old number", async (t) => {
  t.equal(
    judgeBox(
      "ok",
      [1, 2, 1].map((status) => ({ status })),
      ["status=1"],
    ),
    "wrong",
  );
});

t.test("a failed order has not lost what only an older order had", async (t) => {
  const tickets = [{ holder: "‹x›" }];
  const added = [[], [{ ...order("paid"), tickets }], [{ ...order("failed"), tickets: null }]];
  const boxes = added.map((more) => [{ ...old, tickets }, ...more]);
  t.equal(judgeBox("ok", boxes, ["state=failed"]), "legal");
});

t.test("a partial write may start an omitted list, but no object", async (t) => {
  const boxes = [[1, 2], [1]].map((rows) => ({ title: "‹x›", rows }));
  t.equal(judgeBox("error", [{ title: "‹x›" }, ...boxes], ["pay=partial"]), "legal");
  t.equal(judgeBox("error", [{}, ...boxes], ["pay=partial"]), "wrong");
});

t.test("a repeated entry excuses the length of its list, and no other number", async (t) => {
  const judgeFrom = (start: number) =>
    judgeBox(
      "ok",
      [[], [1], [1, 1]].map((log) => ({ n: start + log.length, log })),
      ["log=repeated"],
    );
  t.same([judgeFrom(0), judgeFrom(5)], ["legal", "wrong"]);
});

t.test("an incomplete list must keep its older items", async (t) => {
  const [old, whole, seen] = [["a"], ["a", "b"], ["b"]].map((tags, at) => ({ n: at && 1, tags }));
  const controls = [old, old, whole, whole] as object[];
  t.equal(judge("ok", seen as object, {}, { controls, accept: ["tags=incomplete"] }), "wrong");
});

t.test("the name of a field accepts a number that took its step twice", async (t) => {
  const boxes = [0, 1, 2].map((attemptcount) => ({ attemptcount }));
  t.same([judgeBox("ok", boxes, []), judgeBox("ok", boxes, ["attemptcount"])], ["wrong", "legal"]);
});

t.test("with an accepted partial write, a finding leads with the rest", async (t) => {
  const [start, end, seen] = [
    [null, []],
    ["‹pay.a›", [1]],
    [null, [1, 1]],
  ].map(([title, rows]) => ({ box: { body: { id: 1, title, rows } } }));
  const snapshots = [start, start, end, end, seen] as object[];
  const found = deviationOf(snapshots, { outcome: "error" }, { accept: ["pay=partial"] });
  t.equal(found?.results[0].code, "repeated-data");
});

t.test("requests that differ only in their bodies have their own results", async (t) => {
  const nameIn = (query: string) => {
    const snapshots = [200, 200, 200, 200, 500].map((status) => ({
      [`POST /graphql {"query":"${query}"}`]: { status },
    }));
    return deviationOf(snapshots, { outcome: "ok" }, { accept: [] })?.results[0].name;
  };
  t.match(nameIn("feed"), /^unreadable-data, pay, status in POST \/graphql [\da-f]{4}$/);
  t.not(nameIn("feed"), nameIn("invoice"));
});
