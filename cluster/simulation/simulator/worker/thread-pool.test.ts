import t from "tap";
import type { SimRun } from "../../../run/run-request.ts";
import { ThreadPool } from "./thread-pool.ts";

/** Seed 0 fails its thread. */
function fakePool() {
  const threads = { started: 0, closed: 0 };
  const pool = new ThreadPool(() => {
    threads.started++;
    return {
      run: async (_task, { seed }) =>
        seed === 0 ? Promise.reject(new Error("broken")) : ({} as never),
      close: async () => threads.closed++,
    };
  });
  const { signal } = new AbortController();
  const run = (seed: number, durationMs = 1000, hasDetails = true) => {
    const system = { deployment: { kind: "program", module: "" } };
    const what = { system, workload: { durationMs }, drainSignal: signal, abortSignal: signal };
    return pool.run(what as SimRun, { kind: "memory", seed, hasDetails });
  };
  return { pool, threads, run };
}

t.test("threads start on demand, and are reused until `closeIdle`", async (t) => {
  const { pool, threads, run } = fakePool();
  await Promise.all([run(1), run(2)]);
  await run(3);
  t.same(threads, { started: 2, closed: 0 });
  await pool.closeIdle();
  await run(4);
  t.same(threads, { started: 3, closed: 2 });
});

t.test("the next run gets the thread that was started early", async (t) => {
  const { pool, threads, run } = fakePool();
  pool.startEarly();
  pool.startEarly();
  t.equal(threads.started, 1);
  await run(1);
  t.same(threads, { started: 1, closed: 0 });
});

t.test("a thread is not reused after an error or a long run", async (t) => {
  const { threads, run } = fakePool();
  await t.rejects(run(0), /broken/);
  await run(1, 3_600_000);
  t.same(threads, { started: 2, closed: 2 });
});

t.test("the long runs of a sweep share a thread, which no short run gets", async (t) => {
  const { threads, run } = fakePool();
  for (const durationMs of [1000, 3_600_000, 3_600_000, 1000]) await run(1, durationMs, false);
  t.same(threads, { started: 3, closed: 2 });
});
