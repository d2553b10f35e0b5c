import t from "tap";
import type { Clock } from "../../cluster/interfaces/node-env.ts";
import { healLimitMs, missedLimit } from "./heal-limit.ts";

t.test("a resumed node of a system file has the time to restart itself", async (t) => {
  const limit = (restartMs?: number, isVerifying = true) =>
    healLimitMs({ paused: ["n1"] }, { isVerifying, restartMs }, {} as Clock);

  t.equal(limit(90_000), 90_000);
  t.equal(limit(5000), 20_000, "a short limit for restarts takes no time away");
  t.equal(limit(), 20_000, "a built-in system never restarts itself");
  t.equal(limit(90_000, false), 20_000, "the driver gets no more time to resume it");
  t.match(missedLimit({ paused: ["n1"] }, 5000, {} as Clock), "within 20s after the pause");
});
