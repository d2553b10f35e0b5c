import type { Anomaly } from "porcupine-ts";
import type { CheckerResult } from "../result.ts";
import type { RunFiles } from "../run-files.ts";

/** Replaces a run's checks with one that blames its last fault for a wrong category after the first call. */
export function withWrongLookup(run: RunFiles): RunFiles {
  const operation = run.table.at(0).index;
  const fault = run.result.faults.findLast(({ injectedAt }) => injectedAt !== null)?.id ?? "";
  const anomaly: Anomaly = {
    kind: "custom",
    class: "wrong-final-state",
    operation,
    related: [],
    count: 1,
    observed: "raw text for programs",
    detail: {
      kind: "lookup",
      headline: "body.categories was [1] after publish was acknowledged",
      call: "publish",
      request: "GET /posts/7",
      mismatch: {
        condition: "body.categories[0] === 2",
        values: [{ source: "body.categories", value: "[1]" }],
      },
      response: '200 {"title":"<img src=x>","categories":[1]}',
      notes: ["`drained` showed no pending work"],
    },
  };
  const check: CheckerResult = {
    checker: "eventually",
    verdict: "invalid",
    summary: "2 objects did not settle",
    anomalies: [anomaly, { ...anomaly, class: "half-done-call" }],
    responses: [{ operation, text: "201 created" }],
    attribution: {
      suspect: { service: "db" },
      basis: "onset",
      faults: [fault],
      failed: 2,
      places: [],
      calls: [],
      faultsByCall: { [operation]: fault },
      errors: [{ node: "api", at: 1e9, text: "Error: <b>gone</b>", count: 2 }],
    },
    stats: {
      callsByClass: { "wrong-final-state": [operation] },
      unchecked: { count: 537, reason: "their ids are unknown" },
    },
    tookMs: 0,
  };
  return { ...run, result: { ...run.result, verdict: "invalid", checks: [check] } };
}
