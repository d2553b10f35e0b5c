// Enumerates what a failed job or batch may leave, and compares each verdict with the rules of the manual.
import t from "tap";
import { judgeFault } from "../testing/judge-fault.ts";

const [failedJob, batch] = [["state=failed"], ["pay=partial"]];

function judge(accept: string[], ...states: object[]) {
  const [before = {}, after = {}, seen = {}] = states;
  const verdict = judgeFault([before], [after], [seen], accept);
  return ["legal", "wrong"].includes(verdict) ? verdict : "undecided";
}

function judgeJob(before: object, after: object, seen: object, accept = failedJob) {
  const states = Object.entries({ new: before, done: after, failed: seen });
  return judge(accept, ...states.map(([state, rest]) => ({ id: 1, state, ...rest })));
}

t.test("a failed job may leave an old value or the new one, and nothing else", async (t) => {
  const values = ["gold", "Two words, or more", "‹x›", true, 7, { a: 1 }, ["a"], ["‹y›"], ["b"]];
  const cases = values.flatMap((old) =>
    values.flatMap((due) =>
      [old, due, null, undefined, "", [], false].map((seen) => [old, due, seen]),
    ),
  );
  const sameType = (a: unknown, b: unknown) => a?.constructor === b?.constructor;
  t.same(
    cases.filter(([old, due, seen]) => {
      const isLegal = judgeJob({ v: old }, { v: due }, { v: seen }) === "legal";
      return sameType(old, due) && isLegal !== (seen === old || seen === due);
    }),
    [],
  );
  t.equal(judgeJob({ v: null }, { v: "gold" }, {}), "legal", "there was no old value");
  t.equal(judgeJob({ v: "a" }, { v: "b" }, { v: null }, [...failedJob, "v"]), "legal");
});

t.test("a failed move is legal exactly if each item is still somewhere", async (t) => {
  const items = ["‹a›", "‹b›"];
  const subsets = [[], ["‹a›"], ["‹b›"], items];
  for (const from of subsets)
    for (const to of subsets)
      t.equal(
        judgeJob({ from: items, to: [] }, { from: [], to: items }, { from, to }),
        new Set([...from, ...to]).size === 2 ? "legal" : "wrong",
        `${from} → ${to}`,
      );
});

t.test("a debit has at most one refund", async (t) => {
  const [debit, refund] = [-10, 10].map((amount) => ({
    of: "‹pay.a›",
    amount,
    kind: `k${amount}`,
  }));
  const accept = ["amount=reversed", "kind=k10"];
  const ledgers = [
    [debit, refund],
    [debit, refund, refund],
  ];
  t.same(
    ledgers.map((rows) =>
      judge(accept, { id: 1, rows: [] }, { id: 1, rows: [debit] }, { id: 1, rows }),
    ),
    ["legal", "wrong"],
  );
});

t.test("a rename may not lose its object, even if that has no unique value", async (t) => {
  const [here, gone] = [{ credits: 100 }, { error: "not found" }];
  const left = (...seen: object[]) =>
    judgeFault([here, gone, here], [gone, here, here], [...seen, here], batch);
  t.equal(left(here, here), "legal");
  t.match(left(gone, gone), "unclear-state");
});

t.test("a move is undecided exactly if neither place has the object", async (t) => {
  const [here, gone] = [{ credits: 100 }, { error: "not found" }];
  const sources = [
    [here, gone],
    [{ user: here }, { user: null }],
    [
      { ok: true, user: here },
      { ok: true, user: null },
    ],
  ];
  const targets = [
    [gone, here],
    [{ credits: 5 }, here],
    [{}, here],
    [{ user: null }, { user: here }],
    [{ rows: [] }, { rows: [here] }],
  ];
  for (const [full = {}, left = {}] of sources)
    for (const [old = {}, filled = {}] of targets)
      for (const accept of [batch, failedJob]) {
        const job = (state: string) => ({ state: accept === batch ? "none" : state });
        const after = (...seen: object[]) =>
          judgeFault(
            [full, old, job("new")],
            [left, filled, job("done")],
            [...seen, job("failed")],
            accept,
          );
        const title = JSON.stringify([full, old, accept]);
        t.not(after(left, old), "legal", title);
        t.same([after(full, old), after(left, filled)], ["legal", "legal"], title);
      }
});

t.test("a moved object may have an accepted value", async (t) => {
  const job = { kind: "mail", attempts: 0, state: "open", preview: "a" };
  for (const [rule, change] of Object.entries({
    attempts: { attempts: 1 },
    "state=failed": { state: "failed" },
    preview: { preview: null },
  })) {
    const moved = (one: object) => [{ rows: [] }, { rows: [one] }];
    const [before, after] = [moved(job).toReversed(), moved(job)];
    t.equal(judgeFault(before, after, moved({ ...job, ...change }), [rule]), "legal", rule);
  }
});

t.test("a batch may update some of the rows that look alike", async (t) => {
  const rows = (text: string) => ({ id: 1, rows: [...text].map((q) => (q === "-" ? {} : { q })) });
  t.same(
    ["aab", "abb", "ab", "ab-", "abc", "aabb"].filter(
      (seen) => judge(batch, ...["aaa", "bbb", seen].map(rows)) === "legal",
    ),
    ["aab", "abb"],
  );
});

t.test("a number between its two values may count the progress of a batch", async (t) => {
  const left = (name: string, numbers: unknown[], accept = batch) =>
    judge(accept, ...[[], [1, 2], [1]].map((rows, at) => ({ id: 1, rows, [name]: numbers[at] })));

  t.equal(left("total", [null, 10, 5]), "legal");
  t.equal(left("bytes", [0, 10, 5]), "legal");
  t.equal(left("bytes", [0, 10, 15]), "wrong");
  t.equal(left("bytes", [0, 10, 5], []), "wrong");
});

t.test("a job may record its failure in any form", async (t) => {
  for (const error of [14, true, "gave up", { code: 14 }]) {
    const job = (more: object) => [{ id: 1, title: "‹x›", done: true, error: 0, ...more }];
    const states = [job({ done: false }), job({ file: { name: "‹x›" } }), job({ error })] as const;
    t.match(judgeFault(...states, []), "unclear-state");
    t.equal(
      judgeFault(...states, ["error=unfinished", "code=unfinished"], () => false),
      "legal",
    );
  }
});

t.test("an error in a header must be that of a control", async (t) => {
  const failing = (text: string) => [{ error: true, errorHeaders: { "x-error": text } }];
  for (const [known, other] of [
    ["404", "500"],
    ["404 (request ID)", "500 (request ID)"],
    ["No note ID", "No blob of note ID"],
  ] as const) {
    const left = (text: string) => judgeFault([{ a: 1 }], failing(known), failing(text), []);
    t.equal(left(known), "legal");
    t.match(left(other), "unclear-state");
  }
});

t.test("a failed job keeps each item that its list has before and after it", async (t) => {
  for (const itemOf of [(name: string) => name, (name: string) => ({ name })]) {
    const list = (text: string) => ({ v: [...text].map((name) => itemOf(name)) });
    t.same(
      ["ab", "abc", "ac", "bc", "a"].filter(
        (seen) => judgeJob(list("ab"), list("abc"), list(seen)) === "legal",
      ),
      ["ab", "abc"],
    );
  }
});

t.test("an item that is in neither list, but still has a record, needs a rule", async (t) => {
  for (const old of [{ title: "‹a›" }, {}]) {
    const states = [
      { ...old, open: ["‹a›"], paid: [] },
      { title: "‹a›", open: [], paid: ["‹a›"] },
      { title: "‹a›", open: [], paid: [] },
    ] as const;
    t.equal(judgeJob(...states), "undecided");
    t.equal(judgeJob(...states, [...failedJob, "paid=incomplete"]), "legal");
  }
});

t.test("a failed job may have lost the object that it renames", async (t) => {
  const [here, gone] = [{ plan: "gold" }, { error: "not found" }];
  const states = [
    [{ state: "new" }, here, gone],
    [{ state: "done" }, gone, here],
    [{ state: "failed" }, gone, gone],
  ] as const;
  t.match(judgeFault(...states, failedJob), "unclear-state");
});

t.test("a refund counts against the operation's own debits", async (t) => {
  const ledger = (...amounts: number[]) => ({
    id: 1,
    ...(amounts[0] && { rows: amounts.map((amount) => ({ amount })) }),
  });
  for (const old of [[], [-10]])
    t.same(
      [[10], [10, 10]].map((refunds) =>
        judge(
          ["amount=reversed"],
          ledger(...old),
          ledger(...old, -10),
          ledger(...old, -10, ...refunds),
        ),
      ),
      ["legal", "wrong"],
    );
});

t.test("an accepted name excuses no other field, and a counter marks no duplicate", async (t) => {
  for (const [name, note] of Object.entries({ failures: 1, lastError: "reset" })) {
    const file = (url: unknown, value: unknown = 0) => ({ id: 1, url, [name]: value });
    t.equal(judge([name], file(null), file("/a.png"), file("/undefined", note)), "undecided");
  }
  const charge = { of: "‹pay.a›", failures: 0 };
  const charges = [[], [charge], [charge, { ...charge, failures: 1 }]];
  t.equal(judge(["failures=unfinished"], ...charges.map((rows) => ({ id: 1, rows }))), "wrong");
});

t.test("a batch leaves no row without a field, and no total without a value", async (t) => {
  const rows = [1, 2, 3].map((price) => ({ name: `n${price}`, price }));
  const lists = [rows.slice(0, 1), rows, [...rows.slice(0, 2), { name: "n3" }]];
  t.not(judge(batch, ...lists.map((rows) => ({ id: 1, rows }))), "legal");
  t.not(judge(batch, ...[100, 0, null].map((balance) => ({ id: 1, balance }))), "legal");
});

t.test("an item is in neither list if the new one is omitted while it is empty", async (t) => {
  const job = { item: "‹a›" };
  for (const to of [["‹a›"], "‹a›"])
    t.equal(judgeJob({ from: ["‹a›"] }, { from: [], to, job }, { from: [], job }), "undecided");
});

t.test("a flag, a time or a status may record a failure", async (t) => {
  const marks = {
    hasErrors: true,
    lastErrorAt: "2027-01-03T10:00:00Z",
    errorStatus: 502,
    why: "Error: reset (db)",
  };
  for (const [name, mark] of Object.entries(marks)) {
    const states = [
      { a: 0, b: 0 },
      { a: 1, b: 1 },
      { a: 1, b: 0, [name]: mark },
    ];
    t.same(
      [judge([], ...states), judge([`${name}=unfinished`], ...states)],
      ["undecided", "legal"],
    );
  }
});

t.test("the name of an object makes no counter of its error", async (t) => {
  for (const name of ["user", "account", "discount"])
    for (const mark of [{ errorStatus: 502 }, { failures: [{ status: 502 }] }]) {
      const states = [
        { a: 0, b: 0 },
        { a: 1, b: 1 },
        { a: 1, b: 0, ...mark },
      ];
      t.equal(judge([], ...states.map((one) => ({ [name]: one }))), "undecided", name);
    }
});

t.test("a batch may leave more rows without an optional field", async (t) => {
  const rows = (...prices: number[]) => ({
    id: 1,
    rows: prices.map((price) => ({ kind: "row", ...(price && { price }) })),
  });
  t.equal(judge(batch, rows(1, 1, 0), rows(1, 1, 2, 0), rows(1, 1, 0, 0)), "legal");
  t.equal(judge(batch, rows(1, 1, 1, 0), rows(2, 2, 2, 0), rows(2, 1, 0, 0)), "undecided");
  t.equal(judge(batch, rows(1, 2, 3, 0), rows(0, 2, 3, 4), rows(0, 2, 3, 0)), "undecided");
  t.equal(judge(batch, rows(1, 2, 0), rows(0, 2, 3), rows(0, 2, 0)), "undecided");
  t.equal(judge(batch, rows(1, 1, 1), rows(2, 2, 2), rows(2, 1, 0)), "wrong", "it is not optional");
});
