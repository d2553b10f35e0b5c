import t from "tap";
import { createHostClock } from "./host-clock.ts";

t.test("a timer never fires early, even with a fractional delay", async (t) => {
  const clock = createHostClock(0);
  const early: number[] = [];

  const waits = [0, 0.3, 1, 1.5, 2.7, 10.4].map(
    (delayMs) =>
      new Promise<void>((resolve) => {
        const startNs = clock.now();
        clock.setTimer(delayMs, () => {
          if (clock.now() - startNs < delayMs * 1e6) early.push(delayMs);
          resolve();
        });
      }),
  );
  await Promise.all(waits);

  t.same(early, []);
});

t.test("a cancelled timer never fires", async (t) => {
  const clock = createHostClock(0);
  let isFired = false;

  clock
    .setTimer(1, () => {
      isFired = true;
    })
    .cancel();
  await new Promise<void>((resolve) => clock.setTimer(10, resolve));

  t.equal(isFired, false);
});
