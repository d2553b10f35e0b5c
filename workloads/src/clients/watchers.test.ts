import { checkers, type Op } from "porcupine-ts";
import t from "tap";
import type { Completion } from "../../../cluster/interfaces/system.ts";
import type { Behavior } from "../testing/matrix/behaviors.ts";
import { historyOf } from "../testing/matrix/run-cells.ts";
import { runClients, type Sent } from "../testing/run-clients.ts";

const model = "change-feed";
const budget = { stepsMax: Infinity, configurationsMax: Infinity, shouldStop: () => false };

function run(switches: Behavior["switches"], durationMs: number, promises = {}) {
  const options = { withinMs: 500, ...promises };
  const behavior = { does: "", switches, models: [], lateMs: 200 };
  const ops = historyOf({ behavior, model, seed: 1, durationMs }, [{ checker: model, options }]);
  return { ops, ...checkers[model]?.check(ops, options, budget) };
}

const isCall = (f: string) => (op: Op) => op.type === "invoke" && op.f === f;

t.test(
  "watches resume at the point of a compaction, where a store may drop a deletion",
  async (t) => {
    const { anomalies = [] } = run({ defect: "compacts-deletion" }, 2500);

    t.match(anomalies[0], { class: "skipped-event", reason: /skipped the deletion of/ });
  },
);

t.test("the lasting watches end with final polls, and have caught up", async (t) => {
  const { ops, verdict, witnesses = {} } = run({}, 300);
  const lastWrite = ops.findLastIndex(isCall("put"));
  const polls = ops.slice(lastWrite).filter(isCall("poll")).slice(-8);

  t.equal(verdict, "valid");
  t.ok(polls.length === 8 && polls.every(({ value }) => Object(value).final), "two rounds of four");
  t.ok(Number(witnesses["caught-up"]) >= 3 && Number(witnesses["resumed"]) > 0);
});

/** A store whose polls each return one new event. */
function respondWith(isDown: (sent: Sent) => boolean, numbered: boolean) {
  let revision = 0;
  return (sent: Sent) => {
    if (isDown(sent)) return { type: "fail", error: "refused" } as const;
    const position = numbered ? { revision: ++revision } : { token: `t${++revision}` };
    const value =
      sent.f === "poll" ? [{ key: "k0", value: "v", ...position }] : { changed: true, ...position };
    return { type: "ok", value } as const;
  };
}

t.test("a key is deleted again only if revisions tell its deletions apart", async (t) => {
  const mostDeletions = (numbered: boolean) => {
    const { sent } = runClients({
      model,
      respond: respondWith(() => false, numbered),
      workload: { durationMs: 30_000 },
    });
    const keys = sent.filter(({ f }) => f === "delete").map(({ key }) => key);
    return Math.max(...keys.map((key) => keys.filter((one) => one === key).length));
  };

  t.equal(mostDeletions(false), 1);
  t.ok(mostDeletions(true) > 3);
});

t.test(
  "a watcher resumes from its last position, and compactions wait for it in some outages",
  async (t) => {
    const isOutage = (atMs: number) => atMs % 4000 >= 2000;
    const respond = respondWith(({ node, atMs }) => node === 1 && isOutage(atMs), true);
    const { sent, ops } = runClients({
      model,
      respond,
      workload: { durationMs: 40_000, ratePerSecond: 300 },
    });
    // Thread 10 is the first watcher, and uses the second node of this store.
    const own = ops.filter(({ process }) => process === 10);
    const failure = own.findIndex(({ type }) => type === "fail");
    const compacted = sent.filter(({ f, atMs }) => f === "compact" && atMs % 4000 > 2200);
    const outages = new Set(compacted.map(({ atMs }) => Math.floor(atMs / 4000))).size;

    t.same(own[failure + 1]?.value, { after: Object(own[failure - 2]?.value)[0].revision });
    t.ok(outages >= 2 && outages <= 8, `${outages} of 10 outages had compactions`);
  },
);

t.test(
  "a store that forgets acknowledged writes is found, even if its feed agrees with its reads",
  async (t) => {
    const { anomalies = [] } = run({ defect: "loses-all" }, 300, {
      changes: "latest",
      consistency: "eventual",
    });

    t.ok(anomalies.some((one) => one.class === "lost-change"));
  },
);

t.test(
  "compactions return although a node stays down, and its watcher leaves the reads incomplete",
  async (t) => {
    for (const fromMs of [1000, 2000, 3000, 4000]) {
      const isDown = ({ node, atMs, f }: Sent) => node === 1 && f === "poll" && atMs > fromMs;
      const workload = { durationMs: 30_000, ratePerSecond: 100 };
      const { sent, interpreter, clock } = runClients({
        model,
        respond: respondWith(isDown, true),
        workload,
      });
      t.ok(sent.some(({ f, atMs }) => f === "compact" && atMs > 25_000));
      if (fromMs > 1000) continue;
      let outcome: unknown;
      interpreter.runFinalReads(1000, (own) => {
        outcome = own;
      });
      clock.run(200_000);
      t.ok(Object(outcome).undrained >= 2, "the watcher of that node, and the slow one");
    }
  },
);

t.test("a hung watch stays open until the end, whatever the reads and other keys do", async (t) => {
  let [revision, timeouts] = [0, 0];
  const respond = ({ f, atMs }: Sent): Completion => {
    if (f === "get" && atMs > 2000 && timeouts++ % 20 === 0)
      return { type: "info", error: "timeout" };
    if (f === "poll")
      return { type: "ok", value: [{ key: "heartbeat", value: "x", revision: ++revision }] };
    return {
      type: "ok",
      value: { value: null, changed: f === "txn" ? [false, false, false] : false },
    };
  };
  const { ops, interpreter, clock } = runClients({
    model,
    respond,
    workload: { durationMs: 2000 },
  });
  let endMs = Number.NaN;
  interpreter.runFinalReads(4000, () => {
    endMs = clock.now() / 1e6;
  });
  clock.run(200_000);
  const { anomalies = [] } = checkers[model]?.check(ops, {}, budget) ?? {};
  const finals = new Set(
    ops.filter(({ value }) => Object(value).final).map(({ process }) => process),
  );

  t.same([...finals], [10, 12, 14, 16], "the first process of each watcher");
  t.equal(anomalies.filter((one) => one.class === "stalled-watch").length, 4);
  t.ok(endMs < 40_000, `one time limit, not ${endMs} ms`);
});
