import t from "tap";
import type { CheckOptions } from "../../contracts/checker.ts";
import { logClasses } from "../../partitioned-log/classes.ts";
import { compareLogs } from "../../testing/compare-logs.ts";
import { done, lost, script, unlimited } from "../../testing/script.ts";
import { checker } from "./partitioned-log.ts";

type Lines = ReturnType<typeof done>;

const check = (steps: Lines[], options: CheckOptions = {}) =>
  checker.check(script(...steps.flat()), options, unlimited);
const sends = [0, 1, 2].flatMap((offset) => done(0, "send", `v${offset}`, offset));
const poll = (process: number, ...offsets: number[]) =>
  done(process, "poll", undefined, { k1: offsets.map((offset) => [offset, `v${offset}`]) });
const subscribe = (process: number) => done(process, "subscribe", { keys: ["k1"], group: "g" });
const rewind = (first: number, last: number) => [
  ...done(9, "assign", { keys: ["k1"], seek: "beginning" }),
  ...done(9, "offsets", undefined, { first, last }),
];
const commit = (offset: number) => done(1, "commit", { group: "g", offsets: { k1: offset } });
const listed = (offset: number) => done(2, "committed", { group: "g" }, offset);
const startsAt = (first: number) => done(9, "offsets", undefined, { first, last: 2 });
const readAll = [...rewind(0, 2), ...poll(9, 0, 1, 2)];

t.test("the classes agree with the reference, and a correct broker is never invalid", async (t) => {
  const { reached, differences } = compareLogs(400);

  t.same(differences, []);
  t.same(
    [...Object.keys(logClasses), "valid", "unknown"].filter((name) => !reached[name]),
    [],
  );
});

t.test("a missing tail is invalid only if the final read reached the end", async (t) => {
  const truncated = check([sends, rewind(0, 1), poll(9, 0, 1)]);

  t.equal(check([sends, readAll]).verdict, "valid");
  t.equal(check([sends, rewind(0, 2), poll(9, 0, 1), poll(9)]).verdict, "unknown");
  t.match(truncated.summary, "1 unseen message; the final read ended at offset 1 and lacked v2");
  t.same(truncated.anomalies[0]?.story?.rows.at(-1), {
    at: "2",
    cells: [{ text: "v2: op 4 (ok)" }, null, { text: "not received", mark: "wrong" }],
  });
});

t.test("the verdict names the option that allows an anomaly", async (t) => {
  const expired = [sends, rewind(1, 2), poll(9, 1, 2)];
  const shared = [sends, subscribe(1), subscribe(2), poll(1, 0, 2), poll(2, 1), readAll];

  t.match(check(expired).summary, "`retention: true` would allow this");
  t.equal(check(expired, { retention: true }).verdict, "valid");
  t.match(check(shared).summary, "`groups: shared` would allow this");
  t.equal(check(shared, { groups: "shared" }).verdict, "valid");
});

t.test("compaction excuses a message only once a later one has its key", async (t) => {
  const send = (offset: number, value: string) => done(0, "send", value, offset);
  const got = (offset: number, value: string) => done(9, "poll", null, { k1: [[offset, value]] });
  const compacted = (...steps: Lines[]) => check([send(0, "a=1"), ...steps], { compaction: true });
  const other = [send(1, "b=2"), rewind(0, 1), got(1, "b=2")];

  t.match(compacted(send(1, "a=2"), rewind(0, 1), got(1, "a=2")).summary, "by compaction: 1");
  t.match(compacted(...other).summary, "no later message had its key");
  t.match(compacted(...other, send(2, "a=3")).summary, /^1 poll skip/);
  t.equal(compacted(lost(1, "send", "a=3"), ...other).verdict, "unknown");
});

t.test("a group processes each message in one committed transaction", async (t) => {
  const polled = [["poll", { k1: [0, 1, 2].map((offset) => [offset, `v${offset}`]) }]];
  const txn = (id: number) => [...subscribe(id), ...done(id, "txn", [["poll"]], polled)];
  const once = (...all: Lines[]) => check([sends, ...all, readAll], { processing: "exactly-once" });

  t.equal(once(txn(1)).verdict, "valid");
  t.equal(once().verdict, "vacuous");
  t.match(once(txn(1), txn(3)).summary, "3 reprocessed messages");
  t.match(once(txn(1), listed(1)).summary, "1 lost offset commit");
  const twice = [...subscribe(1), ...done(1, "txn", [["poll"], ["poll"]], [...polled, ...polled])];
  t.match(once(twice), { verdict: "unknown", summary: "offset 0 of partition k1 twice" });
  t.equal(once(twice, txn(3)).verdict, "invalid");
  t.equal(check([sends, twice, readAll]).verdict, "valid");
});

t.test("an unknown transaction commits its offsets and its sends together", async (t) => {
  const polled = (...all: number[]) => ["poll", { k1: all.map((at) => [at, `v${at}`]) }];
  const start = [sends, subscribe(1), done(1, "txn", [["poll"]], [polled(0, 1)])].flat();
  const txn = done(
    1,
    "txn",
    [["poll"], ["send", "k1", "v3"]],
    [polled(2), ["send", "k1", [3, "v3"]]],
  );
  const once = (...steps: Lines[]) => {
    const ops = script(...start, ...txn, ...steps.flat()).map((op) =>
      op.index === start.length + 1 ? { ...op, type: "info" as const } : op,
    );
    return checker.check(ops, { processing: "exactly-once" }, unlimited);
  };
  const visible = [rewind(0, 3), poll(9, 0, 1, 2, 3), subscribe(3), poll(3, 3)].flat();

  t.match(once(listed(2), readAll).summary, /^1 missed message/);
  t.match(once(readAll, listed(2)), { verdict: "unknown", summary: "read the partition again" });
  t.equal(once(listed(1), visible, listed(2)).verdict, "valid");
  t.match(once(visible, listed(1)).summary, /^1 lost offset commit/);
  t.match(once(visible, done(3, "txn", [["poll"]], [polled(2)])).summary, /^1 reprocessed/);
});

t.test("compaction does not excuse a message by its own duplicate", async (t) => {
  const got = (id: number, ...all: number[]) =>
    done(id, "poll", null, { k1: all.map((at) => [at, "a=1"]) });
  const start = [done(0, "send", "v0", 0), done(0, "send", "a=1", 1)];
  const after = (...steps: Lines[]) =>
    check([...start, ...steps], { compaction: true, delivery: "at-least-once" });
  const ends = (last: number) => done(9, "offsets", undefined, { first: 0, last });
  const passed = [rewind(0, 1), poll(9, 0), done(9, "poll", null, { k1: [[1]] }), ends(1)];
  const group = [subscribe(1), poll(1, 0), listed(2), rewind(0, 2), poll(9, 0), got(9, 2), ends(2)];

  t.match(after(got(1, 1, 2), rewind(0, 0), poll(9, 0), ends(0)).summary, /^1 lost message/);
  t.match(after(got(1, 2), ...passed).summary, /^1 lost message/);
  t.equal(after(...passed, got(1, 2)).verdict, "valid");
  t.match(after(...group).summary, /^1 missed message/);
  start[1] = done(0, "send", "a=1", null);
  t.match(after(...passed, got(1, 2)), { verdict: "unknown", summary: "late retry" });
});

t.test("a complete read from one node does not hide what another node lacks", async (t) => {
  const short = [...sends, ...rewind(0, 1), ...poll(9, 0, 1)];
  const ops = script(...short, ...readAll);
  const served = ops.map((op) => ({ ...op, node: op.index < short.length ? "n2" : "n1" }));
  const [anomaly] = checker.check(served, { compareReplicas: true }, unlimited).anomalies;

  t.equal(checker.check(served, {}, unlimited).verdict, "valid");
  t.match(anomaly, { class: "unreplicated-message", nodes: ["n2"] });
  t.same(anomaly?.story?.columns, ["Sends", "Final read from n2", "Final read from n1"]);
  t.equal(checker.check(ops, { compareReplicas: true }, unlimited).verdict, "vacuous");
});

t.test("a late copy does not prove that its original was retained", async (t) => {
  const bounds = done(9, "offsets", undefined, { first: 1, last: 1 });
  const steps = [done(0, "send", "v1", null), rewind(1, 0), poll(1, 1), bounds];

  t.equal(check(steps, { retention: true, delivery: "at-least-once" }).verdict, "unknown");
  t.equal(check(steps, { retention: true }).verdict, "invalid");
});

t.test("only a committed offset proves that a group missed a message", async (t) => {
  const start = [sends, readAll, subscribe(1), poll(1, 0, 1)];
  const listing = done(2, "committed", { group: "g" }, 2);

  t.match(check(start), { verdict: "unknown", summary: "group g did not finish" });
  t.match(check([...start, listing]).summary, "1 missed message");
  t.equal(check([...start, lost(1, "poll"), listing]).verdict, "valid");
  t.equal(check([...start, poll(1, 2), lost(3, "send", "v3"), poll(4, 3)]).verdict, "valid");
});

t.test("groups that work only after the final reads are untested", async (t) => {
  const [start, all] = [[sends, subscribe(1)], poll(1, 0, 1, 2)];

  t.match(check([...start, readAll, all]), { verdict: "vacuous", summary: "group received" });
  t.equal(check([...start, readAll, all, readAll]).verdict, "vacuous");
  t.match(check([...start, all, readAll, commit(2)]).summary, "no consumer group committed");
  t.equal(check([...start, all, commit(2), readAll]).verdict, "valid");
});

t.test("later retention excuses no earlier skip", async (t) => {
  const expire = (...steps: Lines[]) =>
    check([sends, ...steps, rewind(2, 2), poll(9, 2), startsAt(2)], { retention: true });

  t.match(expire(poll(1, 0), poll(1, 2)), { verdict: /^valid/, summary: "excused most messages" });
  t.match(expire(poll(1, 0), poll(1, 2), startsAt(1)).summary, /^1 poll skip[^`]*$/);
  t.match(expire(poll(1, 0, 2)), { verdict: "unknown", summary: "inside one batch" });
  t.match(expire(subscribe(1), poll(1, 2), listed(2), startsAt(0)).summary, "2 missed messages");
});

t.test("a committed offset needs an explanation, which may be an automatic commit", async (t) => {
  const after = (...steps: Lines[]) =>
    check([sends, subscribe(1), poll(1, 0, 1, 2), ...steps, readAll]);
  const rivals = [subscribe(3), lost(3, "commit", { group: "g", offsets: { k1: 0 } }), commit(2)];

  t.equal(after(listed(2)).verdict, "valid");
  t.match(after(listed(999)).summary, "1 phantom offset commit");
  t.equal(after(commit(999), listed(999)).verdict, "valid");
  t.equal(after(...rivals, listed(0)).verdict, "valid");
  t.match(after(...rivals, listed(1)).summary, "1 lost offset commit");
  t.equal(after(...rivals, poll(1, 1), listed(1)).verdict, "valid");
});

t.test("sends follow real time, and polls follow their assignment", async (t) => {
  const swapped = [1, 0, 2].flatMap((offset) => done(offset, "send", `v${offset}`, offset));
  const stray = [...done(1, "assign", { keys: ["k2"] }), ...poll(1, 0)];

  t.match(check([swapped, readAll]).summary, "1 send rewind");
  t.match(check([sends, stray, readAll]).summary, "1 unassigned read");
});

t.test("Maelstrom's files omit either the final seek or the final results", async (t) => {
  const start = [sends, poll(1, 0, 1, 2), done(9, "assign", ["k1"])];
  const omitted = done(9, "poll", [["poll"]], [["poll"]]);

  t.equal(check([...start, poll(9, 0, 1, 2)]).verdict, "valid");
  t.match(check(start).summary, "no final read shows that the log kept it");
  t.match(check([...start, poll(9, 0), omitted, poll(9, 2)]), {
    verdict: "unknown",
    summary: /omits the results.*history.txt/,
  });
});

t.test("a transaction that reads its own send gets advice", async (t) => {
  const result = [
    ["send", "k1", [0, "v0"]],
    ["poll", { k1: [[0, "v0"]] }],
  ];

  t.match(
    check([done(0, "txn", [["send", "k1", "v0"], ["poll"]], result)]).summary,
    "read-then-write",
  );
});

t.test("the table of a missed message separates the group's polls and commits", async (t) => {
  const steps = [sends, poll(3, 0), subscribe(1), poll(1, 1, 2), commit(2), listed(2)];
  const story = check(steps).anomalies[0]?.story;

  t.same(story?.columns, ["Sends", "Other polls", "Polls of group g", "Offset of group g"]);
  t.same(story?.rows[0]?.cells[2], { text: "not received", mark: "wrong" });
  t.same(story?.rows[2]?.cells[3], { text: "commit: op 12; found here: op 14" });
});

t.test("the plots show the lag and the unseen messages", async (t) => {
  const [lag, unseen] = check([sends, poll(1, 0), poll(1), poll(1, 1, 2)]).plots ?? [];

  t.same(
    lag?.values.filter((ms) => ms !== null),
    [30, 50, 0],
  );
  t.same(
    unseen?.values.filter((count, i, all) => count !== all[i - 1]),
    [0, 1, 2, 3, 2, 0],
  );
});

t.test("a malformed operation is refused with the expected shape", async (t) => {
  const cases: [Lines, string][] = [
    [done(0, "send", { a: 1 }, 3), "a string or a number"],
    [done(0, "send", "v3", "3"), "an offset, such as"],
    [done(0, "send", "v0", 3), "a message that is unique"],
    [done(0, "poll"), "{key: [[offset, value], ...]}"],
    [done(0, "poll", null, { k1: ["v0"] }), "{key: [[offset, value], ...]}"],
    [done(0, "txn", [["r", "k1"]], []), 'a list of ["send"'],
    [done(0, "txn", [["poll"]], []), "the steps of the operation"],
    [done(0, "assign", "k1"), '{"keys"'],
    [done(0, "subscribe", { keys: [] }), 'a value with "group"'],
    [done(0, "commit", { group: "g" }), '{"group": name, "offsets"'],
    [done(0, "offsets", null, { end: 3 }), '{"first"'],
  ];
  for (const [lines, shape] of cases) {
    t.throws(() => check([sends, lines]), { message: `expected ${shape}`, details: { index: 6 } });
  }
});
