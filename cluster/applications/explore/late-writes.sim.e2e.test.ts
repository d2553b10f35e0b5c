import type { TrialLine } from "porcupine-ts/internal";
import t, { type Test } from "tap";
import { sleep } from "../../../nemesis/actor/interpreter.ts";
import type { Row } from "./testing/database.ts";
import {
  exploreFeature,
  type Feature,
  ok,
  type Request,
  type Route,
  show,
} from "./testing/framework.ts";
import {
  createsLate,
  freezes,
  type Job,
  ownField,
  refusesAfterJob,
  renders,
  wholeRow,
  withSet,
} from "./testing/late-features.ts";
import { run } from "./testing/run-feature.ts";
import { documentStore, exploreGenerated } from "./testing/survey.ts";

const drained = {
  bug: "",
  onConflict: "waits",
  list: "paged",
  index: "",
  hasCache: false,
  work: "background with drained",
} as const;

const neverShown = {
  verdict: "unknown",
  summary: "no read shows whether the value was ever stored",
};

const add = ({ count }: Row) => ({ count: count + 1 });

/** Both requests add to the count, `render` before it reads the row for its job. */
function counting(job: Job): Feature {
  const feature = renders(job, ["render"]);
  function* render(request: Request) {
    yield* request.sql.update("things", { id: request.id }, add);
    return yield* (feature.routes["render"] as Route)(request);
  }
  return withSet({ ...feature, routes: { render } }, add);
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

t.test("a late write must not undo a status or a count", async (t) => {
  const approve = () => ({ state: "approved" });
  const cases = {
    "body.state": (job: Job) => withSet(renders(job, ["render"]), approve),
    "body.count": counting,
  };
  for (const [field, featureOf] of Object.entries(cases)) {
    t.match(run(t, featureOf(wholeRow), "render+set"), {
      verdict: "invalid",
      results: [{ name: field, scenarios: ["set ran after the response to render"] }],
    });
    t.same(outcomeOf(t, featureOf(ownField), "render+set"), { verdict: "valid", waits: 0 }, field);
  }
});

t.test("a count that a job computes from a stale read does not pass", async (t) => {
  const addsTen: Job = ({ count }) => ({ count: count + 10 });
  const adds = () => withSet(renders(addsTen, ["render"]), add);
  function* omitsZero(request: Request) {
    const reply = yield* show(request);
    if (Object(reply).body?.count === 0) delete Object(reply).body.count;
    return reply;
  }
  const omitting = adds();
  const features = {
    "the last request adds": adds(),
    "both requests add": counting(addsTen),
    "a count of 0 is absent": { ...omitting, routes: { ...omitting.routes, show: omitsZero } },
  };

  for (const [name, feature] of Object.entries(features))
    t.match(run(t, feature, "render+set"), neverShown, name);
});

t.test("two requests may compete for a status, and cost no wait", async (t) => {
  const finishes: Job = ({ state }) => ({ state: state || "rendered" });
  const cancels = withSet(renders(finishes, ["render"]), () => ({ state: "cancelled" }));

  t.same(outcomeOf(t, cancels, "render+set"), { verdict: "valid", waits: 0 });
});

t.test("a count that no read ever showed is not lost, and costs no wait", async (t) => {
  const builds = ({ count }: Row) => ({ state: "", count: count + 1 });
  /** `render` marks the thing as stale, and its job applies `finish` if it still is. */
  function marking(finish: (row: Row) => Partial<Row>, adds = 0): Feature {
    const due: number[] = [];
    return {
      steps: { render: {} },
      routes: {
        *render({ sql, id }) {
          yield* sql.update("things", { id }, ({ count }) => ({
            state: "stale",
            count: count + adds,
          }));
          due.push(id);
          return ok;
        },
      },
      *poll(sql) {
        const ids = due.splice(0);
        if (ids[0]) yield* sleep(300);
        for (const id of ids) yield* sql.update("things", { id, state: "stale" }, finish);
      },
    };
  }
  const features = {
    "a request does the work of a debounced job": withSet(marking(builds), builds),
    "the first request counts too": withSet(marking(builds, 1), (row) =>
      row.state ? {} : builds(row),
    ),
    "a request is skipped while a job is pending": withSet(
      marking(() => ({ state: "", text: "rendered" })),
      (row) => (row.state ? {} : builds(row)),
    ),
  };

  for (const [name, feature] of Object.entries(features))
    t.same(outcomeOf(t, feature, "render+set"), { verdict: "valid", waits: 0 }, name);
});

t.test("a late write of the setup that brings back an older value is undecided", async (t) => {
  t.match(run(t, createsLate(wholeRow), "rename+rename"), {
    verdict: "unknown",
    summary: "lacks a change of rename, which the background work of its setup may have undone",
  });
  t.same(outcomeOf(t, createsLate(ownField), "rename+rename"), { verdict: "valid", waits: 0 });
});

t.test(
  "a job of the setup may replace a value, and a request's own job may reject it",
  async (t) => {
    const replaces = renders((_, text) => ({ text }), ["render", "rename"]);
    const { routes, ...rest } = renders(({ text }) => ({ text }), ["rename"]);
    function* rename(request: Request) {
      yield* (routes["render"] as Route)(request);
      return yield* (routes["rename"] as Route)(request);
    }

    for (const feature of [replaces, { ...rest, routes: { rename } }])
      t.notOk(run(t, feature, "rename+rename").results.some(({ code }) => code === "not-compared"));
  },
);

t.test("a request is not blamed for a late write of the setup", async (t) => {
  const slow = withSet(createsLate(wholeRow, 300), () => ({ state: "approved" }), 500);

  t.match(run(t, slow, "rename+set"), {
    verdict: "invalid",
    summary:
      "after the response to set, and before the end of its background work or that of the setup",
  });
});

t.test("a request may turn the next one into a no-op only until the setup's job", async (t) => {
  const confirms = createsLate(() => ({ count: 1 }));
  const { rename } = renders(ownField, undefined, { state: "" }).routes;
  const cancels = withSet(confirms, ({ count }) => (count ? {} : { state: "cancelled" }));
  const routes = { ...cancels.routes, rename: rename as Route };

  t.same(outcomeOf(t, { ...cancels, routes }, "rename+set"), { verdict: "valid", waits: 1 });
});

t.test("a loss in both orders looks like a purge, and the verdict says so", async (t) => {
  const clears = renders((_, text) => ({ text: "", names: [text] }));
  const only = ["rename+render", "early:render"];

  t.match(exploreFeature(t, clears, { only }), {
    verdict: "valid",
    summary: "not checked whether a late write undoes a value in every order",
  });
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
