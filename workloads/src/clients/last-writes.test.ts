import type { Op } from "porcupine-ts";
import t from "tap";
import type { CustomOperation } from "../../../cluster/interfaces/custom-operations.ts";
import type { Completion } from "../../../cluster/interfaces/system.ts";
import { createRng } from "../../../cluster/interfaces/utilities/rng.ts";
import { Interpreter as Routines } from "../../../nemesis/actor/interpreter.ts";
import { models } from "../models/models.ts";
import { acknowledge, type ClientsSetup, runClients, type Sent } from "../testing/run-clients.ts";
import { objectsOf } from "./application/objects.ts";
import { createGenerator } from "./generator.ts";
import { followInterruptedWrites } from "./interrupted-writes.ts";
import type { LastWrites } from "./run-lines.ts";

const locked: Completion = { type: "info", error: "500 locked" };

/** After a load of 10 s, writes to all of its objects with a limit of 5 s. */
function writeLast(
  setup: ClientsSetup,
  respond: (sent: Sent, objects: readonly string[]) => Completion | undefined = () => undefined,
) {
  let objects: string[] = [];
  const run = runClients({
    ...setup,
    workload: { durationMs: 10_000, ...setup.workload },
    respond: (sent, count) =>
      (objects.length > 0 && respond(sent, objects)) || acknowledge(sent, count),
  });
  const all = run.sent.flatMap((write) =>
    objectsOf(write, setup.custom).map((object) => [object, { object, write }] as const),
  );
  const targets = [...new Map(all).values()];
  objects = targets.map(({ object }) => object);
  const before = { ops: run.ops.length, sent: run.sent.length, counts: run.interpreter.counts() };
  const dueNs = run.clock.now() + 5e9;
  const plan = { targets, isDue: () => run.clock.now() >= dueNs, isOver: () => false };
  let outcome: LastWrites | undefined;
  function* write() {
    outcome = yield* run.interpreter.runLastWrites(plan);
  }
  new Routines(run.clock).spawn(write());
  run.clock.run(10_000);
  return { ...run, objects, before, outcome, late: run.sent.slice(before.sent) };
}

t.test("every model writes to each object, and the history stays as it was", async (t) => {
  for (const model of Object.keys(models)) {
    const { outcome, objects, before, ops, interpreter } = writeLast({ model });
    t.strictSame(outcome, { served: objects.length, stuck: [], servesOthers: false }, model);
    t.strictSame([ops.length, interpreter.counts()], [before.ops, before.counts], model);
  }
});

t.test("an object that keeps failing is retried through all nodes until the limit", async (t) => {
  const { outcome, late } = writeLast({}, ({ key }) => (key === "k1" ? locked : undefined));
  const attempts = late.filter(({ key }) => key === "k1");

  t.strictSame(outcome, {
    served: 4,
    stuck: [{ object: "k1", f: "write", error: "500 locked" }],
    servesOthers: true,
  });
  t.ok(Number(attempts.at(-1)?.atMs) - Number(attempts[0]?.atMs) >= 5000);
  t.equal(new Set(attempts.map(({ node }) => node)).size, 3);
});

t.test("a rejection, a lock that expires and a broken node leave nothing stuck", async (t) => {
  const stuckWith = (respond: (sent: Sent) => Completion | undefined) =>
    writeLast({}, respond).outcome?.stuck;

  t.strictSame(
    stuckWith(() => ({ type: "fail", rejected: true, error: "sold out" })),
    [],
  );
  t.strictSame(
    stuckWith(({ atMs }) => (atMs < 16_900 ? locked : undefined)),
    [],
  );
  t.strictSame(
    stuckWith(({ node }) => (node === 0 ? locked : undefined)),
    [],
  );
});

t.test("a system that serves no write at all has no other object", async (t) => {
  t.match(writeLast({}, () => locked).outcome, { served: 0, servesOthers: false });
});

t.test("a custom operation takes the same id again, with new unique values", async (t) => {
  const write = { hasKey: false, isReadOnly: false, isFinal: false, weight: 1 };
  const id = { kind: "earlier", f: "open", path: ["result", "token"] } as const;
  const custom = new Map<string, CustomOperation>([
    ["open", { ...write, args: {} }],
    ["edit", { ...write, args: { id, text: { kind: "unique" } } }],
  ]);
  const operations = [...custom.keys()].map((f) => ({ f, weight: 1 }));
  const { outcome, objects, sent } = writeLast(
    { model: "custom", custom, workload: { operations } },
    ({ value }, [first]) => (String(Object(value).id) === first ? locked : undefined),
  );
  const texts = sent.flatMap(({ value }) => Object(value).text ?? []);

  t.match(outcome, {
    served: objects.length - 1,
    stuck: [{ object: objects[0], f: "edit" }],
    servesOthers: true,
  });
  t.equal(new Set(texts).size, texts.length);
});

t.test("an operation that fails the second time on any object leaves nothing stuck", async (t) => {
  const write = { hasKey: false, isReadOnly: false, isFinal: false, weight: 1 };
  const id = { kind: "earlier", f: "open", path: ["result", "token"] } as const;
  const custom = new Map<string, CustomOperation>([
    ["open", { ...write, args: {} }],
    ["close", { ...write, args: { id } }],
  ]);
  const operations = [
    { f: "open", weight: 9 },
    { f: "close", weight: 1 },
  ];
  const closed = new Set<string>();
  const { outcome } = writeLast(
    { model: "custom", custom, workload: { operations } },
    ({ value }, objects) => {
      const object = String(Object(value).id);
      const isGone = objects.includes(object) || closed.has(object);
      closed.add(object);
      return isGone ? { type: "info", error: "404" } : undefined;
    },
  );
  t.strictSame(outcome, { served: 0, stuck: [], servesOthers: false });
});

t.test("a fault interrupts the writes in flight, and those whose outcome it hides", async (t) => {
  const interrupted = followInterruptedWrites(
    createGenerator(models.register.load, "register", createRng(1)),
  );
  const client = (process: number, type: string, key: string, f = "write") =>
    interrupted.push({ process, type, f, key } as Op);
  const write = (key: string, type: string, f = "write") => {
    for (const one of ["invoke", type]) client(0, one, key, f);
  };
  const fault = (f: string, id: string) =>
    interrupted.push({ process: "nemesis", type: "info", f, value: { id } } as Op);

  write("before", "info");
  client(1, "invoke", "in-flight");
  fault("inject", "kill-1");
  client(1, "ok", "in-flight");
  write("served", "ok");
  write("refused", "fail");
  write("read", "info", "read");
  write("lost", "info");
  fault("healed", "kill-1");
  write("after", "info");
  t.strictSame(
    interrupted.targets().map(({ object }) => object),
    ["lost", "in-flight"],
  );

  fault("inject", "pause-2");
  for (let at = 0; at < 500; at++) write(`k${at}`, "info");
  const objects = interrupted.targets().map(({ object }) => object);
  t.equal(objects.length, 100);
  t.ok(objects.includes("in-flight"), "a long outage does not displace the other faults");
});
