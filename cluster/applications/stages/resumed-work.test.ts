import t from "tap";
import { Interpreter } from "../../../nemesis/actor/interpreter.ts";
import { createFakeCluster } from "../../../nemesis/testing/fake-cluster.ts";
import type { StagesOptions } from "../../run/lifecycle/stages/stages-options.ts";
import { resumesWork } from "./resumed-work.ts";

/** The result, and the second at which it was known. */
function watch(pending: ((ms: number) => unknown) | null, isSettled?: (ms: number) => boolean) {
  const { clock } = createFakeCluster();
  const nowMs = () => clock.now() / 1e6;
  const drained = pending && [{ name: "drained", place: "", nodes: ["n1"], run: "q", expect: "0" }];
  const watchNewCalls = () => (done: (is: unknown) => void) => done(isSettled?.(nowMs()));
  const options = {
    clock,
    isOver: () => false,
    actors: { recoveryMs: 10_000, lookups: isSettled && { watchNewCalls } },
    system: { commandChecks: drained && { drained }, timeouts: { drainMs: 20_000 } },
    runCheck: (_node: string, _run: string, done: (outcome: object) => void) =>
      done({ output: String(pending?.(nowMs())) }),
  } as unknown as StagesOptions;
  let outcome: unknown;
  function* run() {
    outcome = [yield* resumesWork(options), Math.floor(nowMs() / 1000)];
  }
  new Interpreter(clock).spawn(run());
  clock.run(60_000);
  return outcome;
}

t.test("a queue must shrink once, however long it is", async (t) => {
  t.same(
    watch((ms) => (ms < 5000 ? 100 + ms : 90)),
    [true, 5],
  );
  t.same(
    watch((ms) => 100 + ms),
    [false, 20],
  );
});

t.test("a new call must reach its final state", async (t) => {
  t.same(
    watch(null, (ms) => ms > 3000),
    [true, 3],
  );
  t.same(
    watch(
      () => 0,
      () => false,
    ),
    [false, 20],
  );
});

t.test("without a count or a lookup, nothing shows that work is stuck", async (t) => {
  t.same(
    watch(() => "busy"),
    [true, 0],
  );
  t.same(watch(null), [true, 0]);
});
