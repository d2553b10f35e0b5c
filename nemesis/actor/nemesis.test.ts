import t from "tap";
import { sweepSize } from "../../checker/testing/sweeps.ts";
import type { Effect } from "../effect.ts";
import type { Fault } from "../fault.ts";
import { scriptOf } from "../plan/format-schedule.ts";
import type { ScriptStep } from "../plan/nemesis-spec.ts";
import { isolate } from "../targets/partition-shapes.ts";
import { beginRun, entry, everything, faults } from "../testing/begin-run.ts";
import { fiveNodes } from "../testing/fake-cluster.ts";
import { type FaultRecord, faultRecords } from "../verdict/fault-records.ts";
import { Leadership } from "../verdict/leadership.ts";

/** Raft does not survive these faults, so `faultLimits: within` skips them. */
const beyond = new Set(["wipe"]);

t.test("every type of fault takes effect and is fully healed at the end", async (t) => {
  for (let seed = 0; seed < sweepSize(10); seed++) {
    const run = beginRun({ faults: everything }, { seed, durationMs: 120_000 });
    const records = run.finish();

    for (const kind of [...faults.keys()].filter((kind) => !beyond.has(kind))) {
      // These need an application, which leaves/pace-edges.test.ts has.
      if (faults.get(kind)?.onEdge) continue;
      const own = records.filter(({ fault }) => fault === kind);
      t.ok(
        own.some(({ effective }) => effective === true),
        `seed ${seed}: ${kind}`,
      );
    }
    const left = records.filter(({ healed, skipped }) => healed !== true && skipped === null);
    t.same(
      left.map(({ id, evidence }) => `${id} ${evidence}`),
      [],
      `seed ${seed}: all healed`,
    );
    t.ok(run.cluster.isWhole(), `seed ${seed}: whole`);
  }
});

t.test("only the frame faults that the driver supports are recorded", async (t) => {
  const ofLoss = (loss: number): readonly FaultRecord[] =>
    beginRun(
      { faults: [entry("lossy-links", { loss, duplicates: 100 }, [9000, 3000])] },
      { lacks: ["double-frames"] },
    ).finish();
  t.match(ofLoss(200)[0], { effective: true, detail: { lossPermille: 200 } });
  t.notOk(ofLoss(200).some(({ detail }) => "duplicatePermille" in detail));
  t.match(ofLoss(0)[0], { skipped: "this driver cannot duplicate messages" });
});

t.test("the same seed gives the same lines", async (t) => {
  const [one, other] = [5, 5].map((seed) => {
    const run = beginRun({ faults: everything }, { seed });
    run.finish();
    return run.lines;
  });
  t.same(one, other);
  t.ok((one?.length ?? 0) > 20);
});

t.test("stop heals everything at any moment, and calls back every caller", async (t) => {
  for (let stopMs = 0; stopMs < 20_000; stopMs += 331) {
    const run = beginRun({ faults: everything }, { seed: stopMs });
    const calls: string[] = [];
    run.cluster.clock.run(stopMs);

    run.nemesis.stop(() => calls.push("first"));
    run.nemesis.stop(() => calls.push("second"));
    run.cluster.clock.run(60_000);
    run.nemesis.stop(() => calls.push("third"));

    t.same(calls, ["first", "second", "third"], `stopped at ${stopMs} ms`);
    t.ok(run.cluster.isWhole(), `stopped at ${stopMs} ms: whole`);
    const callCount = run.cluster.calls.length;
    run.cluster.clock.run(60_000);
    t.equal(run.cluster.calls.length, callCount, "nothing happens afterwards");
  }
});

t.test(
  "a majority is lost when an inject begins and regained when the heal is complete",
  async (t) => {
    const run = beginRun({ faults: [entry("kill", { nodes: "majority" }, [15_000, 3000])] });
    run.finish();

    const lines = run.lines.map(({ f, value }) =>
      f === "quorum" ? `${f} ${value["majority"]}` : f,
    );
    const once = ["inject", "quorum false", "injected", "heal", "healed", "quorum true", "judge"];
    t.same(lines, [...once, ...once].slice(0, lines.length));
    t.ok(lines.length >= once.length);
  },
);

t.test(
  "a fault without a target is retried until its window ends, then skipped with a reason",
  async (t) => {
    const run = beginRun(
      {
        faults: [
          entry("kill", { nodes: "all" }, [1, 26_000]),
          entry("pause", { nodes: "leader" }, [5000, 3000]),
        ],
      },
      { seed: 4 },
    );
    const records = run.finish();
    const skipped = records.filter(({ skipped }) => skipped !== null);
    t.ok(skipped.length >= 3);
    for (const record of skipped) {
      t.match(record, { fault: "pause", skipped: "no leader known", injectedAt: null });
    }
  },
);

t.test("a fault that can never take effect does not fill a long run with retries", async (t) => {
  const unseen = entry("clock", { offset: 5 }, [500, 100]);
  const [one, four] = [60_000, 240_000].map(
    (durationMs) => beginRun({ faults: [unseen] }, { durationMs }).finish().length,
  ) as [number, number];
  t.ok(one > 120, `${one} records: it is tried again`);
  t.ok(four < 6 * one, `${four} records in four times ${one}`);
});

t.test("a target that appears within the window is taken", async (t) => {
  const found = [];
  for (let seed = 0; seed < 20; seed++) {
    const run = beginRun(
      {
        faults: [
          entry("kill", { nodes: "all" }, [20_000, 3000]),
          entry("pause", { nodes: "leader" }, [20_000, 9000]),
        ],
      },
      { seed },
    );
    const records = run.finish();
    found.push(...records.filter(({ fault, effective }) => fault === "pause" && effective));
  }
  t.ok(found.length >= 15, `${found.length} of 20`);
});

t.test("without overlap one instance is finished before the next begins", async (t) => {
  const run = beginRun({ faults: everything, overlap: false }, { durationMs: 60_000, seed: 3 });
  const records = run.finish();

  t.ok(records.filter(({ effective }) => effective).length >= 5);
  let active = 0;
  for (const { f } of run.lines) {
    if (f === "inject") active += 1;
    if (f === "judge") active -= 1;
    t.ok(active <= 1);
  }
});

t.test("a failed inject is healed and recorded", async (t) => {
  const run = beginRun({ faults: [entry("pause", { nodes: "minority" }, [30_000, 3000])] });
  let pauseCount = 0;
  run.cluster.failing = (call) => {
    if (!call.startsWith("pause")) return null;
    pauseCount += 1;
    return pauseCount === 2 ? new Error("engine says no") : null;
  };
  const [record] = run.finish();
  t.match(record, { effective: false, healed: true, evidence: /engine says no/ });
  t.ok(run.cluster.isWhole());
});

t.test("a heal that fails for a while is tried again", async (t) => {
  const run = beginRun({ faults: [entry("pause", { nodes: "leader" }, [30_000, 3000])] });
  let failures = 0;
  run.cluster.failing = (call) =>
    call.startsWith("resume") && failures++ < 4 ? new Error("busy") : null;
  const [record] = run.finish();
  t.match(record, { effective: true, healed: true });
});

t.test("an effect that outlives its heal is recorded as not healed", async (t) => {
  const pause = faults.get("pause");
  if (pause === undefined) throw new Error("there is a fault pause");
  const stuck: Fault = { ...pause, heal: (_context, _instance, done) => done(null) };
  const spec = { faults: [entry("pause", { nodes: "leader" }, [60_000, 3000])] };
  const [record] = beginRun(spec, { known: new Map([["pause", stuck]]) }).finish();
  t.match(record, { effective: true, healed: false });
});

t.test("the nemesis waits for a system that restarts slowly after a kill", async (t) => {
  const kill = faults.get("kill");
  if (kill === undefined) throw new Error("there is a fault kill");
  const slow: Fault = {
    ...kill,
    heal: (context, instance, done) => {
      context.clock.setTimer(40_000, () => kill.heal(context, instance, () => undefined));
      done(null);
    },
  };
  const spec = { faults: [entry("kill", { nodes: "leader" }, [60_000, 3000])] };
  const known = new Map([...faults, ["kill", slow]]);
  t.match(beginRun(spec, { known }).finish(), [{ effective: true, healed: true }]);

  const script = scriptFrom([
    ["clock", 2000, 6000, { skewed: [{ node: "n1", setting: { offsetMs: 9000, rate: 1 } }] }],
    ["kill", 5000, 9000, { down: ["n1"] }],
  ]);
  t.match(
    beginRun({ script }, { known }).finish(),
    [{ healed: true }, { healed: true }],
    "another fault of that node waits too",
  );
});

t.test("a failing heal waits for a restart, but two heals never wait for each other", async (t) => {
  /** Kills n1 during another fault, whose heal fails until n1 is back. */
  const healed = (restart: "slow" | "never" | "fails", effect: object) => {
    const [kill, other] = [faults.get("kill") as Fault, faults.get("partition") as Fault];
    let isBack = false;
    const known = new Map(faults);
    known.set("kill", {
      ...kill,
      heal(context, instance, done) {
        if (restart === "slow")
          context.clock.setTimer(40_000, () => kill.heal(context, instance, () => (isBack = true)));
        done(restart === "fails" ? new Error("cannot start") : null);
      },
    });
    known.set("partition", {
      ...other,
      needs: "exec",
      effectOf: ({ effect }) => effect,
      heal: (context, instance, done) =>
        isBack ? other.heal(context, instance, done) : done(new Error("n1 is down")),
      healAgain: (_context, _instance, done) => done(null),
    });
    const script = scriptFrom([
      ["partition", 2000, 10_000, { ...isolated, ...effect }],
      ["kill", 5000, 9000, { down: ["n1"] }],
    ]);
    const records = beginRun({ script }, { known, durationMs: 300_000 }).finish();
    return records.map((record) => record.healed);
  };

  t.same(healed("slow", { impaired: ["n1"] }), [true, true]);
  for (const restart of ["never", "fails"] as const)
    for (const mark of ["impaired", "paused", "down"])
      t.same(healed(restart, { [mark]: ["n1"] }), [false, false], `${restart}, ${mark}`);
});

t.test("the nemesis does not wait to heal unreachable nodes", async (t) => {
  const run = beginRun({ faults: everything }, { durationMs: 60_000 });
  run.cluster.clock.run(30_000);
  run.cluster.failing = () => new Error("the engine has not answered");
  let isDone = false;
  run.nemesis.giveUpHealing();
  run.nemesis.stop(() => {
    isDone = true;
  });
  run.cluster.clock.run(5000);
  t.ok(isDone);
  const begun = faultRecords(run.lines).filter(({ skipped }) => skipped === null);
  t.ok(begun.some(({ healed }) => healed === false));
  t.notOk(
    begun.some(({ healed }) => healed === null),
    "each has its judgement",
  );
});

t.test("an effect that remains after its heal is healed again", async (t) => {
  const pause = faults.get("pause");
  if (pause === undefined) throw new Error("there is a fault pause");
  let healCount = 0;
  const late: Fault = {
    ...pause,
    heal: (context, instance, done) => {
      healCount += 1;
      if (healCount === 1) done(null);
      else pause.heal(context, instance, done);
    },
  };
  const spec = { faults: [entry("pause", { nodes: "leader" }, [60_000, 3000])] };
  const [record] = beginRun(spec, { known: new Map([["pause", late]]) }).finish();
  t.match(record, { effective: true, healed: true });
  t.equal(healCount, 2);
});

t.test("stop does not wait for the end of a window", async (t) => {
  const run = beginRun({ faults: [entry("pause", { nodes: "leader" }, [1, 26_000])] });
  run.cluster.clock.run(4000);
  let isDone = false;
  run.nemesis.stop(() => {
    isDone = true;
  });
  run.cluster.clock.run(2000);
  t.ok(isDone);
  t.match(faultRecords(run.lines), [{ effective: true, healed: true }]);
});

const isolated = { cut: isolate(fiveNodes, "n1") };

/** Builds a script. Each instance is given as its name, start, end and effect. */
function scriptFrom(steps: readonly (readonly [string, number, number, Effect])[]): ScriptStep[] {
  return steps.flatMap(([fault, fromMs, untilMs, effect], at): ScriptStep[] => {
    const id = `${fault}-${at + 1}`;
    const instance = { targets: ["n1"], detail: {}, effect };
    return [
      { atMs: fromMs, action: "inject", id, fault, instance },
      { atMs: untilMs, action: "heal", id },
    ];
  });
}

t.test("a heal is not reported as failed while another fault hides its targets", async (t) => {
  const script = scriptFrom([
    ["partition", 2000, 6000, isolated],
    ["kill", 4000, 25_000, { down: ["n1"] }],
  ]);
  const records = beginRun({ script }).finish();
  t.match(records, [
    { id: "partition-1", effective: true, healed: true },
    { id: "kill-2", effective: true, healed: true },
  ]);
});

t.test("a link that two partitions cut is probed when the last of them heals", async (t) => {
  const script = scriptFrom([
    ["partition", 2000, 9000, isolated],
    ["partition", 4000, 25_000, { cut: [...isolated.cut, { from: "n2", to: "n3" }] }],
  ]);
  const run = beginRun({ script });
  run.cluster.clock.run(11_000);
  t.match(faultRecords(run.lines), [{ healed: true }, { healed: null }]);
  t.match(run.finish(), [
    { effective: true, healed: true },
    { effective: true, healed: true },
  ]);
});

t.test("a recorded schedule can be replayed exactly", async (t) => {
  const first = beginRun({ faults: everything }, { seed: 8 });
  const happened = first.finish();
  const script = scriptOf(first.nemesis.records());

  const second = beginRun({ script }, { seed: 9 });
  const replayed = second.finish();

  const done = ({ targets, detail, effect, id }: FaultRecord) => ({ targets, detail, effect, id });
  const injected = happened.filter(({ injectedAt }) => injectedAt !== null);
  // The baseline probe takes time in the replay too, and that time differs between faults.
  const byId = (a: FaultRecord, b: FaultRecord): number => (a.id < b.id ? -1 : 1);
  t.same(replayed.sort(byId).map(done), injected.sort(byId).map(done));
  t.ok(second.cluster.isWhole());
});

t.test("a strobing clock is detected, and is correct after the heal", async (t) => {
  const parameters = { nodes: "leader", offset: 60_000, strobe: { from: 200, to: 400 } };
  const run = beginRun({ faults: [entry("clock", parameters, [10_000, 5000])] });
  const records = run.finish();

  t.ok(records.length > 1);
  t.ok(records.every(({ effective, healed }) => effective === true && healed === true));
  const sets = run.cluster.calls.filter((call) => call.startsWith("setClock")).length;
  t.ok(sets > 10 * records.length, `${sets} jumps`);
  t.ok(run.cluster.isWhole());
});

t.test("a sequential schedule repeats if that can yield enough writes for a verdict", async (t) => {
  function passesWith(writes: number): number {
    const leadership = new Leadership(5);
    for (let time = 0; time < writes; time++) {
      for (const type of ["invoke", "ok"] as const)
        leadership.push({ index: time, time, process: 0, type, f: "write", value: time });
    }
    const { cluster, lines } = beginRun(
      { sequential: true, faults: [entry("pause", { nodes: "n1" }, [0, 30_000])] },
      {
        durationMs: Number.POSITIVE_INFINITY,
        sequence: { leadership, recoveryMs: 1000, writesMin: 100, onEnd: () => undefined },
      },
    );
    cluster.clock.run(200_000);
    return lines.filter(({ f }) => f === "inject").length;
  }
  t.same([100, 72, 40, 10].map(passesWith), [1, 3, 2, 1]);
});

t.test("each start of a node is noted with its own time", async (t) => {
  const startsOf = (rollback: boolean) => {
    const upgrade = entry("upgrade", { nodes: [["n1", "n2"]], rollback }, [60_000, 2000]);
    const run = beginRun({ faults: [upgrade] }, { durationMs: 70_000 });
    const count = run.finish().length;
    run.nemesis.startAgain("n3");
    const { starts } = run.nemesis;
    t.equal(new Set(starts.map(({ atNs }) => atNs)).size, starts.length);
    return starts.length / count;
  };

  t.same([startsOf(true), startsOf(false)], [4, 2]);
});
