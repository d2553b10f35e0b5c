import t from "tap";
import { RealClock } from "./real-clock.ts";

/** Runs 20 virtual seconds with an event every 10 ms. */
function run(workMs: (round: number) => number) {
  let realNs = 0;
  const clock = new RealClock(() => realNs);
  for (let nowNs = 0, round = 0; nowNs < 20e9; round++) {
    nowNs = clock.waitUntil(nowNs + 10e6, (ms) => {
      realNs += ms * 1e6;
    });
    realNs += workMs(round) * 1e6;
  }
  return { seconds: Math.round(realNs / 1e9), hasLagged: clock.hasLagged };
}

t.test("a stall lengthens a run, but a storm cannot do so without limit", async (t) => {
  const stall = (ms: number) => run((round) => (round === 100 ? ms : 6));
  t.strictSame(stall(0), { seconds: 20, hasLagged: false });
  t.strictSame(stall(900), { seconds: 21, hasLagged: false });
  t.strictSame(stall(2000), { seconds: 22, hasLagged: true });
  const storm = run(() => 400);
  t.strictSame(storm, { seconds: 26, hasLagged: true });
});
