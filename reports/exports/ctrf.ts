import type { Outcome } from "../campaign/campaign.ts";
import { type Case, type Suite, vacuousCase } from "./suite.ts";

const statuses = {
  valid: "passed",
  invalid: "failed",
  unknown: "other",
  vacuous: "other",
  interrupted: "other",
  environment: "other",
  skipped: "skipped",
} as const satisfies Record<Outcome, string>;

/**
 * Common Test Report Format 1.0 (https://ctrf.io), with one test per run. A run that proved nothing is `other`, never
 * `passed`. A suite without runs has one such test.
 */
export function formatCtrf(suite: Suite): string {
  const start = Date.parse(suite.startedAt);
  const duration = Math.round(suite.durationMs);
  const ran = suite.cases.filter(({ outcome }) => outcome !== "skipped");
  const nothingRan = vacuousCase(suite.name, "at least one run", "nothing ran");
  const cases = ran.length === 0 ? [...suite.cases, nothingRan] : suite.cases;
  const count = (status: string) => cases.filter((one) => statusOf(one) === status).length;
  const report = {
    reportFormat: "CTRF",
    specVersion: "0.0.0",
    generatedBy: "whitewater",
    timestamp: new Date(start + duration).toISOString(),
    results: {
      tool: { name: "whitewater" },
      summary: {
        tests: cases.length,
        passed: count("passed"),
        failed: count("failed"),
        pending: 0,
        skipped: count("skipped"),
        other: count("other"),
        start,
        stop: start + duration,
        duration,
      },
      tests: cases.map(testOf),
    },
  };
  return `${JSON.stringify(report, null, 2)}\n`;
}

/** Known findings are skipped, as in JUnit. */
function statusOf({ outcome, isKnown }: Case): (typeof statuses)[Outcome] {
  return isKnown ? "skipped" : statuses[outcome];
}

function testOf(one: Case) {
  const { group, name, outcome, anomaly, message, durationMs, properties, report } = one;
  return {
    name,
    suite: [group],
    status: statusOf(one),
    rawStatus: outcome,
    ...(anomaly === null ? {} : { tags: [anomaly] }),
    duration: Math.round(durationMs),
    message,
    ...(report === null
      ? {}
      : { attachments: [{ name: "report", contentType: "text/html", path: report }] }),
    extra: properties,
  };
}
