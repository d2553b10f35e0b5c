import t from "tap";
import { paceOf, timeInWords, timeParts } from "./spent-time.ts";

t.test(
  "the stages of parallel runs divide the time that is left by canaries and shrinking",
  async (t) => {
    const run = { spentMs: { boots: 10, load: 40, recovery: 6, checks: 4 } };
    const campaign = {
      durationMs: 100,
      runs: [run, run, {}],
      canaries: [{ runs: [{ spentMs: { load: 15 } }] }],
      shrinks: [{ durationMs: 25 }],
    } as never;

    t.same(Object.fromEntries(timeParts(campaign).map(({ name, ms }) => [name, ms])), {
      ...run.spentMs,
      canaries: 15,
      shrinking: 25,
    });
    t.match(timeInWords(campaign), [/^startup 10 ms \(10%\), load /]);
    t.same(paceOf(campaign), { jobs: 2, canariesMs: 15 });
  },
);
