// `end` rules out `render`, so only one of their orders has a job.
import t from "tap";
import { hasText } from "./testing/framework.ts";
import { type Job, ownField, renders, wholeRow, withEnd } from "./testing/late-features.ts";
import { run } from "./testing/run-feature.ts";

const closes: Job = (_, text) => ({ state: "closed", text });

function explore(job: Job, change: Job, step?: object) {
  const result = run(t, withEnd(renders(job, ["render"]), change, step), "render+end");
  return { ...result, waits: result.trials.filter(({ schedule }) => schedule?.isAfterWork).length };
}

t.test("a late write must not bring back a deleted or closed object", async (t) => {
  const ends: Record<string, [change: Job, step?: object]> = {
    status: [() => undefined],
    "body.state": [() => ({ state: "closed" })],
    "body.text": [closes, hasText],
  };
  const scenarios = ["end ran after the response to render"];
  const advice = "write only its own fields, and only if the object still exists";

  for (const [name, end] of Object.entries(ends)) {
    t.match(explore(wholeRow, ...end), {
      verdict: "invalid",
      results: [{ name, scenarios, advice }],
    });
    t.has(explore(ownField, ...end), { verdict: "valid", waits: 0 }, name);
  }
});

t.test("a job may replace or delete what the last request has set", async (t) => {
  const jobs: Record<string, Job> = {
    replaces: (_, text) => ({ text }),
    clears: () => ({ text: "" }),
    deletes: () => undefined,
  };

  for (const [name, job] of Object.entries(jobs))
    t.has(explore(job, closes, hasText), { verdict: "valid", waits: 0 }, name);
});

t.test("a loss of only a part of the last request is undecided", async (t) => {
  // A job that resets a flag after it has acted on it looks the same.
  const resetsFlag: Job = () => ({ count: 0 });

  t.match(
    explore(resetsFlag, () => ({ state: "closed", count: 1 })),
    {
      verdict: "unknown",
      results: [{ code: "not-compared", text: "because render is rejected after end" }],
    },
  );
});
