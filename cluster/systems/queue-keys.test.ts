import { join } from "node:path";
import { checkers, models, type Op } from "porcupine-ts";
import t, { type Test } from "tap";
import { sentenceFor } from "../../reports/explanation/run-sentence.ts";
import { pieces } from "../../reports/testing/sentence-pieces.ts";
import { defaultWorkload } from "./default-workload.ts";
import { readSystem } from "./read-system.ts";

/** Enqueues a and b, then dequeues these messages. */
function historyOf(delivered: readonly string[]): Op[] {
  const calls = [
    ...["a", "b"].map((value) => ({ f: "enqueue", value })),
    ...delivered.map((value) => ({ f: "dequeue", value })),
  ];
  return calls
    .flatMap(({ f, value }) => [
      { type: "invoke" as const, f, ...(f === "enqueue" && { value }) },
      { type: "ok" as const, f, value },
    ])
    .map((op, index) => ({ ...op, index, time: index * 1e9, process: 0, key: "q" }));
}

/** The headline of a default run with this history, or "valid". */
function headline(t: Test, line: string, delivered: readonly string[]): string {
  const keys = ["system: s", "image: s", "port: 1", "model: queue", "client: ./client"];
  const text = [...keys, "operations: [enqueue, dequeue]", line].join("\n");
  const file = join(t.testdir({ "s.yaml": text }), "s.yaml");
  const system = readSystem(file, new Map(Object.entries(models)));
  const [{ checker, ...options }] = defaultWorkload(system)["check"] as [{ checker: "queue" }];
  const ops = historyOf(delivered);
  const budget = { stepsMax: Infinity, configurationsMax: Infinity, shouldStop: () => false };
  const result = checkers[checker]?.check(ops, options, budget);
  if (result?.verdict !== "invalid") return String(result?.verdict);
  const checks = [{ ...result, checker, options, tookMs: 0 }];
  return sentenceFor({ ...pieces, faults: [], ops, checks });
}

t.test("the headline of a redelivery names the key that allows it", async (t) => {
  const twice = ["a", "a", "b"];
  t.match(
    headline(t, "", twice),
    /"a" was delivered 2 times\. If the queue may requeue and redeliver messages, set `delivery: at-least-once`\.$/,
  );
  t.match(headline(t, "order: any", twice), "set `delivery: at-least-once`");
  t.equal(headline(t, "delivery: at-least-once", twice), "valid");
});

t.test("the headline of a reordering names the key that allows it", async (t) => {
  const swapped = ["b", "a"];
  t.match(headline(t, "", swapped), /"b" was delivered before "a", .* set `order: any`\.$/);
  t.match(headline(t, "delivery: at-least-once", swapped), "set `order: any`");
  t.equal(headline(t, "order: any", swapped), "valid");
});

t.test("each key overrides its half of consistency: eventual", async (t) => {
  const eventual = "consistency: eventual\n";
  t.equal(headline(t, eventual, ["b", "b", "a"]), "valid");
  t.match(headline(t, `${eventual}order: fifo`, ["b", "a"]), "set `order: any`");
  t.match(headline(t, `${eventual}delivery: exactly-once`, ["a", "a"]), "delivered 2 times");
});
