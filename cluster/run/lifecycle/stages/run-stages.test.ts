import type { Op } from "porcupine-ts";
import t from "tap";
import { Interpreter, resultOf } from "../../../../nemesis/actor/interpreter.ts";
import { createFakeCluster } from "../../../../nemesis/testing/fake-cluster.ts";
import { LostSessions } from "../../../../workloads/src/clients/application/lost-sessions.ts";
import type { JournalLine } from "../../../../workloads/src/clients/recorder.ts";
import { runStages } from "./run-stages.ts";

t.test("the history has the probes for a lost session before the final reads", async (t) => {
  const { clock } = createFakeCluster();
  const lostSessions = new LostSessions(() => ({
    invoke: (_, done) => done({ type: "ok", value: "acknowledged" }),
    close: () => undefined,
  }));
  for (const [index, type] of ["invoke", "ok"].entries())
    lostSessions.push({ index, type, time: 0, process: 0, f: "note", user: 0, session: 1 } as Op);
  const evidence = [
    { missing: [0], applied: [], shows: () => resultOf<boolean>((done) => done(false)) },
  ];
  new Interpreter(clock).spawn(
    lostSessions.findUndecided({ evidence, limitMs: 1, isOver: () => false }),
  );
  const order: string[] = [];
  const proceed = (next?: () => void) => next?.();
  const actors = {
    lostSessions,
    failure: { error: null },
    events: { stop: proceed },
    leadership: {},
    nemesis: { stop: proceed, records: () => [] },
    recorder: { record: ({ type, f }: JournalLine) => order.push(`${type} ${f}`) },
    interpreter: { start: proceed, runFinalReads: () => order.push("final reads") },
  };
  const workload = {
    check: [{ checker: "liveness" }],
    nemesis: { faults: [] },
    after: { settleMs: 0, readEveryKey: true },
  };
  const context = {
    terms: { topology: { groups: [] } },
    system: {},
    isOver: () => false,
    demandLiveness: proceed,
  };

  runStages({ ...context, clock, actors, workload } as never, proceed);
  clock.run(10_000);

  t.same(order, ["invoke note", "info note", "final reads"]);
});
