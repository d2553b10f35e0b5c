import type { Op } from "porcupine-ts";
import { Stalls } from "porcupine-ts/internal";
import t from "tap";
import { createFakeCluster } from "../../../nemesis/testing/fake-cluster.ts";
import { Deadline } from "./deadline.ts";

/** Waits for 10 s from second 5. Each stall is its end and its length, in seconds. */
function wait(...stalls: [number, number][]): string {
  const clock = Object.assign(createFakeCluster().clock, { stalls: new Stalls() });
  for (const [end, length] of stalls) {
    const line = { process: "nemesis", f: "stall", time: end * 1e9, value: { ms: length * 1000 } };
    clock.setTimer(end * 1000, () => clock.stalls.add([line as Op]));
  }
  clock.run(5000);
  const deadline = new Deadline(clock, 10_000);
  let outcome = "";
  deadline.whenDue(() => {
    outcome = `${clock.now() / 1e9 - 5} s, ${deadline.excuse() ? "excused" : "missed"}`;
  });
  clock.run(60_000);
  return outcome;
}

t.test("a stall postpones a deadline by its length and one second", async (t) => {
  t.equal(wait(), "10 s, missed");
  t.equal(wait([9, 2]), "13 s, missed");
  t.equal(wait([9, 0.5]), "10 s, missed", "too short to count");
  t.equal(wait([3, 2]), "10 s, missed", "before the wait");
  t.equal(wait([6, 4]), "12 s, missed", "partly before the wait");
  t.equal(wait([9, 2], [9, 2], [10, 4]), "15 s, missed", "several processes report one stall");
  t.equal(wait([9, 2], [17, 1]), "15 s, missed", "during the extra time");
  t.equal(wait([14, 9], [20, 2]), "20 s, excused", "at most twice the limit");
});

t.test("the requests that time out after a deadline give the system no more time", async (t) => {
  const stalls = new Stalls([
    { process: "nemesis", f: "stall", time: 14e9, value: { ms: 14_000 } } as Op,
  ]);

  t.ok(stalls.excuse({ fromNs: 0, toNs: 26e9 }, 10_000));
});
