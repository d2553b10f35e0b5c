import t from "tap";
import type { FaultRecord } from "../../../../nemesis/verdict/fault-records.ts";
import { firstDifference, type Run, run, schedules } from "./testing/replay.ts";

// Tests that a run's schedule.yaml can replace the schedule that produced it.

// `replay-schedule.slow.test.ts` uses more seeds and a heavier load.
const short = { duration: "10s", rate: 10 };

const injected = ({ load }: Run): FaultRecord[] =>
  load.records.filter(({ injectedAt }) => injectedAt !== null);

for (const [name, schedule] of schedules) {
  t.test(`the replay of ${name} gives the same history`, async (t) => {
    const one = run({ ...short, seed: 2, schedule });
    const replay = run({ ...short, seed: 2, schedule: one.load.schedule });

    t.equal(injected(one).length > 0, name !== "none");
    t.equal(firstDifference(one, replay), null);
    const outcomeOf = ({ id, effective, healedAt }: FaultRecord) => ({ id, effective, healedAt });
    t.same(injected(replay).map(outcomeOf), injected(one).map(outcomeOf));
    t.equal(replay.load.schedule, one.load.schedule, "and can be replayed in turn");
  });
}

t.test("without a duration, the replay ends when the sequential schedule did", async (t) => {
  const one = run({ seed: 1, rate: 10, schedule: schedules.get("sequential") });
  const replay = run({ seed: 1, rate: 10, schedule: one.load.schedule });

  t.equal(firstDifference(one, replay), null);
  t.equal(replay.load.schedule, one.load.schedule);
});

t.test("faults that probe in the same nanosecond keep their order", async (t) => {
  // With this seed every request takes exactly 2 ms.
  const setup = { workload: "sim-members", seed: 4, duration: "25s" };
  const one = run(setup);

  t.match(one.load.schedule, "queued: true");
  t.equal(firstDifference(one, run({ ...setup, schedule: one.load.schedule })), null);
});

t.test("another seed gets the same faults at the same times", async (t) => {
  const one = run({ ...short, seed: 1 });
  const other = run({ ...short, seed: 2, schedule: one.load.schedule });

  const whatOf = ({ id, targets, detail }: FaultRecord) => ({ id, targets, detail });
  t.same(injected(other).map(whatOf), injected(one).map(whatOf));
  // Times in a schedule count from the start of the load, which differs from seed to seed.
  const timesOf = ({ load }: Run): number[] =>
    [...load.schedule.matchAll(/at: (.*)ms\n *action: inject/g)].map(([, ms]) => Number(ms));
  const times = timesOf(other);
  t.ok(times.length > 3);
  for (const [at, ms] of timesOf(one).entries()) {
    // The replay waits for a probe that has already started.
    const lateMs = (times[at] ?? 0) - ms;
    t.ok(lateMs >= 0 && lateMs < 50, `fault ${at} is ${lateMs} ms late`);
  }
});

t.test("a script without effect proves nothing, just like a random schedule", async (t) => {
  const inject = (at: string, fault: string): string =>
    `{ at: ${at}, action: inject, id: ${fault}, fault: ${fault}, instance: { targets: [n1] } }`;
  const steps = [inject("1s", "partition"), inject("2s", "pause"), inject("99s", "kill")];

  const codes = run({
    seed: 1,
    duration: "10s",
    schedule: `script: [${steps.join(", ")}]`,
  }).vacuousCodes();

  t.same(codes, ["no-effect:partition", "not-started"]);
});
