import { type CheckOptions, checkers, type Op } from "porcupine-ts";
import t from "tap";
import { divergedAndLost, wrongOrders } from "../../checker/testing/floods.ts";
import { inTurn } from "../../checker/testing/in-turn.ts";
import { unlimited } from "../../checker/testing/script.ts";
import { symptomsOf } from "../campaign/files/digest.ts";
import { nameFinding } from "../campaign/findings/name-finding.ts";
import { formatJUnit } from "../exports/junit.ts";
import { formatRunMarkdown } from "../exports/markdown-reports.ts";
import { suiteOfRun } from "../exports/suite.ts";
import { renderReport } from "../html/render-run.ts";
import { tableOf } from "../operations/table-builder.ts";
import type { CheckerResult, RunResult } from "../result.ts";
import { syntheticRun } from "../testing/synthetic-run.ts";
import { viewModel } from "../view-model.ts";
import { describeCoverage } from "../wording/accounting.ts";
import { lookupOf } from "./anomaly-analysis.ts";
import { classified } from "./classify.ts";
import { shownAnomalies } from "./ranking.ts";
import { sentenceFor } from "./run-sentence.ts";

const base = syntheticRun({ verdict: "valid", operations: 50 });

/** A run of a history, with one check for each entry of `wanted`. */
function runOf(ops: Op[], wanted: Record<string, CheckOptions>, more: Partial<RunResult> = {}) {
  const table = tableOf(ops);
  const found = Object.entries(wanted).map(
    ([checker, options]) =>
      ({
        ...checkers[checker]?.check(ops, options, unlimited),
        checker,
        tookMs: 0,
      }) as CheckerResult,
  );
  const checks = classified([...(more.checks ?? []), ...found], lookupOf(table));
  const pieces = { ...base.result, ...more, verdict: "invalid" as const, checks, faults: [] };
  const result = { ...pieces, sentence: sentenceFor({ ...pieces, ops }) };
  return { ...base, result, table, trace: {} };
}

const namesOf = (result: RunResult) => nameFinding("s", symptomsOf(result));

t.test("lost writes lead every output, and the finding keeps its name", async (t) => {
  const files = runOf(divergedAndLost(), { convergence: { model: "set" } });
  const { result } = files;
  const headline = "Lost write on gone (60 acknowledged writes lost on 1 key)";
  t.ok(result.sentence.startsWith(headline), result.sentence);
  t.match(result.sentence, "; also found: diverged replica (25); anomalies were found on 26 keys");
  t.match(await renderReport(files), `<h1>${headline}`);
  const markdown = formatRunMarkdown({ ...viewModel(files), result });
  t.match(markdown, /## Lost write on `gone`.*## Diverged replica n3/s);
  t.match(formatJUnit(suiteOfRun(result)), /message="Lost write on gone[^>]*type="lost-write"/);
  t.same(namesOf(result), ["s, diverged replica", "s, lost write"]);
});

t.test("wrong orders lead before a call with an unknown outcome", async (t) => {
  const { result } = runOf(wrongOrders(), { eventually: {} });
  t.match(result.sentence, /^Wrong final state on o\d+ \(72 cases\): .* was acknowledged/);
  t.match(result.sentence, "Expected `body.charges === 1` to be true");
  t.match(result.sentence, "; also found: half-done call (1).");
  t.same(namesOf(result), ["s, half-done call"]);
});

t.test("the count of stale reads does not pass for a count of lost writes", async (t) => {
  const writes = [1, 2].map((given) => ({ f: "write", key: "k", given }));
  const reads = Array.from({ length: 12 }, () => ({ f: "read", key: "k", value: 1 }));
  const { result } = runOf(inTurn(...writes, ...reads), { staleness: { versionsMax: 0 } });
  t.match(result.sentence, /^Lost write on k \(12 cases of stale read\)/);
});

t.test("a loss leads across checks, whose order and names stay", async (t) => {
  const story = { title: "", columns: [], rows: [] };
  const anomaly = { kind: "custom", related: [], reason: "it is wrong", story } as const;
  const anomalies = Array.from({ length: 30 }, () => ({ ...anomaly }));
  const own = { checker: "own", verdict: "invalid", summary: "", anomalies, tookMs: 0 } as const;
  const { result } = runOf(wrongOrders(1), { eventually: {} }, { checks: [own] });
  t.match(result.sentence, /^Lost call on o73: /);
  t.match(result.checks, [{ checker: "own" }, { checker: "eventually" }]);
  t.same(namesOf(result), ["s, custom check violation, own", "s, half-done call"]);
  t.same(
    shownAnomalies(result.checks)
      .slice(0, 4)
      .map((one) => one.anomaly.class ?? one.check.checker),
    ["lost-call", "wrong-final-state", "half-done-call", "own"],
    "every class of every check comes before a second example",
  );
});

t.test("an anomaly that several checks report is shown once", async (t) => {
  const puts = ["a", "b"].map((value) => ({ f: "put", given: { value, version: 0 } }));
  const files = runOf(inTurn(...puts), {
    "session-guarantees": { model: "versioned-kv" },
    "conditional-writes": {},
  });
  const duplicate = { verdict: "invalid", anomalies: [{ kind: "duplicate-version" }] };
  t.match(files.result.checks, [duplicate, duplicate]);
  t.equal(viewModel(files).focuses.length, 1);
});

t.test("`Examined` counts the lost writes as lost, whatever the reads showed", async (t) => {
  for (const fate of ["undetermined", "confirmed"]) {
    const writes = { confirmed: 0, overwritten: 0, neverRead: 0, undetermined: 0, [fate]: 85 };
    const { result } = runOf(divergedAndLost(), { convergence: { model: "set" } }, { writes });
    t.equal(
      describeCoverage(result),
      "163 of 163 operations by convergence; writes: 85 acknowledged, 60 lost",
    );
  }
});
