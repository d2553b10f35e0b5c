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
  const left = (...seen: object[]) => judgeFault([here, gone], [gone, here], seen, batch);
  t.same([left(here, here), left(gone, gone)], ["legal", "wrong"]);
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
  t.equal(left("bytes", [0, 10, 5]), "undecided");
  t.equal(left("bytes", [0, 10, 5], [...batch, "bytes"]), "legal");
  t.equal(left("bytes", [0, 10, 15]), "wrong");
  t.equal(left("bytes", [0, 10, 5], []), "wrong");
});

t.test("a job may record its failure in any form", async (t) => {
  for (const error of [14, true, "gave up", { code: 14 }]) {
    const job = (more: object) => [{ id: 1, title: "‹x›", done: true, error: 0, ...more }];
    const states = [job({ done: false }), job({ file: { name: "‹x›" } }), job({ error })] as const;
    t.match(judgeFault(...states, []), /exclude it from `errorIf`/);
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
    ["No note ID", "No blob of note ID"],
  ] as const) {
    const left = (text: string) => judgeFault([{ a: 1 }], failing(known), failing(text), []);
    t.equal(left(known), "legal");
    t.match(left(other), /an error that no control has/);
  }
});
