import t from "tap";
import { createNodeClock } from "./node-clock.ts";

t.test("now counts from the origin, whatever the wall clock shows", async (t) => {
  const originNs = Number(process.hrtime.bigint());
  const clock = createNodeClock(originNs);

  clock.setWallClock({ offsetMs: -3_600_000, rate: 10 });
  const now = clock.now();

  t.ok(now >= 0 && now < 60e9, String(now));
});

t.test("a skewed wall clock jumps by its offset and runs at its rate", async (t) => {
  const clock = createNodeClock(0);

  clock.setWallClock({ offsetMs: -90_000, rate: 2 });
  const [startNs, startMs] = [clock.now(), clock.wallMs()];
  t.ok(Math.abs(startMs - (Date.now() - 90_000)) < 5_000);
  await new Promise((resolve) => setTimeout(resolve, 30));
  const wentMs = clock.wallMs() - startMs;
  const passedMs = (clock.now() - startNs) / 1e6;

  t.ok(wentMs > 1.5 * 30 && wentMs <= 2 * passedMs + 1, `${wentMs} of ${passedMs}`);
  clock.setWallClock({ offsetMs: 0, rate: 1 });
  t.ok(Math.abs(clock.wallMs() - Date.now()) < 5_000, "and back to the truth");
});
