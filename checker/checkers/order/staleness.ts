import { numberOrNull } from "../../base/numbers.ts";
import { formatCount, plural } from "../../base/plural.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import type { Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import type { Totals } from "../../contracts/totals.ts";
import type { Operations } from "../../history/operations.ts";
import { anomaliesMax, anomalyAt, describeRow } from "../evidence/findings.ts";
import { type Quantiles, quantilesOf } from "../evidence/quantiles.ts";
import { settledOption, settledReads } from "../evidence/settled-reads.ts";
import { findStaleReads, type StaleRead } from "../evidence/stale-reads.ts";
import { timelines } from "../evidence/timelines.ts";
import { emptyVersions, findVersions, roles, versionedFunctions } from "../evidence/versions.ts";

/**
 * Measures how stale reads were, to diagnose an eventually consistent store.
 *
 * A read is stale if a newer version was known before its call, that is, an operation that created or saw one had returned.
 * Staleness is the number of newer versions known by then, and the time from when the first of them was known until the call.
 * Both are lower bounds. Versions are ordered as in `session-guarantees`: by version (including numbers that were never seen),
 * by length for lists, and by real time for registers whose values are written once.
 *
 * `invalid`: a read was staler than `versionsMax` or `withinMs` allow. `valid`: no read was, or, without bounds, no read was
 * stale at all. `unknown`: some reads were stale and no bound is set, or the bound is a time and the history has no times.
 * `vacuous`: no read's version is known. A linearizable history has no stale reads. With `settledMs`, only reads called at
 * least that long after the last write count, which gives a lagging store time to catch up.
 */
export const checker: Checker = columnChecker({
  name: "staleness",
  summary: "measures how stale reads are, in versions and in time",
  options: {
    versionsMax: {
      type: "integer",
      minimum: 0,
      description:
        "How many versions a read may lag behind. Without `versionsMax` or `within`, a stale read makes the verdict `unknown`.",
    },
    withinMs: {
      type: "number",
      minimum: 0,
      description: "How long an old version may still be read after a newer version is known.",
    },
    settledMs: settledOption,
  },
  required: [],
  functions: versionedFunctions,
  checkOperations,
});

const worstCount = 10;

function checkOperations(operations: Operations, options: CheckOptions): CheckResult {
  const versionsMax = boundOf(options["versionsMax"]);
  const withinMs = boundOf(options["withinMs"]);
  const stale: StaleRead[] = [];
  const versions = emptyVersions(operations);
  const counts = settledReads(operations, options["settledMs"]);
  let reads = 0;
  for (const timeline of timelines(operations)) {
    const order = findVersions(operations, timeline, versions);
    if (order === null) continue;
    for (const row of timeline.calls) {
      if (versions.role[row] === roles.read && counts(row)) reads++;
    }
    for (const read of findStaleReads(operations, { timeline, versions, order })) {
      if (counts(read.row)) stale.push(read);
    }
  }
  const beyond = stale.filter(
    (read) => read.versions > (versionsMax ?? Infinity) || read.ms > (withinMs ?? Infinity),
  );
  const stats = {
    reads,
    stale: stale.length,
    share: reads === 0 ? 0 : stale.length / reads,
    beyond: beyond.length,
    versions: quantilesOf(stale.map((read) => read.versions)),
    ms: quantilesOf(stale.map((read) => read.ms)),
    worst: worstFirst(stale)
      .slice(0, worstCount)
      .map(({ row, versions: behind, ms }) => {
        return { operation: operations.index[row] ?? 0, versions: behind, ms: numberOrNull(ms) };
      }),
  };
  if (reads === 0) {
    const summary = "no read returned a known version";
    return { verdict: "vacuous", summary, anomalies: [], stats };
  }
  const measured = summarize(stats);
  if (beyond.length > 0) {
    const bounds = describeBounds(versionsMax, withinMs);
    const keys = new Set(beyond.map(({ row }) => operations.key[row]));
    const totals: Totals = { keys: { count: keys.size, isExact: true } };
    return {
      verdict: "invalid",
      summary: `${plural(beyond.length, "read was", "reads were")} staler than ${bounds}: ${measured}`,
      anomalies: worstFirst(beyond)
        .slice(0, anomaliesMax)
        .map((read) => describe(operations, read)),
      stats: { ...stats, totals },
    };
  }
  const isBounded = versionsMax !== null || withinMs !== null;
  const hasNoTimes = withinMs !== null && stale.some(({ ms }) => Number.isNaN(ms));
  if (stale.length === 0 || (isBounded && !hasNoTimes)) {
    return { verdict: "valid", summary: measured, anomalies: [], stats };
  }
  const why = isBounded
    ? "the history has no timestamps"
    : "set versionsMax or within to get a verdict";
  return { verdict: "unknown", summary: `${measured}; ${why}`, anomalies: [], stats };
}

function worstFirst(stale: readonly StaleRead[]): readonly StaleRead[] {
  return [...stale].sort((a, b) => b.versions - a.versions || a.row - b.row);
}

function boundOf(option: unknown): number | null {
  return typeof option === "number" ? option : null;
}

type Figures = {
  readonly reads: number;
  readonly stale: number;
  readonly share: number;
  readonly versions: Quantiles | null;
  readonly ms: Quantiles | null;
};

function summarize({ reads, stale, share, versions, ms }: Figures): string {
  if (versions === null) return `no stale reads in ${plural(reads, "read")}`;
  const time = ms === null ? "" : ` and ${Math.round(ms.max)} ms (median ${Math.round(ms.p50)} ms)`;
  const most = `by up to ${plural(versions.max, "version")}${time}`;
  return `${formatCount(stale)} of ${plural(reads, "read")} (${(100 * share).toFixed(1)}%) ${stale === 1 ? "was" : "were"} stale, ${most}`;
}

function describeBounds(versionsMax: number | null, withinMs: number | null): string {
  const bounds: string[] = [];
  if (versionsMax !== null) bounds.push(plural(versionsMax, "version"));
  if (withinMs !== null) bounds.push(`${withinMs} ms`);
  return bounds.join(" or ");
}

function describe(operations: Operations, { row, since, versions, ms }: StaleRead): Anomaly {
  const time = Number.isNaN(ms) ? "" : ` ${Math.round(ms)} ms earlier`;
  return anomalyAt(operations, row, {
    kind: "stale-read",
    related: [since],
    expected: `the version that was known${time} (${describeRow(operations, since)}), or a newer one`,
    observed: `${describeRow(operations, row)}, ${plural(versions, "version")} behind`,
  });
}
