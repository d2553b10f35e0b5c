import t, { type Test } from "tap";
import { stringify } from "yaml";
import { nemesisLine } from "../../../workloads/src/clients/recorder.ts";
import { formatWorkload } from "../../../workloads/src/reader/convert-workload.ts";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import { registries } from "../../../workloads/src/testing/small-workload.ts";
import { accountForWrites } from "../../run/verdict/evidence/account-writes.ts";
import { defaultWorkload } from "../../systems/default-workload.ts";
import { systemFromFile } from "../../systems/system-from-file.ts";
import { openLookups, read, type State } from "../../systems/testing/open-lookups.ts";

const lookup = { http: "GET /${value.ref}", expect: "${body.tickets === value.seats}" };
const book = { args: { ref: "unique", seats: "1..4" }, http: "POST /book", eventually: lookup };
const bare = { args: { ref: { from: "book.ref" } }, http: "DELETE /${value.ref}" };
const cancel = { ...bare, eventually: { ...lookup, expect: "${status === 404}" } };
const bookWith = (changes: object) => ({
  book: { ...book, value: "${body}", eventually: { ...lookup, ...changes } },
});
const open = (t: Test, state: State, operations: object = { book, cancel }) =>
  openLookups(t, state, operations);

const elsewhere = {
  ...bare,
  eventually: { http: "GET /s-${value.ref}", expect: "${body.tickets === 0}" },
};
const inCart = (expect: string, part?: string, more = {}) => ({
  ...book,
  eventually: { http: "GET /cart", expect, part, ...more },
});
const cart = (part?: string) => ({
  add: inCart("${body.includes(value.ref)}", part),
  drop: inCart("${!body.includes(value.ref)}", part),
  clear: inCart("${body.length === 0}"),
});
const [adds, byItem] = ["add a ok, add b ok, add c ok", cart("${value.ref}")];
const counted = "add a ok 1, add b ok 2, add c ok 3";
const listOf = (source: string) => ({
  add: { ...inCart(`\${body.includes(String(${source}.seats))}`), value: "${body}" },
});
// "a?" stands for an incomplete item, and "a+" for an edited one.
const shop = {
  ...byItem,
  add: inCart("${body.includes(value.ref)}", "${value.ref}", {
    absent: "${!body.some((one) => one[0] === value.ref)}",
  }),
  close: inCart("${body.includes('-')}", "status"),
  open: inCart("${!body.includes('-')}", "status"),
  edit: inCart("${body.includes(value.ref + '+')}", "${value.ref}", {
    ignoredAfter: ["close", "clear", "drop"],
  }),
};
const shopCases: [string, calls: string, items: string, RegExp][] = [
  ["a half-done item", "clear x ok, add a info, add b ok, add c info", "a? b", /^half.*"a"/],
  ["an item that another call changed", "add a info, edit a ok", "a+", /^valid/],
  ["an absent item", "add a info, add b ok, add c rejected", "b", /^valid/],
  ["a doubled item", "add b ok, add a info 2 copy, add a rejected 2 copy", "a? b", /^half/],
  ["a part of a rejected item", "add a rejected, add b ok", "a? b", /^rejected-/],
  ["an edit of a closed cart", "add a ok, close x ok, edit a ok", "a -", /^valid/],
  ["an edit before closing", "add a ok, edit a ok, close x ok", "a -", /^wrong/],
  ["an edit after reopening", "add a ok, close x ok, open x ok, edit a ok", "a", /^wrong/],
  ["a cart that never closed", "add a ok, close x info, edit a ok", "a", /^wrong/],
  ["an edit of a cleared item", "add a ok, clear x ok, add b ok, edit a ok", "b", /^valid/],
  ["an edit of a new item", "clear x ok, add a ok, edit a ok", "a", /^wrong/],
  ["another item's removal", "add a ok, drop b ok, edit a ok", "a", /^wrong/],
];
const lateEdit = "book a ok, cancel a ok, edit a ok";
const edits = (ignoredAfter?: string[]) => ({
  book,
  cancel,
  edit: { ...bare, eventually: { ...lookup, ignoredAfter } },
});
const cases: [string, calls: string, state: State, RegExp, operations?: object][] = [
  [
    "complete or absent",
    "book a ok, book b info, book c info, book d fail",
    { a: 2, b: 2 },
    /^valid.* 3 operations/,
  ],
  [
    "lost",
    "book a ok",
    {},
    /^lost-call.*"ref":"a".*GET \/a returned 404.*body.tickets.*timeouts.drain.*redelivery/,
  ],
  ["half done", "book a info", { a: 0 }, /^half-done-call/],
  ["stale", "book a ok 1, book a ok 3", { a: 1 }, /^wrong-final-state.*fits the earlier operation/],
  ["an unknown cancel", "book a ok, cancel a info, book b ok, cancel b info", { a: 2 }, /^valid/],
  ["a failed cancel", "book a ok, cancel a fail", {}, /^lost-call/],
  ["absent after an acknowledgement", "book a ok, book a info", {}, /^lost-call/],
  [
    "never absent",
    "book a ok, book b info",
    { a: 2, "*": 0 },
    /^vacuous.*skipped 1 operation.*absent/,
  ],
  [
    "a custom absent",
    "book b info",
    { b: 1, "*": 0 },
    /^half/,
    bookWith({ absent: "${!body.tickets}" }),
  ],
  [
    "created by the source",
    "book a ok, book b ok, cancel a info",
    { a: 2, b: 2, "s-a": 2, "s-b": 2 },
    /^vacuous.*skipped 1/,
    { book, cancel: elsewhere },
  ],
  [
    "always true",
    "book a ok",
    { a: 2 },
    /^vacuous.*never ran/,
    bookWith({ expect: "${status > 0}" }),
  ],
  [
    "not boolean",
    "book a ok",
    { a: 2 },
    /^unknown.*returned 2 when/,
    bookWith({ expect: "${body.tickets}" }),
  ],
  ["throws", "book a ok", { a: 2 }, /^unknown.*threw/, bookWith({ expect: "${body.x.y > 0}" })],
  ["throws on 404", "book a ok", {}, /^lost-call/, bookWith({ expect: "${body.x.y > 0}" })],
  [
    "a broken request",
    "book a ok",
    {},
    /^unknown.*not sent/,
    bookWith({ http: "GET /${value.x.y}" }),
  ],
  [
    "a server error",
    "book a ok",
    { a: 503 },
    /^unknown.*failed: 503/,
    bookWith({ expect: "${status !== 404}" }),
  ],
  [
    "ids from the server",
    "book a ok, book b info",
    { a: 2, b: 0 },
    /^vacuous.*mayBeUnchecked.*skipped 1 operation.*result/,
    bookWith({ http: "GET /${result.ref}" }),
  ],
  [
    "unchecked on purpose",
    "book a ok, book b info",
    { a: 2, b: 0 },
    /^valid.*skipped 1 operation/,
    bookWith({ http: "GET /${result.ref}", mayBeUnchecked: true }),
  ],
  [
    "an update that expects nothing",
    "book a ok, edit a ok",
    { a: 2 },
    /^vacuous.*expect. of edit is also true/,
    { book, edit: { ...bare, eventually: { ...lookup, expect: "${status < 500}" } } },
  ],
  [
    "a reused id",
    "book a ok 1, book a ok 2",
    { a: 2 },
    /^unknown.*1 object: book .*"seats":1.* both lead to GET \/a.*reused an id/,
    bookWith({ http: "GET /${result.ref}" }),
  ],
  [
    "an id that a deletion freed",
    "book a ok 1, cancel a ok, book a ok 2",
    { a: 2 },
    /^valid/,
    { ...bookWith({ http: "GET /${result.ref}" }), cancel },
  ],
  [
    "a result in expect",
    "book a ok, book b ok, book b info 3",
    { a: 2, b: 3 },
    /^vacuous.*skipped 2/,
    bookWith({ expect: "${body.tickets === result.seats}" }),
  ],
  [
    "another write",
    "book a ok, cancel a ok",
    {},
    /^unknown.*Add `eventually` to cancel/,
    { book, cancel: bare },
  ],
  ["a write to another object", "book a ok, cancel b ok", {}, /^lost-call/, { book, cancel: bare }],
  [
    "a write that no lookup sees",
    "book a ok, cancel a ok",
    {},
    /^lost-call/,
    { book, cancel: { ...bare, eventually: false } },
  ],
  ["all items", adds, { cart: ["a", "b", "c"] }, /^valid/, cart()],
  ["a missing item", adds, { cart: ["a", "c"] }, /^unknown.*Add `part`/, cart()],
  ["a missing number", counted, { cart: ["1", "3"] }, /^unknown.*Add `part`/, listOf("value")],
  ["a missing result", counted, { cart: ["1", "3"] }, /^unknown.*Add `part`/, listOf("result")],
  [
    "few survivors",
    `${counted}, add d ok 4, add e ok 5`,
    { cart: ["4", "5"] },
    /^unknown/,
    listOf("value"),
  ],
  [
    "a bound",
    "book a ok 4, book a ok 1, book a ok 2",
    { a: 2 },
    /^valid/,
    bookWith({ expect: "${body.tickets >= value.seats}" }),
  ],
  ["one number twice", `${counted}, add d ok 3`, { cart: ["3"] }, /^valid/, listOf("result")],
  ["a lost item", `${adds}, drop a ok`, { cart: ["c"] }, /^wrong-final.*"ref":"b"/, byItem],
  [
    "a lost removal",
    "add a ok, drop a ok, add b ok",
    { cart: ["a", "b"] },
    /^wrong.*: drop/,
    byItem,
  ],
  ["unknown items", `${adds}, drop a info, add d info`, { cart: ["b", "c"] }, /^valid/, byItem],
  ["a cleared cart", `${adds}, clear x ok, add d ok`, { cart: ["d"] }, /^valid/, byItem],
  ["a capped list", adds, { cart: ["b", "c"] }, /^valid/, cart("latest")],
  ["a misspelled part", adds, { cart: ["c"] }, /^unknown.*has no value/, cart("${value.x}")],
  ["equal by chance", "book a ok 1, book a ok, book a ok", { a: 2 }, /^valid/],
  ["rejected and absent", "book a ok, book b rejected", { a: 2 }, /^valid/],
  ["rejected but stored", "book a rejected", { a: 2 }, /^rejected-call-applied.*taken/],
  ["rejected but begun", "book a rejected", { a: 0 }, /^rejected-call-applied.*`absent`/],
  ["a rejected item", "add a rejected, add b ok", { cart: ["a", "b"] }, /^rejected-/, byItem],
  ["a rejected copy", "add a ok 2 copy, add a rejected 2 copy", { cart: ["a"] }, /^valid/, byItem],
  ["a default state", "book a ok 3, book b rejected", { a: 3, "*": 2 }, /^valid/],
  ["applied twice", "book a ok 2 copy, book a ok 2 copy", { a: 4 }, /2 times.*idempotent/],
  ["an edit after a deletion", lateEdit, {}, /^unknown.*ignoredAfter: \[cancel/, edits()],
  ["an ignored edit", lateEdit, {}, /^valid/, edits(["cancel"])],
  ["an edit that must restore", lateEdit, {}, /^lost-call/, edits([])],
  ["a lost edit", "book a ok, edit a ok 3", { a: 2 }, /^wrong-final/, edits(["cancel"])],
  ["nothing acknowledged", "book a info", {}, /^vacuous/],
];
for (const [name, calls, items, expected] of shopCases)
  cases.push([name, calls, { cart: items.split(" ") }, expected, shop]);
for (const [name, calls, state, expected, operations] of cases) {
  t.test(`the verdict: ${name}`, async (t) => {
    const run = await open(t, state, operations);
    run.make(calls);
    await run.poll(true);
    const { verdict, anomalies, summary } = run.drain();
    t.match(`${anomalies[0]?.class ?? verdict}: ${summary}`, expected);
  });
}

t.test("a failed check tells its undecided calls from its failed ones", async (t) => {
  const note = bookWith({ expect: "${status > 0}" }).book;
  const run = await open(t, { a: 2, b: 1, "*": 0 }, { book, note });
  run.make("book a ok, book b ok, book c info, note d ok");
  await run.poll(true);

  const { failedCalls, undecidedCalls } = run.drain().stats ?? {};
  t.same([failedCalls, undecidedCalls], [[2], [4]], "the note is unchecked, but looks right");
});

t.test("rounds record only changes, and a full round finds a late duplicate", async (t) => {
  const state = { a: 2, b: 0 };
  const run = await open(t, state);
  run.make("book a ok, book b ok");
  t.has(await run.poll(false), { unsettled: 1, failed: 0 });
  await run.poll(false);
  t.equal(run.ops.length, 5);
  Object.assign(state, { a: 4, b: 2 });
  t.match(await run.poll(false), { unsettled: 0 });
  t.equal(run.drain("drained", "warm-up").verdict, "unknown", "the last drain is missing");
  t.match(await run.poll(true), { unsettled: 1 });
  t.equal(run.drain("progressing").verdict, "unknown");
  t.match(run.drain("stuck", "warm-up"), {
    verdict: "invalid",
    summary: /^in the warm-up, without any fault/,
    stats: { failedCalls: [0] },
  });
});

t.test("a round gives up on a failing system, and earlier passes no longer count", async (t) => {
  const state = { "*": 2 };
  const run = await open(t, state);
  for (let at = 0; at < 40; at++) run.make(`book r${at} ok`);
  await run.poll(true);
  state["*"] = 500;
  run.asked.length = 0;
  t.has(await run.poll(true), { unsettled: 40, failed: 40 });
  t.ok(run.asked.length < 30);
  t.equal(run.drain().verdict, "unknown");
});

t.test("a server error is an unknown outcome, even if it matches `rejected`", async (t) => {
  const run = await open(t, { book: 500 }, { book: { ...book, rejected: "${body.error}" } });
  const client = run.openClient();
  t.match(await new Promise((resolve) => client.invoke({ f: "book" }, resolve)), { type: "info" });
  client.close();
});

t.test("a workload gets the check once, without listing it", async (t) => {
  const system = read(t, { book, cancel });
  const known = { ...registries, systems: new Map([["s", systemFromFile(system)]]) };
  const load = (text: string) => loadWorkload({ file: "w.yaml", text, registries: known });
  const { check } = load(formatWorkload(load(stringify(defaultWorkload(system))), known));
  t.same(
    check.map(({ checker }) => checker),
    ["eventually", "recovery", "stats"],
  );
});

t.test("mistakes and unsupported uses are refused", async (t) => {
  t.throws(() => read(t, bookWith({ expect: "status === 200" })), /one expression/);
  t.throws(() => read(t, edits(["cancle"])), /cancle is not an operation/);
  t.throws(() => read(t, bookWith({ tcp: "GET" })), /eventually: expected one of http/);
  t.throws(() => read(t, { book: { ...book, readOnly: true } }), /only to writes/);
  t.throws(
    () => read(t, { book: { eventually: lookup } }, { client: "x" }),
    /a client program looks up with `operation`/,
  );
  const eventually = { ...lookup, http: "GET /${result.id}" };
  t.throws(() => read(t, { book: { ...book, eventually } }), /uses `result`, but book has none/);
});

t.test("a write that was looked up does not count as never read", async (t) => {
  const run = await open(t, {});
  run.make("book a ok, cancel a ok, book b ok");
  await run.poll(true);
  t.same(accountForWrites(run.ops), {
    confirmed: 1,
    overwritten: 1,
    neverRead: 0,
    undetermined: 1,
  });
});

t.test("an anomaly keeps a long response", async (t) => {
  const run = await open(t, { a: ["x".repeat(900), "the end"] });
  run.make("book a ok");
  await run.poll(true);
  t.match(run.drain().anomalies, [{ observed: /the end/, detail: { response: /the end/ } }]);
});

const addById = (part?: string) => ({
  ...inCart("${!body.createdAt && body.includes(result?.id)}", part),
  value: "${body}",
});

t.test("an id that a list reuses after a fault hides a loss", async (t) => {
  const checkOf = async (ids: string, part?: string) => {
    const { acknowledge, record, poll, drain } = await open(
      t,
      { cart: ["1", "2", "3"] },
      { add: addById(part) },
    );
    for (const [at, id] of ids.split(" ").entries()) {
      if (id === "kill") record(nemesisLine("heal", { id }));
      else acknowledge("add", { ref: `v${at}` }, { id, createdAt: at });
    }
    await poll(true);
    return drain();
  };
  for (const part of [undefined, "${value.ref}"]) {
    t.match(await checkOf("1 2 kill 2 3", part), { verdict: "unknown", summary: /item 2 of GET/ });
    t.equal((await checkOf("1 2 kill 3", part)).verdict, "valid");
    t.equal((await checkOf("1 1 2 kill 2", part)).verdict, "valid", "results that always repeat");
  }
});

t.test("a removal by id with another part than its creation is no lost item", async (t) => {
  const checkOf = async (items: string[]) => {
    const drop = inCart("${!body.includes(value.id)}", "${value.id}");
    const run = await open(t, { cart: items }, { add: addById("${value.ref}"), drop });
    for (const id of ["1", "2"]) run.acknowledge("add", { ref: `v${id}` }, { id, version: "1" });
    run.acknowledge("drop", { id: "1", count: "1" });
    await run.poll(true);
    return run.drain();
  };
  t.match(await checkOf(["2"]), { verdict: "unknown", summary: "the same `part`" });
  t.equal((await checkOf([])).verdict, "invalid");
});

t.test("equal totals of different arguments are no list", async (t) => {
  const run = await open(t, { cart: 6 }, { add: inCart("${body.tickets === value.p * value.q}") });
  for (const [p, q] of ["23", "44", "32"]) run.acknowledge("add", { p: Number(p), q: Number(q) });
  await run.poll(true);
  t.equal(run.drain().verdict, "valid");
});
