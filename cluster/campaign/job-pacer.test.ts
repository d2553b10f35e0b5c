import t, { type Test } from "tap";
import { jobPacer, type Pacing } from "./job-pacer.ts";

const gibibyte = 2 ** 30;

/** A machine of two cores and 16 GiB, on which each run has this cost and never ends by itself. */
function machine(t: Test, cost: { cpuShare: number; bytes?: number; othersShare?: number }) {
  let nowMs = 0;
  t.capture(performance, "now", () => nowMs);
  const runs: Pacing[] = [];
  const pacer = jobPacer({ jobs: 8, cores: 2, cpuShare: 0.8 }, () => {
    const usedBytes = runs.length * (cost.bytes ?? 0);
    const cpuShare = Math.min(1, runs.length * cost.cpuShare + (cost.othersShare ?? 0));
    return { cpuShare, usedBytes, spareBytes: 16 * gibibyte - usedBytes };
  });
  return {
    runs,
    /** Starts runs while there is room, and returns how many are running afterwards. */
    fillFor(seconds: number): number {
      for (const endMs = nowMs + seconds * 1000; nowMs < endMs; nowMs += 250)
        while (pacer.hasRoom()) void pacer.run((run) => new Promise(() => runs.push(run)));
      return runs.length;
    },
    checkOldest: () => runs.shift()?.onCheck?.(),
  };
}

t.test("the runs fill the machine as far as their measured use allows", async (t) => {
  const filled = (cost: Parameters<typeof machine>[1]) => machine(t, cost).fillFor(120);

  t.equal(filled({ cpuShare: 0.15 }), 5);
  t.equal(filled({ cpuShare: 0.5 }), 1);
  t.equal(filled({ cpuShare: 0.01 }), 8);
  t.equal(filled({ cpuShare: 0.01, bytes: 3 * gibibyte }), 4);
  t.equal(filled({ cpuShare: 0.15, othersShare: 1 }), 1, "other programs keep it busy");
});

t.test("clusters start in turn, and the next one starts while a run is checked", async (t) => {
  const { fillFor, checkOldest } = machine(t, { cpuShare: 0.3 });

  t.same([fillFor(3), fillFor(3), fillFor(60)], [1, 2, 2]);
  checkOldest();
  t.equal(fillFor(1), 2);
});

t.test("a stall that all runs report costs one run, until the machine is calm", async (t) => {
  const { runs, fillFor, checkOldest } = machine(t, { cpuShare: 0.15 });
  fillFor(60);
  for (const run of runs) run.onStall?.();
  checkOldest();
  checkOldest();

  t.same([fillFor(12), fillFor(10)], [4, 5]);
});

t.test("a stall during several checks costs one run, too", async (t) => {
  const { runs, fillFor, checkOldest } = machine(t, { cpuShare: 0.15 });
  fillFor(60);
  for (const _ of [1, 2, 3]) checkOldest();
  runs[0]?.onStall?.();

  t.equal(fillFor(12), 4);
});
