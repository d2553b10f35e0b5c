import t from "tap";
import type { Act, Step } from "../../plan/nemesis-spec.ts";
import { beginRun } from "../../testing/begin-run.ts";

// The leader of the fake cluster is n1, or n2 while n1 is paused.

const now = { from: 0, to: 0 };
const after = (ms: number): Pick<Step, "afterMs"> => ({ afterMs: { from: ms, to: ms } });
const pause = (id: string, nodes: string): Pick<Step, "act"> => ({
  act: { kind: "inject", id, fault: "pause", parameters: { nodes } } satisfies Act,
});
const heal = (id: string): Pick<Step, "act"> => ({ act: { kind: "heal", id } });

t.test("steps run in order, and can name the old and the new leader", async (t) => {
  const steps: Step[] = [
    { ...after(1000), ...pause("freeze", "leader") },
    { until: "new leader", ...after(500), ...pause("sleep", "new-leader") },
    { ...after(100), ...heal("freeze") },
    { ...after(50), ...heal("sleep") },
  ];
  const run = beginRun({ steps });
  const [freeze, sleep] = run.finish();
  t.match(freeze, { id: "freeze-1", fault: "pause", targets: ["n1"], healed: true });
  t.match(sleep, { id: "sleep-1", targets: ["n2"], healed: true });
  t.same(run.cluster.calls, ["pause n1", "pause n2", "resume n1", "resume n2"]);
  t.ok(run.cluster.isWhole());
});

t.test(
  "a step heals on time even if no probe has seen the effect, and the fault is then unverified",
  async (t) => {
    const steps: Step[] = [
      { ...after(1000), ...pause("short", "leader") },
      { ...after(100), ...heal("short") },
    ];
    const [short] = beginRun({ steps }).finish();
    const lastedMs = ((short?.healBeganAt ?? 0) - (short?.injectedAt ?? 0)) / 1e6;
    t.ok(lastedMs >= 100 && lastedMs < 150, `${lastedMs} ms`);
    t.match(short, { effective: null, healed: true });
  },
);

t.test("steps repeat, and leftover faults are healed before each repetition", async (t) => {
  const steps: Step[] = [{ afterMs: now, ...pause("freeze", "leader") }];
  const records = beginRun({ steps, everyMs: { from: 5000, to: 5000 } }).finish();
  t.ok(records.length >= 3, `${records.length} times`);
  t.ok(records.every(({ effective, healed }) => effective === true && healed === true));
  const ids = records.map(({ id }) => id);
  t.same(ids.slice(0, 3), ["freeze-1", "freeze-2", "freeze-3"]);
});

t.test("steps that name nodes need no leader, whatever their id, and others wait", async (t) => {
  const leaderless = (steps: Step[]): ReturnType<typeof beginRun> => {
    const run = beginRun({ steps });
    // No node is connected to a majority, so there is no leader.
    for (const node of ["n3", "n4", "n5"]) run.cluster.control.kill(node, () => undefined);
    return run;
  };
  t.match(leaderless([{ ...after(1000), ...pause("freeze-follower", "n2") }]).finish(), [
    { targets: ["n2"], effective: true },
  ]);
  t.same(leaderless([{ ...after(1000), ...pause("freeze", "leader") }]).finish(), []);
});

t.test("a step without a target is skipped with a reason, and the next step runs", async (t) => {
  const steps: Step[] = [
    { afterMs: now, ...pause("nobody", "n9") },
    { afterMs: now, ...pause("somebody", "follower") },
  ];
  const records = beginRun({ steps }).finish();
  t.match(records, [{ skipped: "unknown node n9" }, { skipped: null, effective: true }]);
});

t.test("nothing begins once the run is over, and everything is healed", async (t) => {
  const steps: Step[] = [
    { afterMs: now, ...pause("freeze", "leader") },
    { ...after(60_000), ...pause("late", "leader") },
  ];
  const run = beginRun({ steps }, { durationMs: 10_000 });
  t.match(run.finish(), [
    { id: "freeze-1", healed: true },
    { id: "late-1", injectedAt: null },
  ]);
  t.ok(run.cluster.isWhole());
});
