import t from "tap";
import { createRandom } from "../../testing/random.ts";
import { done, failed, lost, script, unlimited } from "../../testing/script.ts";
import { checker } from "./queue.ts";

type Steps = ReturnType<typeof done>;

const enqueue = (...values: string[]): Steps => values.flatMap((v) => done(0, "enqueue", v));
const dequeue = (...values: string[]): Steps =>
  values.flatMap((value) => done(1, "dequeue", undefined, value));
const empty = failed(1, "dequeue", undefined, "empty");
const atLeastOnce = { delivery: "at-least-once" };
const check = (options: Record<string, string>, ...steps: Steps[]) =>
  checker.check(script(...steps.flat()), options, unlimited);

t.test(
  "an anomaly that an option allows names that option, and the option allows it",
  async (t) => {
    const cases: Record<string, readonly [key: string, value: string, ...Steps[]]> = {
      duplicate: ["delivery", "at-least-once", enqueue("a"), dequeue("a", "a")],
      hidden: ["delivery", "at-least-once", enqueue("a"), empty, dequeue("a")],
      held: ["delivery", "at-least-once", enqueue("a", "b"), dequeue("a"), empty, enqueue("c")],
      requeued: [
        "delivery",
        "at-least-once",
        enqueue("a", "b"),
        lost(2, "dequeue"),
        dequeue("b", "a"),
      ],
      reordered: ["order", "any", enqueue("a", "b"), dequeue("b", "a")],
      "left behind": ["order", "any", enqueue("a", "b"), dequeue("b")],
    };
    for (const [name, [key, value, ...steps]] of Object.entries(cases)) {
      const { verdict, summary, anomalies } = check({}, ...steps);
      t.equal(verdict, "invalid", name);
      t.match(summary, `set \`${key}: ${value}\``, name);
      t.match(anomalies[0]?.reason, `set \`${key}: ${value}\``, name);
      t.equal(check({ [key]: value }, ...steps).verdict, "valid", name);
    }
  },
);

t.test("a loss is listed before redeliveries, and names no option", async (t) => {
  const { anomalies, summary, stats } = check({}, enqueue("a", "b"), dequeue("a", "a"), empty);
  t.same(
    anomalies.map(({ kind }) => kind),
    ["lost-write", "duplicate"],
  );
  t.notMatch(summary, "set `");
  t.match(stats, { totals: { lostWrites: { count: 1, keys: 1, isExact: true } } });
});

t.test("each interrupted dequeue explains one message that came late", async (t) => {
  const [sent, unknown] = [enqueue("a", "b", "c"), lost(2, "dequeue")];
  const reset = failed(3, "dequeue", undefined, "connection reset");

  t.match(check(atLeastOnce, sent, reset, dequeue("b", "a", "c")), {
    verdict: /^valid$/,
    summary: "1 arrived late and may have been requeued",
  });
  t.match(check(atLeastOnce, sent, unknown, reset, dequeue("c", "a", "b")), { verdict: /^valid$/ });
  t.match(check(atLeastOnce, sent, lost(2, "drain"), dequeue("c", "a", "b")), {
    verdict: /^valid$/,
  });
  t.match(check(atLeastOnce, sent, unknown, dequeue("c", "a", "b")), {
    verdict: "invalid",
    summary: "order: any",
    stats: { requeued: 1, overtaken: 1 },
  });
  const tooLate = check(atLeastOnce, sent, dequeue("b"), unknown, dequeue("a"));
  t.equal(tooLate.verdict, "invalid", "the dequeue began after the message was overtaken");
});

t.test("a FIFO broker that requeues unacknowledged messages passes", async (t) => {
  const random = createRandom(7);
  let requeued = 0;
  for (let round = 0; round < 300; round++) {
    const [ready, held, steps]: [string[], string[], Steps[]] = [[], [], []];
    for (let step = 0; step < 40; step++) {
      const choice = random.below(10);
      if (choice < 4) {
        ready.push(`v${step}`);
        steps.push(enqueue(`v${step}`));
      } else if (choice === 4) {
        ready.splice(random.below(2) * ready.length, 0, ...held.splice(0, 1));
      } else {
        const message = ready.shift();
        if (message === undefined) steps.push(empty);
        else if (choice === 5) steps.push(lost(10 + step, "dequeue"));
        else if (choice === 6) steps.push(failed(1, "dequeue", undefined, "reset"));
        else steps.push(dequeue(message));
        if (message !== undefined && choice <= 7) held.push(message);
      }
    }
    const { verdict, summary, stats } = check(atLeastOnce, ...steps, enqueue("last"));
    if (verdict === "invalid") t.fail(`round ${round}: ${summary}`);
    requeued += Number(stats?.["requeued"]);
  }
  t.ok(requeued > 100, `${requeued} messages came late`);
});
