import t, { type Test } from "tap";
import { sleep } from "../../../nemesis/actor/interpreter.ts";
import type { Row } from "./testing/database.ts";
import { type Feature, hasText, ok } from "./testing/framework.ts";
import { run } from "./testing/run-feature.ts";
import { documentStore, exploreGenerated } from "./testing/survey.ts";

/** What the job of `render` writes, given the row that the request read, and the request's text. */
type Job = (read: Row, text: string) => Partial<Row> | undefined;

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

t.test("a request may be dropped while the job of an equal one is pending", async (t) => {
  t.same(outcomeOf(t, renders(ownField), "render+render"), { verdict: "valid", waits: 0 });
});

t.test("with `drained` and without the proxy, the loss must outlast a cache", async (t) => {
  const system = documentStore(t, { timeouts: { drain: "10m" } });
  const shape = {
    bug: "",
    onConflict: "waits",
    list: "paged",
    index: "",
    hasCache: false,
  } as const;
  const given = { ...shape, work: "background with drained" as const, only: ["rename+edit"] };

  /** For this long, the reads lack the text of an `edit` that came right after the response to `rename`. */
  function resultWith(staleMs: number) {
    const trials = new Map<unknown, { renamedMs?: number; text?: string }>();
    return exploreGenerated(system, 1, given, ({ clock, openClient }) => ({
      openClient: (...place) => ({
        close: () => undefined,
        invoke(call, done) {
          const own = trials.getOrInsert((call.lookup ?? call).journey?.id, {});
          const sinceMs = clock.wallMs() - (own.renamedMs ?? -Infinity);
          if (!call.lookup && call.f === "edit" && sinceMs < 100)
            own.text = Object(call.value).text;
          const hidden = call.lookup && sinceMs < staleMs && own.text;
          openClient(...place).invoke(call, (end) => {
            if (!call.lookup && call.f === "rename") own.renamedMs = clock.wallMs();
            done(hidden ? JSON.parse(JSON.stringify(end).replaceAll(hidden, "")) : end);
          });
        },
      }),
    })).result;
  }

  t.equal(resultWith(500_000).verdict, "valid");
  t.match(
    resultWith(Infinity).summary,
    "edit ran after the response to rename, and before the end of its background work",
  );
});
