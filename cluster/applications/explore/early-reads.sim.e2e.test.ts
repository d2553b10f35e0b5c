// A read right after the last response shows whether a value was stored before a late write, unless something spoils that read.
import t from "tap";
import { sleep } from "../../../nemesis/actor/interpreter.ts";
import { type Feature, hasText, ok, type Request, type Route, show } from "./testing/framework.ts";
import { overtaken, ownField, renders, wholeRow, withSet } from "./testing/late-features.ts";
import { run } from "./testing/run-feature.ts";

const neverShown = {
  verdict: "unknown",
  summary: "no read shows whether the value was ever stored",
};

function losesStatus(runsInRequest: boolean): Feature {
  return overtaken(({ state }) => ({ state, names: ["done"] }), runsInRequest);
}

function restoresText(runsInRequest: boolean): Feature {
  return {
    ...overtaken(ownField, runsInRequest, ({ text }) => ({ text })),
    steps: { set: hasText },
  };
}

function withShow(feature: Feature, route: Route): Feature {
  return { ...feature, routes: { ...feature.routes, show: route } };
}

function slow(feature: Feature, ms: number): Feature {
  return withShow(feature, function* (request) {
    yield* sleep(ms);
    return yield* show(request);
  });
}

/** Its reads wait for the running job, as on a shared connection. */
function sharing(feature: Feature): Feature {
  let running = 0;
  return {
    ...withShow(feature, function* (request) {
      for (let waitedMs = 0; running > 0 && waitedMs < 20_000; waitedMs += 10) yield* sleep(10);
      return running > 0 ? 503 : yield* show(request);
    }),
    *poll(sql) {
      running += 1;
      yield* feature.poll?.(sql) ?? [];
      running -= 1;
    },
  };
}

/** A correct application: `set` adds 1 unless a job is pending, and that job adds 1 and then `lastStep`. */
function stepping(lastStep: number, stepMs: number, setMs: number): Feature {
  const due: number[] = [];
  const feature: Feature = {
    steps: { render: {} },
    routes: {
      *render({ sql, id }) {
        due.push(id);
        return (yield* sql.update("things", { id }, () => ({ state: "busy" }))) && ok;
      },
    },
    *poll(sql) {
      const ids = due.splice(0);
      if (!ids[0]) return;
      yield* sleep(50);
      for (const id of ids)
        yield* sql.update("things", { id }, ({ count }) => ({ count: count + 1 }));
      yield* sleep(stepMs);
      for (const id of ids)
        yield* sql.update("things", { id }, ({ count }) => ({
          count: count + lastStep,
          state: "",
          names: ["done"],
        }));
    },
  };
  return withSet(feature, ({ state, count }) => (state ? {} : { count: count + 1 }), setMs);
}

t.test("a job's own step is not taken for the change of a skipped request", async (t) => {
  const features = {
    "the job adds twice": stepping(1, 500, 400),
    "the job takes its step back": stepping(-1, 500, 400),
    "only some polls put that step at the time of the read": stepping(-1, 200, 150),
  };

  for (const [name, feature] of Object.entries(features))
    t.not(run(t, feature, "render+set").verdict, "invalid", name);
});

t.test("early reads that fail do not clear a late write", async (t) => {
  for (const failure of [{ body: { pending: "x".repeat(200_000) } }, 503, 429, 423]) {
    const feature = withSet(renders(wholeRow, ["render"]), () => ({ state: "approved" }));
    const rendered = new Set<number>();
    function* failing(request: Request) {
      const [row] = yield* request.sql.select("things", { id: request.id });
      return row?.state && !row.names[0] && rendered.has(request.id)
        ? failure
        : yield* show(request);
    }
    function* render(request: Request) {
      rendered.add(request.id);
      return yield* (feature.routes["render"] as Route)(request);
    }
    const routes = { ...feature.routes, render, show: failing };

    t.match(run(t, { ...feature, routes }, "render+set"), neverShown);
  }
});

t.test("the work stays paused for a slow read", async (t) => {
  t.equal(run(t, slow(losesStatus(true), 1200), "set+render").verdict, "invalid");
  t.match(run(t, slow(restoresText(true), 1200), "set+set").summary, "an older value came back");
});

t.test("a read that outlasts the pause does not clear a late write", async (t) => {
  const spoilers = [(feature: Feature) => slow(feature, 8500), sharing];
  for (const spoil of spoilers)
    for (const runsInRequest of [false, true]) {
      t.match(run(t, spoil(losesStatus(runsInRequest)), "set+render"), neverShown);
      t.match(run(t, spoil(restoresText(runsInRequest)), "set+set"), neverShown);
    }
});

t.test("without an early read, even harmless work of the setup is undecided", async (t) => {
  t.match(run(t, sharing(overtaken(ownField)), "set+set"), {
    verdict: "unknown",
    summary: "may lack a change of set",
  });
});
