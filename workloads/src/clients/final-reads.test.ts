import t from "tap";
import type { Completion, Invocation } from "../../../cluster/interfaces/system.ts";
import { createVirtualClock } from "../../../nemesis/testing/virtual-clock.ts";
import { runFinalReads } from "./final-reads.ts";
import type { Generator } from "./generator.ts";
import type { FinalReadsOutcome } from "./run-lines.ts";
import { createWorkers, type Team } from "./workers.ts";

const read = { f: "read", key: "k0" };
const dequeue = { f: "dequeue", key: "k0" };
const ok: Completion = { type: "ok" };
const refused: Completion = { type: "fail", error: "refused" };

type Call = { readonly count: number; readonly thread: number; readonly timeoutMs: number };

/** Three clients do the reads, with a limit of 10 s. Each response takes 100 ms. */
function readAll(reads: readonly Invocation[], respond: (call: Call) => Completion) {
  const clock = createVirtualClock();
  let count = 0;
  let end: (FinalReadsOutcome & { count: number; seconds: number }) | undefined;
  const workers = createWorkers({
    clock,
    timeoutMs: 500,
    originNs: 0,
    record: () => undefined,
    generator: { observe: () => undefined } as Partial<Generator> as Generator,
    openClient: (_process, thread, timeoutMs) => ({
      close: () => undefined,
      invoke: (_read, done) => {
        const completion = respond({ count: ++count, thread, timeoutMs });
        clock.setTimer(100, () => done(completion));
      },
    }),
  });
  runFinalReads({
    workers,
    threads: [0, 1, 2].map(() => workers.add({ group: { name: "" } } as Team)),
    clock,
    reads,
    timeoutMs: 500,
    withinMs: 10_000,
    onEnd: (outcome) => {
      end = { ...outcome, count, seconds: Math.floor(clock.now() / 1e9) };
    },
  });
  clock.run(100_000);
  return end;
}

t.test("a read is retried until it succeeds or the limit passes", async (t) => {
  t.match(
    readAll([read], () => ok),
    { total: 1, failed: 0, count: 1 },
  );
  t.match(
    readAll([read], ({ count }) => (count < 20 ? refused : ok)),
    { failed: 0, count: 20 },
  );
  t.match(
    readAll([read], () => refused),
    { failed: 1, seconds: 10 },
  );
});

t.test("the limit does not cut off many reads that succeed", async (t) => {
  const reads = Array.from({ length: 600 }, (_, at) => ({ f: "read", key: `k${at}` }));

  t.match(
    readAll(reads, () => ok),
    { total: 600, failed: 0, seconds: 20 },
  );
});

t.test("a retry goes to another client, and waits longer after a timeout", async (t) => {
  const slow = ({ timeoutMs }: Call): Completion => (timeoutMs < 2000 ? { type: "info" } : ok);

  t.match(
    readAll([read], ({ thread }) => (thread < 2 ? refused : ok)),
    { failed: 0, count: 3 },
  );
  t.match(readAll([read], slow), { failed: 0, count: 3 });
});

t.test("a queue is read until it is empty, unless it only repeats itself for 30 s", async (t) => {
  const responses = [ok, ok, refused, ok, { type: "fail", error: "empty" } as const];

  t.match(
    readAll([dequeue], ({ count }) => responses[count - 1] ?? ok),
    { failed: 0, count: 5 },
  );
  t.match(
    readAll([dequeue], () => ok),
    { failed: 0, undrained: 1, seconds: 30 },
  );
});
