import type { ExplorationStats } from "porcupine-ts/internal";
import t from "tap";
import { untestedTrials } from "../../../reports/explanation/by-checker/trial-view.ts";
import { documentStore, exploreGenerated, survey } from "./testing/survey.ts";

const system = documentStore(t);
const plain = {
  onConflict: "waits",
  bug: "",
  list: "paged",
  payments: "count",
  work: "at once",
  hasCache: false,
  index: "",
} as const;
const run = (only: string, shape = {}, amend?: Parameters<typeof exploreGenerated>[3]) =>
  exploreGenerated(system, 1, { ...plain, only: only.split(" "), ...shape }, amend);

t.test("generated applications get no wrong verdict", async (t) => {
  t.same(
    Object.keys(survey(system, 41, 50))
      .filter((one) => !one.endsWith("unknown"))
      .sort(),
    ["exposed: invalid", "failing: server error", "legal: valid"],
  );
});

t.test("the objects of other trials are no damage", async (t) => {
  t.same(survey(system, 2554, 2554), { "failing: server error": [2554] }, "an id in a list");
  t.same(survey(system, 9084, 9084), { "failing: server error": [9084] }, "a list's total");
});

t.test("a finding leads with its worst field, and groups the pairs that damage it", async (t) => {
  const { anomalies } = run("pay+pay retry:pay unstar+unstar", { bug: "decides early" }).result;
  const found = anomalies.map(
    ({ detail }) =>
      `${Object(detail).pairs.toSorted()}: ${Object(detail).headline.split(" when")[0]}`,
  );

  t.same(found.sort(), [
    "pay+pay,retry:pay: body.payments was 2 instead of 1",
    "unstar+unstar: body.stars was -1 instead of 0",
  ]);
  t.match(run("comment+comment rename+edit", { bug: "saves all fields" }).result.anomalies[0], {
    class: "lost-effect",
  });
  t.match(run("rename+edit", { bug: "breaks late" }).result.anomalies, [
    { class: "unreadable-data" },
  ]);
});

t.test("a conflict is a note, and what varies is listed", async (t) => {
  const { verdict, stats } = run("rename+edit", { onConflict: "409", times: "iso" }).result;
  const { pairs, ignored } = stats as ExplorationStats;

  t.equal(verdict, "valid");
  t.match(pairs[0]?.notes, [/returned 409/]);
  t.ok(ignored.varying.includes("body.etag in GET /docs/{create}"));
  t.same(ignored.times, ["body.changed in GET /docs/{create}"]);
});

t.test(
  "a server error in a race is a finding, and a field with a few values a warning",
  async (t) => {
    t.match(run("rename+edit", { onConflict: "500 before" }).result, {
      verdict: "invalid",
      stats: {
        results: [
          { outcome: "finding", code: "server-error", text: /status 500 instead of status 200/ },
          {
            outcome: "warning",
            name: "unstable-field, server",
            text: /was "api-0" in \d and "api-1" in \d/,
          },
        ],
      },
    });
  },
);

t.test("a job that runs twice in some controls is a warning with its values", async (t) => {
  const { result } = run("edit+edit", {}, ({ openClient }) => ({
    openClient: (...place) => ({
      close: () => undefined,
      invoke: (call, done) =>
        openClient(...place).invoke(call, (end) => {
          const mails = Number(call.lookup?.journey?.id) % 3 === 0 ? 2 : 1;
          done(JSON.parse(JSON.stringify(end).replace('"etag"', `"mails":${mails},"etag"`)));
        }),
    }),
  }));

  const { results = [] } = result.stats as ExplorationStats;
  t.equal(result.verdict, "valid");
  t.match(
    results.find(({ name }) => name === "unstable-field, mails")?.text,
    /was \d in \d and \d in \d of/,
  );
});

t.test("a write whose only field is ignored does not count as tested", async (t) => {
  const { result } = run("pay+pay edit+edit", { bug: "decides early" }, ({ system }) => ({
    system: { ...system, explorable: { ...Object(system.explorable), ignore: ["payments"] } },
  }));

  t.match(result, {
    summary: /^1 of 2 pairs passed/,
    witnesses: { "all-operations": 0, "all-pairs": 0 },
  });
  t.same(result.stats?.["operations"], { pay: "unobserved", edit: "observed" });
});

t.test("calls in sequence, or an early end, prove nothing", async (t) => {
  const serial = run("pay+pay", { bug: "decides early" }, ({ workload }) => ({
    workload: { ...workload, trials: { ...workload.trials, serial: true } },
  }));
  const stopped = run("edit", { work: "background with drained" }, ({ clock }) => ({
    isOver: () => clock.now() > 25e9,
  }));

  t.match(serial.result, { verdict: "vacuous", summary: /never overlapped/ });
  t.match(stopped.result, { verdict: "unknown", summary: /before its last snapshots/ });
});

t.test(
  "a difference that does not recur, or an application that breaks, is undecided",
  async (t) => {
    const altered = (change: (trial: number, end: object) => { error?: string; value?: unknown }) =>
      run("edit+edit", {}, ({ openClient, clock }) => ({
        openClient: (...place) => ({
          close: () => undefined,
          invoke: (call, done) =>
            openClient(...place).invoke(call, (end) => {
              const changed = { ...end, ...change((call.lookup ?? call).journey?.id ?? 0, end) };
              clock.setTimer(changed.error ? 10_000 : 0, () => done(changed));
            }),
        }),
      })).result;
    const hangs = { type: "info", error: "timeout", exchange: undefined };
    const isRace = (trial: number, end: object) =>
      trial > 5 && trial < 10 && Object(end).exchange?.request === "edit";
    t.match(
      altered((trial, end) => (isRace(trial, end) ? hangs : {})),
      { verdict: "unknown", summary: /may deadlock/ },
    );
    const gone = { value: { values: { status: 404 } } };

    t.match(
      altered((trial, end) => (trial === 6 && !("exchange" in end) ? gone : {})),
      { verdict: "unknown", summary: /did not recur/ },
    );
    t.match(
      altered((trial) => (trial > 14 ? { type: "info", error: "timeout" } : {})),
      { verdict: "unknown", summary: /stopped working/ },
    );
  },
);

t.test(
  "a broken shared list needs a second boot, and work that never ends is undecided",
  async (t) => {
    const busy = run("pay+pay", { bug: "decides early", work: "background with drained" }, () => ({
      runCheck: (_node, _run, done) => done({ output: "1" }),
    }));

    t.match(run("edit+edit", { bug: "breaks the list" }).result, {
      verdict: "invalid",
      summary: /kept failing for all trials .* \(2 of 2 fresh starts\)/,
    });
    t.match(busy.result, { verdict: "unknown", summary: /did not drain/ });
    t.notMatch(JSON.stringify(busy.ops), "hidden-", "a field with the name of a secret is masked");
  },
);

t.test("a value that varies hides neither its neighbours nor their number", async (t) => {
  for (const payments of ["receipts", "attribute", "page", "row"])
    t.equal(run("pay+pay", { bug: "decides early", payments }).result.verdict, "invalid", payments);
});

t.test("a field that only measures the contention is undecided", async (t) => {
  const { result } = run("pay+pay", { bug: "decides early" }, ({ openClient }) => ({
    openClient: (...place) => ({
      close: () => undefined,
      invoke: (call, done) =>
        openClient(...place).invoke(call, (end) =>
          done(JSON.parse(JSON.stringify(end).replace('"payments"', '"queuedMs"'))),
        ),
    }),
  }));

  t.match(result, { verdict: "unknown", summary: /queuedMs was 2 .* waited or was retried/ });
});

t.test("a job that sees only the later of two atomic writes is undecided", async (t) => {
  for (const [pair, index] of [
    ["edit+edit", "each"],
    ["rename+edit", "changes"],
    ["star+unstar", "changes"],
  ] as const)
    t.match(run(pair, { index }).result, { verdict: "unknown", summary: /background job/ }, pair);
});

t.test("a quota that ends every boot is blamed on no race", async (t) => {
  let used = 0;
  const { result } = run("edit+edit", {}, ({ openClient, bootAgain }) => ({
    bootAgain() {
      used = 0;
      return bootAgain();
    },
    openClient: (...place) => ({
      close: () => undefined,
      invoke: (call, done) =>
        call.f === "create" && ++used > 6
          ? done({ type: "info", error: "quota" })
          : openClient(...place).invoke(call, done),
    }),
  }));

  t.match(result, { verdict: "unknown", summary: /without any race or fault, .*quota/ });
});

t.test("an application that is still starting loses no pair", async (t) => {
  const { result } = run("edit+edit", {}, ({ openClient, clock }) => ({
    openClient: (...place) => ({
      close: () => undefined,
      invoke: (call, done) =>
        clock.now() < 3e9
          ? done({ type: "info", error: "500" })
          : openClient(...place).invoke(call, done),
    }),
  }));

  t.equal(result.verdict, "valid");
});

t.test("a list that fills up needs a later control of the same order", async (t) => {
  t.equal(exploreGenerated(system, 2098).shape.list, "oldest");
  t.same(survey(system, 2098, 2098), { "failing: server error": [2098] }, "and no wrong state");
});

t.test("a server error that every deleted object gets is no outage", async (t) => {
  const { result } = run("remove+remove", {}, ({ openClient }) => ({
    openClient: (...place) => ({
      close: () => undefined,
      invoke: (call, done) =>
        openClient(...place).invoke(call, (end) =>
          done(JSON.parse(JSON.stringify(end).replace(":404,", ":500,"))),
        ),
    }),
  }));

  t.equal(result.verdict, "valid");
});

t.test("a repeated step gets its trials last", async (t) => {
  const { ops } = run("pay+pay edit+edit", {}, ({ system }) => ({
    system: {
      ...system,
      explorable: { ...Object(system.explorable), repeats: new Map([["pay", "edit"]]) },
    },
  }));
  const sent = ops.flatMap(({ f, value }) => (f === "trial" ? Object(value).pair : []));

  t.equal(sent.indexOf("pay+pay"), sent.lastIndexOf("edit+edit") + 1);
});

t.test("a write that fails on its own is announced, and counted next to a finding", async (t) => {
  const lines: string[] = [];
  const { result } = run(
    "pay+pay edit+edit edit+star",
    { bug: "decides early" },
    ({ openClient }) => ({
      onProgress: (line) => lines.push(line),
      openClient(...given) {
        const client = openClient(...given);
        return {
          ...client,
          invoke: (call, done) =>
            call.f === "star" ? done({ type: "info", error: "500" }) : client.invoke(call, done),
        };
      },
    }),
  );

  t.match(lines.join("\n"), "edit+star is not tested, because star failed on its own: 500");
  t.match(result.stats?.["pairs"], [{ cause: /^star failed on its own$/ }]);
  t.match(untestedTrials([{ ...result, checker: "trials" } as never]), [
    /^1 of 3 pairs and faults, because star failed/,
  ]);
});

t.test("a slow pair shows progress from its first controls on, and a quick one adds none", (t) => {
  const linesOf = (delayMs: number) => {
    const lines: { text: string; atMs: number }[] = [];
    const { result } = run("edit+star", {}, ({ openClient, clock }) => ({
      onProgress: (text) => lines.push({ text, atMs: clock.now() / 1e6 }),
      openClient(...given) {
        const client = openClient(...given);
        return {
          ...client,
          invoke: (call, done) =>
            void clock.setTimer(call.f === "create" ? delayMs : 0, () => client.invoke(call, done)),
        };
      },
    }));
    t.equal(result.verdict, "valid");
    return lines;
  };
  const isReminder = (line?: { text: string }) => line?.text.startsWith("edit+star: still running");
  const slow = linesOf(8000);
  const gapsMs = slow.map(({ atMs }, at) => atMs - (slow[at - 1]?.atMs ?? atMs));

  t.ok(Math.max(...gapsMs) < 45_000, `the longest silence was ${Math.max(...gapsMs)} ms`);
  t.ok(Math.min(...gapsMs.filter((_, at) => isReminder(slow[at]))) >= 30_000);
  t.same(linesOf(0).filter(isReminder), []);
  t.end();
});

t.test("a step called `page` hides the number of the page", async (t) => {
  const site = [{ name: "page", http: "POST /pages", value: `\${body.id}` }];
  const explore = { reads: [`GET /pages/\${page}`] };

  t.match(documentStore(t, { journeys: { site }, explore }).explorable?.reads, [
    { needs: ["page"], isPaged: false },
  ]);
});

t.test("an effect that an id assigns to its trial has only one result", async (t) => {
  const route = { name: "charge", standIn: "bank", isAtMostOnce: true, declaredBy: new Map() };
  const explored = (baseline: string[]) => {
    const [counts, paid] = [new Map<string, number>(), new Set<string>()];
    return exploreGenerated(system, 1, plain, ({ openClient, system: given, workload }) => ({
      system: { ...given, explorable: { ...Object(given.explorable), effectRoutes: [route] } },
      workload: { ...workload, trials: { only: ["pay+pay"], baseline } },
      readLedger: (_standIn, done) => done(null, { effects: { charge: [...counts] } }),
      openClient(...replica) {
        const client = openClient(...replica);
        const invoke: typeof client.invoke = (invocation, done) => {
          if (invocation.f !== "pay" || invocation.lookup) return client.invoke(invocation, done);
          const id = String(invocation.journey?.results["create"]);
          if (!paid.has(id)) counts.set(id, (counts.get(id) ?? 0) + 1);
          client.invoke(invocation, (end) => paid.add(id) && done(end));
        };
        return { ...client, invoke };
      },
    })).result;
  };
  // Each document and its comment get the same number.
  const baseline = ["create", "comment"].map(
    (f) => `${system.name}, extra-effect, race, body[id ${f}] in the charge effects at bank`,
  );

  t.equal(explored([]).verdict, "invalid");
  t.equal(explored(baseline).verdict, "valid");
});
