import type { TrialLine } from "porcupine-ts/internal";
import t, { type Test } from "tap";
import { sleep } from "../../../nemesis/actor/interpreter.ts";
import type { Row } from "./testing/database.ts";
import { exploreFeature, type Feature, hasText, ok, type Route } from "./testing/framework.ts";
import { run } from "./testing/run-feature.ts";
import { documentStore, exploreGenerated } from "./testing/survey.ts";

/** What the job of `render` writes, given the row that the request read, and the request's text. */
type Job = (read: Row, text: string) => Partial<Row> | undefined;

const drained = {
  bug: "",
  onConflict: "waits",
  list: "paged",
  index: "",
  hasCache: false,
  work: "background with drained",
} as const;

const wholeRow: Job = (read, text) => ({ ...read, names: [text] });
const ownField: Job = (_, text) => ({ names: [text] });

/**
 * `render` responds at once, and its job follows after 300 ms or more, unless the thing already has one in the queue. `rename`
 * skips a thing that does not match `renamed`.
 */
function renders(job: Job, steps = ["rename", "render"], renamed: Partial<Row> = {}): Feature {
  const jobs: [Row, string][] = [];
  return {
    steps: Object.fromEntries(steps.map((name) => [name, hasText])),
    routes: {
      *rename({ sql, id, text }) {
        return (yield* sql.update("things", { ...renamed, id }, () => ({ text }))) && ok;
      },
      *render({ sql, id, text }) {
        const [row] = yield* sql.select("things", { id });
        if (!jobs.some(([one]) => one.id === id)) jobs.push([row as Row, text]);
        return ok;
      },
    },
    *poll(sql) {
      const due = jobs.splice(0);
      if (due[0]) yield* sleep(300);
      for (const [row, text] of due)
        yield* sql.update("things", { id: row.id }, () => job(row, text));
    },
  };
}

/** A correct application: `render` freezes the thing, so that `rename` skips it, and the job sets its state to `after`. */
function freezes(after: string): Feature {
  const feature = renders(() => ({ state: after }));
  const { rename } = renders(ownField, undefined, { state: "" }).routes;
  return {
    ...feature,
    steps: { ...feature.steps, rename: { ...hasText, rejected: `\${status === 409}` } },
    routes: {
      rename: refusing(rename, ({ state }) => state === "archived", 409),
      *render(request) {
        yield* request.sql.update("things", { id: request.id }, () => ({ state: "frozen" }));
        return yield* (feature.routes["render"] as Route)(request);
      },
    },
  };
}

function refusing(route: Route | undefined, when: (row: Row) => boolean, status: number): Route {
  return function* (request) {
    const [row] = yield* request.sql.select("things", { id: request.id });
    return when(row as Row) ? status : yield* (route as Route)(request);
  };
}

/** The job undoes `rename`, which gets this status once the job has run. */
function refusesAfterJob(status: number): Feature {
  const feature = renders(wholeRow);
  const rename = refusing(feature.routes["rename"], ({ names }) => names.length > 0, status);
  return { ...feature, routes: { ...feature.routes, rename } };
}

function outcomeOf(t: Test, feature: Feature, pair: string) {
  const { verdict, trials } = run(t, feature, pair);
  return { verdict, waits: trials.filter(({ schedule }) => schedule?.isAfterWork).length };
}

for (const steps of [
  ["rename", "render"],
  ["render", "rename"],
])
  t.test(`a late write must not undo the next request (${steps.join(", ")})`, async (t) => {
    const { verdict, results } = run(t, renders(wholeRow, steps));
    const [finding] = results;

    t.equal(verdict, "invalid");
    t.same(
      [finding?.code, finding?.name, finding?.causes],
      ["lost-data", "lost-effect, race, body.text in GET /things/{create}", [steps.join("+")]],
    );
    t.match(
      finding?.text,
      "when rename ran after the response to render, and before its late write UPDATE things (worker → db)",
    );
    t.equal(run(t, renders(ownField, steps)).verdict, "valid");
  });

t.test("a job may replace, purge or copy a value, and costs no wait", async (t) => {
  const jobs: Record<string, Job> = {
    replaces: (_, text) => ({ text }),
    clears: (_, text) => ({ text: "", names: [text] }),
    deletes: () => undefined,
    copies: ({ text }) => ({ names: [text] }),
  };
  for (const [name, job] of Object.entries(jobs))
    t.same(outcomeOf(t, renders(job), "rename+render"), { verdict: "valid", waits: 0 }, name);
});

t.test("a request may turn the next one into a no-op", async (t) => {
  const feature = renders(ownField, undefined, { state: "" });
  const routes: Feature["routes"] = {
    ...feature.routes,
    *render({ sql, id }) {
      return (yield* sql.update("things", { id }, () => ({ state: "frozen" }))) && ok;
    },
  };

  t.same(outcomeOf(t, { ...feature, routes }, "rename+render"), { verdict: "valid", waits: 1 });
});

t.test(
  "a value that no read ever showed is undecided, because a cache may have hidden it",
  async (t) => {
    for (const state of ["", "archived"])
      t.has(
        run(t, freezes(state), "rename+render"),
        { verdict: "unknown", results: [{ code: "not-compared" }] },
        state,
      );
  },
);

t.test(
  "a value that vanishes is lost, even if its request is rejected after the job",
  async (t) => {
    t.equal(run(t, refusesAfterJob(409), "rename+render").verdict, "invalid");
  },
);

t.test("a suspicion stays undecided if each control that waits gets an error", async (t) => {
  const { verdict, results } = run(t, refusesAfterJob(500), "rename+render");

  t.equal(verdict, "unknown");
  t.match(results, [
    { code: "not-compared", text: "may have undone, but rename got an error after that work" },
  ]);
});

t.test("`serial` does not look for late writes", async (t) => {
  const spec = { only: ["rename+render"], serial: true };

  t.has(exploreFeature(t, renders(wholeRow), spec).stats, { results: { length: 0 } });
});

t.test("a request may be dropped while the job of an equal one is pending", async (t) => {
  t.same(outcomeOf(t, renders(ownField), "render+render"), { verdict: "valid", waits: 0 });
});

t.test("with `drained` and without the proxy, the loss must outlast a cache", async (t) => {
  const system = documentStore(t, { timeouts: { drain: "10m" } });
  const given = { ...drained, only: ["rename+edit"] };
  const editMs = 2000;

  /** For this long, the reads lack the text of an `edit` that came right after the response to `rename`, except in their first `freshMs`. */
  function resultWith(staleMs: number, freshMs = 0) {
    const trials = new Map<unknown, { renamedMs?: number; text?: string }>();
    return exploreGenerated(system, 1, given, ({ clock, openClient }) => ({
      openClient: (...place) => ({
        close: () => undefined,
        invoke(call, done) {
          const own = trials.getOrInsert((call.lookup ?? call).journey?.id, {});
          const sinceMs = clock.wallMs() - (own.renamedMs ?? -Infinity);
          if (!call.lookup && call.f === "edit" && sinceMs < 100)
            own.text = Object(call.value).text;
          const hidden = call.lookup && sinceMs >= freshMs && sinceMs < staleMs && own.text;
          openClient(...place).invoke(call, (end) => {
            if (!call.lookup && call.f === "rename") own.renamedMs = clock.wallMs();
            // The application shows a write only after up to 2 s.
            if (!call.lookup && call.f === "edit") clock.setTimer(editMs, () => done(end));
            else done(hidden ? JSON.parse(JSON.stringify(end).replaceAll(hidden, "")) : end);
          });
        },
      }),
    })).result;
  }

  t.equal(resultWith(500_000).verdict, "valid");
  t.equal(resultWith(500_000, editMs + 100).verdict, "valid");
  t.match(resultWith(Infinity), {
    verdict: "unknown",
    summary: "no read shows whether the value was ever stored",
  });
  t.match(
    resultWith(Infinity, editMs + 100).summary,
    "edit ran after the response to rename, and before the end of its background work",
  );
});

t.test("failed waits do not keep a race from getting its controls", async (t) => {
  const trials = new Map<unknown, { isEdited?: boolean; renamedMs?: number; text?: string }>();
  let hasFailed = false;
  const given = { ...drained, only: ["rename+edit"] };
  const { ops } = exploreGenerated(documentStore(t), 1, given, ({ clock, openClient }) => ({
    openClient: (...place) => ({
      close: () => undefined,
      invoke(call, done) {
        const own = trials.getOrInsert((call.lookup ?? call).journey?.id, {});
        const f = call.lookup ? "read" : call.f;
        const sinceMs = clock.wallMs() - (own.renamedMs ?? NaN);
        // `edit` is lost right after `rename`, and gets an error later.
        if (f === "edit" && sinceMs >= 100) return done({ type: "info", error: "500" });
        if (f === "edit" && sinceMs < 100) own.text = Object(call.value).text;
        if (f === "edit" && !own.renamedMs) own.isEdited = true;
        // One error leaves the order `10` without two equal controls.
        if (f === "rename" && own.isEdited && !hasFailed) {
          hasFailed = true;
          return done({ type: "info", error: "500" });
        }
        const hidden = f === "read" && own.text;
        openClient(...place).invoke(call, (end) => {
          if (f === "rename") own.renamedMs = clock.wallMs();
          done(hidden ? JSON.parse(JSON.stringify(end).replaceAll(hidden, "")) : end);
        });
      },
    }),
  }));
  const lines = ops.flatMap(({ f, value }) => (f === "trial" ? (value as TrialLine) : []));
  const lastWait = lines.findLastIndex(({ schedule }) => schedule?.isAfterWork);

  t.ok(lastWait > 0);
  t.has(lines[lastWait + 1], { isControl: true, schedule: { order: "10" } });
});
