import t from "tap";
import type { CheckOptions } from "../../contracts/checker.ts";
import type { Op } from "../../history/history.ts";
import { compareFeeds } from "../../testing/compare-feeds.ts";
import { readOps } from "../../testing/read-ops.ts";
import { feedPromises } from "../../testing/references/feed-store.ts";
import { unlimited } from "../../testing/script.ts";
import { checker } from "./change-feed.ts";

type Step = Partial<Op> & { given?: unknown; waitS?: number };

/** Each step ends before the next begins. */
function historyOf(steps: readonly Step[]): Op[] {
  let time = 0;
  return steps
    .flatMap(({ given, waitS = 0, ...end }) => {
      time += 1e6 + waitS * 1e9;
      if (end.process === "nemesis") return [{ ...end, type: "info", time }];
      const call = { ...end, type: "invoke", value: given, time };
      return [call, { type: "ok", ...end, time }];
    })
    .map((line, index) => ({ ...line, index }) as Op);
}

const check = (steps: readonly Step[], options: CheckOptions = {}) =>
  checker.check(historyOf(steps), options, unlimited);
const classesOf = (steps: readonly Step[], options?: CheckOptions) =>
  check(steps, options).anomalies.map((one) => one.class ?? one.kind);

const put = (given: string, revision?: number, key = "a"): Step => ({
  process: 0,
  f: "put",
  key,
  given,
  value: { revision },
});
const unknownPut = (given: string, process = 7): Step => ({ ...put(given), process, type: "info" });
const remove = (changed: unknown, revision?: number): Step => ({
  process: 0,
  f: "delete",
  key: "a",
  value: { changed, revision },
});
const get = (value: string | null, revision?: number): Step => ({
  process: 0,
  f: "get",
  key: "a",
  value: { value, revision },
});
const watch = (after: unknown = null, process = 1): Step => ({
  process,
  f: "watch",
  given: { after },
});
const poll = (...value: unknown[]): Step => ({ process: 1, f: "poll", value });
const finalPoll = (waitS = 0, ...value: unknown[]): Step => ({
  ...poll(...value),
  given: { final: true },
  waitS,
});
const event = (value: string | null, at?: number | string, key = "a") => ({
  key,
  value,
  [typeof at === "string" ? "token" : "revision"]: at,
});
const fault = (f: string): Step => ({ process: "nemesis", f, value: { id: "kill-1" } });

const three = [watch(), put("x", 2), remove(true, 3), put("y", 4)];
const [x, gone, y] = [event("x", 2), event(null, 3), event("y", 4)];

t.test("a deletion that a resume skips is shown between the writes and the events", async (t) => {
  const compact = { process: 0, f: "compact", given: { before: 3 } };
  const { anomalies } = check([...three, poll(x), compact, watch(2), poll(y)]);

  t.equal(anomalies.length, 1);
  t.has(anomalies[0], {
    class: "skipped-event",
    reason:
      "client 1's watch after revision 2 received a = y (revision 4), but skipped the deletion of a (revision 3)",
    operation: 14,
    related: [4, 12],
  });
  t.same(anomalies[0]?.story?.rows, [
    { at: "", cells: [null, { text: "op 12: watch after revision 2" }] },
    {
      at: "3",
      cells: [
        { text: "op 4: delete a (ok); op 10 compacted the history up to here" },
        { text: "not received", mark: "wrong" },
      ],
    },
    { at: "4", cells: [{ text: "op 6: put a = y (ok)" }, { text: "op 14: a = y" }] },
  ]);
});

t.test("each anomaly has its own class, and a weaker promise allows some", async (t) => {
  const progress = (revision: number) => ({ progress: true, revision });
  const twoKeys = [watch(), put("x", 2), put("y", 3, "b"), poll(event("y", 3, "b"), x)];
  const cases: [string, Step[], CheckOptions?][] = [
    ["skipped-event", [...three, poll(x, y)], { changes: "latest" }],
    ["skipped-event", [...three, poll(x, gone, progress(4))], { changes: "latest" }],
    ["repeated-event", [...three, poll(x, gone, gone)], { delivery: "at-least-once" }],
    ["repeated-event", [...three, watch(3), poll(gone, y)], { delivery: "at-least-once" }],
    ["reordered-event", twoKeys, { order: "per-key" }],
    ["early-progress", [...three, poll(x, progress(3), gone)]],
    ["phantom-event", [watch(), remove(false, 1), poll(event(null, 2))]],
    ["phantom-event", [watch(), { ...put("x"), type: "fail" }, poll(x)]],
    ["conflicting-events", [watch(), put("x", 2), poll(event("x", 3))]],
    ["lost-change", [watch(), put("x", 2), unknownPut("y"), poll(x, y), get("x")]],
    ["shared-revision", [put("x", 2), put("y", 2, "b")], { order: "per-key" }],
    ["backward-revision", [put("x", 2), get("x", 1)], { consistency: "eventual" }],
    ["stalled-watch", [...three, finalPoll(0, x), finalPoll(30)], { withinMs: 60_000 }],
    ["stale-read", [put("x"), remove(true), put("y"), get(null)], { consistency: "eventual" }],
  ];
  for (const [name, steps, weaker] of cases) {
    t.same(classesOf(steps), [name]);
    if (weaker) t.same(classesOf(steps, weaker), [], `${JSON.stringify(weaker)} allows ${name}`);
  }
});

t.test("with tokens, a resume continues the watch that received the token", async (t) => {
  const writes = [watch(), put("x"), remove(true), put("y"), poll(event("x", "t1")), watch("t1")];

  t.same(classesOf([...writes, poll(event(null, "t2"), event("y", "t3"))]), []);
  t.same(classesOf([...writes, poll(event("y", "t3"))]), ["skipped-event"]);
  t.same(classesOf([...writes, poll(event("x", "t1"))]), ["repeated-event"]);
  const foreign = [poll(event("theirs", "t9", "other")), watch("t9"), poll(event("y", "t3"))];
  t.same(classesOf([...writes, ...foreign]), ["skipped-event"], "after another key's event");
  const progress = { progress: true, token: "p" };
  const young = [watch(null, 2), { ...poll(progress), process: 2 }, poll(progress), watch("p")];
  const later = [put("z"), poll(event("z", "t4"))];
  t.same(classesOf([...writes, ...young, ...later]), ["skipped-event"], "a token of two watches");
  const lagging = [poll(event(null, "t2")), watch("t2"), poll({ progress: true, token: "t1" })];
  t.same(classesOf([...writes, ...lagging, watch("t1"), poll(event(null, "t2"))]), []);
});

t.test("watchers must agree on writes with an unknown outcome", async (t) => {
  const start = [watch(), watch(null, 2), unknownPut("x"), unknownPut("y", 8)];
  const other = (...events: unknown[]) => ({ ...poll(...events), process: 2 });
  const [first, second] = [event("x", "t1"), event("y", "t2")];

  t.same(classesOf([...start, poll(second), other(second)]), []);
  t.same(classesOf([...start, poll(first, second), other(second, first)]), ["conflicting-events"]);
  t.same(classesOf([...start, poll(x, y), other(y)]), ["conflicting-events"]);
});

t.test("a watch that is behind is stalled only after the whole limit without faults", async (t) => {
  const stall: Step = { process: "nemesis", f: "stall", value: { ms: 5000 }, waitS: 20 };
  const verdictOf = (...end: Step[]) => check([...three, get("y"), ...end]).verdict;

  t.equal(verdictOf(finalPoll(0, x), finalPoll(29)), "unknown");
  t.equal(verdictOf(finalPoll(0, x), { ...get("y"), process: 1, type: "info" }), "valid", "closed");
  t.equal(verdictOf(fault("inject"), finalPoll(0, x), finalPoll(31)), "unknown");
  t.equal(verdictOf(finalPoll(0, x), stall, finalPoll(11)), "unknown");
  t.equal(verdictOf(fault("inject"), fault("healed"), finalPoll(0, x), finalPoll(31)), "invalid");
  t.equal(verdictOf(poll(x), { ...poll(), waitS: 31 }), "valid", "only final polls count");
});

t.test(
  "every replica of a weaker store must catch up, whether or not the client names it",
  async (t) => {
    const start = [watch(), put("x", 2), put("y", 3), finalPoll(0, x, event("y", 3))];
    const end = (waitS: number) => [{ ...get("x"), process: 2, waitS }, get("y")];

    t.same(classesOf([...start, ...end(29)], { consistency: "eventual" }), []);
    t.equal(check([...start, get("x")], { consistency: "eventual" }).verdict, "unknown");
    t.same(classesOf([...start, ...end(31)], { consistency: "eventual" }), ["lost-change"]);
  },
);

t.test("a pass counts the events that crossed a fault and a resume", async (t) => {
  const lasting = { ...fault("inject"), value: { id: "slow-links-1" } };
  const steps = [
    watch(),
    lasting,
    put("x", 2),
    poll(x),
    fault("inject"),
    remove(true, 3),
    fault("healed"),
  ];
  const end = [put("y", 4), get("y"), watch(2), finalPoll(0, gone, y)];
  const late = [
    put("y", 4),
    watch(),
    put("z", 5),
    get("z"),
    poll(event("z", 5)),
    watch(),
    finalPoll(),
  ];

  t.same(check([...steps, ...end]).witnesses, {
    resumed: 2,
    "across-faults": 1,
    "caught-up": 1,
    deletions: 1,
  });
  t.same(check([...steps, ...late]).witnesses, {
    resumed: 0,
    "across-faults": 0,
    "caught-up": 0,
    deletions: 0,
  });
});

t.test("a malformed response is an error at its line, and no anomaly", async (t) => {
  const cases: [Step, RegExp][] = [
    [poll({ key: "a", revision: 2 }), /poll: expected a "value", which is null/],
    [
      poll({ value: "x", revision: 2 }),
      /expected an event with either a "key" or "progress": true/,
    ],
    [poll({ ...x, revision: "2" }), /expected an integer as "revision", got "2"/],
    [poll({ ...x, token: 2 }), /expected a string as "token"/],
    [{ ...poll(), value: {} }, /expected a list of events/],
    [remove(undefined), /delete: expected "changed", which is true or false/],
    [{ ...get(null), value: "x" }, /get: expected {"value": ...}, got "x"/],
  ];
  for (const [step, message] of cases)
    t.throws(() => check([watch(), put("x", 2), step]), {
      code: "E_HISTORY",
      message,
      details: { index: 5 },
    });
  const twice = [watch(), put("x"), remove(true), put("y"), remove(true), poll(event(null, "t"))];
  t.throws(() => check(twice), { message: /the deletion of a may be op 4 or op 8/ });
});

t.test("generated histories agree with the reference, and a correct store passes", async (t) => {
  for (const promises of feedPromises) t.same(compareFeeds(promises, 40).differences, []);
});

t.test("the feed and the store must agree on the later of two concurrent puts", async (t) => {
  const classesAfter = (kept: string) => {
    const steps = [watch(), put("x"), { ...put("y"), process: 2 }];
    const ops = historyOf([
      ...steps,
      poll(event("x", "1"), event("y", "2")),
      get(kept),
      finalPoll(),
    ]);
    // The second put begins before the first has ended. A user's file has no header.
    const lines = ops.toSpliced(3, 2, ops[4] as Op, ops[3] as Op);
    const { ops: read } = readOps(
      lines.map((one, index) => JSON.stringify({ ...one, index, time: index })).join("\n"),
    );
    return checker.check(read, {}, unlimited).anomalies.map((one) => one.class);
  };

  t.same([classesAfter("y"), classesAfter("x")], [[], ["diverged-watch"]]);
});
