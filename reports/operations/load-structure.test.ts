import { join } from "node:path";
import type { Op } from "porcupine-ts";
import t from "tap";
import { symptomsOf } from "../campaign/files/digest.ts";
import { nameFinding } from "../campaign/findings/name-finding.ts";
import { sentenceFor } from "../explanation/run-sentence.ts";
import { chromeTrace } from "../exports/chrome-trace.ts";
import { formatRunMarkdown } from "../exports/markdown-reports.ts";
import { readNemesisLines } from "../nodes/read-recordings.ts";
import { matchRows, noFilter } from "../page/filter/filter.ts";
import { laneNames } from "../page/timeline/draw/lane-name.ts";
import type { CheckerResult } from "../result.ts";
import { phasedRun } from "../testing/phased-run.ts";
import { viewModel } from "../view-model.ts";

const run = phasedRun();
const view = viewModel(run);

t.test("an operation counts in the phase that invoked it, even in a torn history", async (t) => {
  const lines: [number, Op["process"], Op["type"], Partial<Op>?][] = [
    [0, "nemesis", "info", { f: "phase", value: { name: "load" } }],
    [0, "nemesis", "info", { f: "group", value: { name: "a\nb", process: 1 } }],
    [1, 0, "invoke"],
    [2, 0, "fail", { error: "ErrVersion" }],
    [3, 1, "invoke"],
    [5, 0, "invoke"],
    [5, "nemesis", "info", { f: "phase", value: { name: "read" } }],
    [7, 0, "ok"],
    [8, 1, "info"],
    [9, 0, "invoke"],
  ];
  const text = lines.map(([ms, process, type, rest], index) =>
    JSON.stringify({ index, time: ms * 1e6, process, type, f: "put", ...rest }),
  );
  const folder = t.testdir({ history: `${text.join("\n")}\n{"index":10,"ti` });
  const { load } = await readNemesisLines(join(folder, "history"));
  t.same(load.groups, { 1: "a\\nb" });
  t.has(load.phases, [
    { name: "load", from: 0, to: 5e6, operations: 3, errors: 1, p99Ms: 2 },
    { name: "read", from: 5e6, to: 9e6, operations: 1, errors: 0, p99Ms: null },
  ]);
});

t.test("the search selects a group or a phase", async (t) => {
  const count = (text: string): number => {
    const steps = matchRows(run.table, { ...noFilter, text }, view);
    for (;;) {
      const { done, value } = steps.next();
      if (done) return value.count;
    }
  };
  t.equal(count("phase:load"), run.table.call.filter((ns) => ns >= 0 && ns < 10e9).length);
  t.equal(count("group:readers"), run.table.process.filter((process) => process % 2 === 1).length);
  t.equal(count("phase:missing"), 0);
});

t.test("lanes, explanations and exports name groups and phases", async (t) => {
  t.match(laneNames(run.table, 0, { from: 0, to: 1 }, view.groups)[0], /^(writers|readers) \d+$/);
  t.match(view.focuses[0]?.sentence, /client \d+ is in group (writers|readers)/);
  t.match(sentenceFor({ ...run.result, ops: run.ops }), /client \d+ is in group/);
  t.match(formatRunMarkdown(view), /\| \\<b>chaos\\<\/b> +\| 10\.00 s +\| 10\.00 s/);
  const { traceEvents } = JSON.parse([...chromeTrace(view, run.table)].join(""));
  t.equal(traceEvents.filter(({ cat }: { cat?: string }) => cat === "phase").length, 4);
});

t.test("a logged error has its time, fault, excerpt and finding name", async (t) => {
  const focus = view.focuses.find(({ logged }) => logged !== null);
  t.match(focus?.sentence, /^at 12\.00 s, n2 logged: panic: <i>index<\/i> 7; .* from \d/);
  t.type(focus?.fault, "string");
  t.match(formatRunMarkdown(view), "panic: <i>index</i> 7\n  main.go:12");
  t.equal(
    nameFinding("kv", symptomsOf(run.result))[1],
    "kv, logged error (logs), panic: <i>index</i> N",
  );
});

t.test("a triggered fault names its event", async (t) => {
  const trigger = { event: "log /snapshot/", node: "n2", line: "sending snapshot", delayMs: 12 };
  const faults = run.result.faults.map((fault) => ({ ...fault, trigger }));
  t.match(
    formatRunMarkdown({ ...view, result: { ...run.result, faults } }),
    'Triggered 12 ms after log /snapshot/ on n2: "sending snapshot". ',
  );
});

t.test("the service checks of two phases have different names", async (t) => {
  const checks = ["load", "read"].map((phase): CheckerResult => {
    return {
      checker: "service",
      verdict: "invalid",
      summary: "slow",
      anomalies: [],
      stats: { phase },
      tookMs: 0,
    };
  });
  const result = { ...run.result, checks };
  t.equal(sentenceFor({ ...result, ops: [] }), "In phase load: slow.");
  t.match(formatRunMarkdown({ ...view, result }), /service \(load\).*\n.*service \(read\)/);
  t.same(nameFinding("kv", symptomsOf(result)), [
    "kv, liveness failure (service), phase load",
    "kv, liveness failure (service), phase read",
  ]);
});
