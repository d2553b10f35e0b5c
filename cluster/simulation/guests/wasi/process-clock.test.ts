import t from "tap";
import { createRng } from "../../../interfaces/utilities/rng.ts";
import { ProcessClock } from "./process-clock.ts";

t.test(
  "processes that start together read different times, which they may use as seeds",
  async (t) => {
    const times = [1, 2, 3, 4, 5].map((seed) => {
      const clock = new ProcessClock(createRng(seed), 1e9);
      clock.wake({ nowNs: 0, wallMs: 1e12 });
      return clock.read(0);
    });
    t.equal(new Set(times).size, 5);
  },
);
