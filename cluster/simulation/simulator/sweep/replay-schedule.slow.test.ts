import t from "tap";
import { firstDifference, run, type Setup, schedules } from "./testing/replay.ts";

const seeds = 10;
/** Workloads that have their own schedule or system. */
const workloads = [
  ...["quickstart", "sim-members", "sim-gfs", "sim-lease-lock"],
  ...["sim-primary-backup", "sim-two-phase-commit", "sim-znodes", "kvsrv-unreliable"],
];
const setups = new Map<string, Omit<Setup, "seed">>([
  ...[...schedules].map(([name, schedule]) => [`schedule ${name}`, { schedule }] as const),
  ...workloads.map((workload) => [`workload ${workload}`, { workload }] as const),
]);

for (const [name, setup] of setups) {
  t.test(`replays of ${name} give the same history`, async (t) => {
    for (let seed = 1; seed <= seeds; seed++) {
      const asked = { ...setup, seed, duration: "25s" };
      const one = run(asked);
      const replay = run({ ...asked, schedule: one.load.schedule });
      t.equal(firstDifference(one, replay), null, `seed ${seed}`);
    }
  });
}
