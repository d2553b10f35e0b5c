// `end` rules out `render`, so only one of their orders has a job.
import t from "tap";
import { hasText, type Request, show } from "./testing/framework.ts";
import {
  type Job,
  overtaken,
  ownField,
  renders,
  wholeRow,
  withEnd,
  withSet,
} from "./testing/late-features.ts";
import { run } from "./testing/run-feature.ts";

const closes: Job = (_, text) => ({ state: "closed", text });
const resets: Job = ({ state }) => ({ state, names: ["done"] });

function explore(job: Job, ...end: [change: Job, step?: object, status?: number]) {
  const result = run(t, withEnd(renders(job, ["render"]), ...end), "render+end");
  return { ...result, waits: result.trials.filter(({ schedule }) => schedule?.isAfterWork).length };
}

t.test("a late write must not bring back a deleted object", async (t) => {
  const scenarios = ["end ran after the response to render"];
  const advice = "write only its own fields, and only if the object still exists";
  const deletes = () => undefined;

  for (const status of [404, 500])
    t.match(explore(wholeRow, deletes, {}, status), {
      verdict: "invalid",
      results: [{ name: "status", scenarios, advice }],
    });
  t.has(explore(ownField, deletes), { verdict: "valid", waits: 0 });
  t.has(explore(ownField, closes, hasText), { verdict: "valid", waits: 0 });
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

t.test("any other loss is undecided, because a job may clear a flag on purpose", async (t) => {
  const losses: Record<string, [job: Job, change: Job, step?: object]> = {
    "a flag": [() => ({ count: 0 }), () => ({ state: "closed", count: 1 })],
    "a status that both set": [() => ({ state: "done" }), () => ({ state: "cancelled" })],
  };
  const undecided = {
    code: "not-compared",
    text: "because render fails or shows no effect after end",
  };

  for (const [name, loss] of Object.entries(losses))
    t.match(explore(...loss), { verdict: "unknown", results: [undecided] }, name);
});

t.test("only what was deleted can come back", async (t) => {
  const flags = withEnd(
    renders(() => ({ count: 0 }), ["render"]),
    () => ({ state: "closed", count: 1 }),
  );
  function* locked(request: Request) {
    const [row] = yield* request.sql.select("things", { id: request.id });
    return row?.count ? 423 : yield* show(request);
  }
  const empties = withEnd(
    renders(() => ({ names: ["result"] }), ["render"]),
    () => ({ state: "closed", names: [] }),
  );
  const features = {
    "a flag shows as a status": { ...flags, routes: { ...flags.routes, show: locked } },
    "a job adds a new item": { ...empties, thing: { names: ["draft"] } },
  };

  for (const [name, feature] of Object.entries(features))
    t.not(run(t, feature, "render+end").verdict, "invalid", name);
});

t.test("a setup that was given up does not keep the job paused", async (t) => {
  // The first setup of `set` ends the thing, so `render` is rejected there.
  const ending = withEnd(renders(wholeRow, ["render"]), () => ({ state: "closed" }));

  t.has(
    run(
      t,
      withSet(ending, () => ({ count: 1 })),
      "render+set",
    ),
    { verdict: "invalid" },
  );
});

for (const runsInRequest of [false, true]) {
  const where = runsInRequest ? "the gate also stops reads" : "a worker runs it";

  t.test(`a late write shows even if the setup's work is paused, and ${where}`, async (t) => {
    const verdictOf = (job: Job) => run(t, overtaken(job, runsInRequest), "set+render").verdict;

    t.equal(verdictOf(resets), "invalid");
    t.equal(verdictOf(ownField), "valid");
  });

  t.test(`paused work that restores a value is undecided if ${where}`, async (t) => {
    const resultOf = (job: Job) =>
      run(t, { ...overtaken(ownField, runsInRequest, job), steps: { set: hasText } }, "set+set");

    t.match(
      resultOf(({ text }) => ({ text })),
      {
        verdict: "unknown",
        summary: "lacks a change of set, which the background work of its setup may have undone",
      },
    );
    t.equal(resultOf(ownField).verdict, "valid");
  });
}
