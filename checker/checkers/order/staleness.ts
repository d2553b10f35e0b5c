import { numberOrNull } from "../../base/numbers.ts";
import { formatCount, plural } from "../../base/plural.ts";
import type { Anomaly } from "../../contracts/anomaly.ts";
import type { Budget, Checker, CheckOptions, CheckResult } from "../../contracts/checker.ts";
import { columnChecker } from "../../contracts/refuse-foreign.ts";
import type { Operations } from "../../history/operations.ts";
import { anomalyAt, describeRow } from "../evidence/findings.ts";
import { type Quantiles, quantilesOf } from "../evidence/quantiles.ts";
import { CheckedKeys, initialOption } from "../evidence/registers/check-keys.ts";
import { orderOption } from "../evidence/registers/precedence.ts";
import {
  type Freshness,
  lagsOfCollection,
  lagsOfRegister,
  type StaleRead,
} from "../evidence/registers/stale-reads.ts";
import {
  settledAfter,
  settledOption,
  settledParts,
  settledReads,
  withSettling,
} from "../evidence/settled-reads.ts";
import { versionedFunctions } from "../evidence/versions.ts";

/**
 * Measures how stale reads were. A read misses each write that was known at its call and that supersedes what it returned. Its
 * lag is the number of those writes, and the time since the first was known. ../README.md has the definition.
 *
 * `invalid`: a read exceeds a bound, settled reads disagree, or the writes cannot explain a read. `unknown`: some reads were
 * stale and no bound is set, or the bound is a time and the history has no times. `vacuous`: no read could have been stale.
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
    order: orderOption,
    initial: initialOption,
  },
  separatesReads: true,
  functions: versionedFunctions,
  parts: settledParts,
  checkOperations: withSettling(checkStaleness),
});

const worstCount = 10;

/**
 * `isSettled` selects the reads that must be fresh, in place of `settledMs`. The anomalies that waiting cannot cure come first.
 * All others have the kind `stale-read`.
 */
export function checkStaleness(
  operations: Operations,
  options: CheckOptions,
  budget: Budget,
  isSettled: (row: number) => boolean = settledReads(operations, options["settledMs"]),
): CheckResult {
  const freshness = freshnessOf(operations, options, isSettled);
  const { versionsMax, withinMs, isBounded } = freshness;
  const isBeyond = (read: StaleRead): boolean => read.versions > versionsMax || read.ms > withinMs;
  const isAllowed = (read: StaleRead): boolean =>
    isBounded && read.versions <= versionsMax && (withinMs === Infinity || read.ms <= withinMs);
  const keys = new CheckedKeys(operations, options, budget, {
    onRegister: (register) => lagsOfRegister(register, freshness),
    onCollection: (collection) => lagsOfCollection(collection, freshness),
    holds: ({ stale, disagreements }) => disagreements.length === 0 && stale.every(isAllowed),
  });
  const stale = keys.evaluations.flatMap((one) => one.stale);
  stale.sort((a, b) => b.versions - a.versions || a.row - b.row);
  const beyond = stale.filter(isBeyond);
  for (const read of beyond) {
    const key = operations.key[read.row];
    keys.findings.add("stale-read", () => describe(operations, read), key);
    // `convergence` selects one read of each key, from the replica that lacks least.
    if (options["ofReplicas"] === true) keys.findings.addLostWrites(read.acknowledged ?? 0, key);
  }
  const disagreements = keys.evaluations.flatMap((one) => one.disagreements);
  keys.report(disagreements);
  const reads = keys.evaluations.reduce((sum, one) => sum + one.reads, 0);
  const stats = {
    reads,
    stale: stale.length,
    share: reads === 0 ? 0 : stale.length / reads,
    beyond: beyond.length,
    versions: quantilesOf(stale.map((read) => read.versions)),
    ms: quantilesOf(stale.map((read) => read.ms)),
    worst: stale.slice(0, worstCount).map(({ row, versions, ms }) => {
      return { operation: operations.index[row] ?? 0, versions, ms: numberOrNull(ms) };
    }),
  };
  const measured = summarize(stats);
  const violated =
    disagreements.length === 0
      ? null
      : `final reads of ${plural(disagreements.length, "key")} disagree`;
  const result = keys.result({ verdict: "valid", summary: measured, violated, stats });
  if (beyond.length > 0) {
    const summary = `${plural(beyond.length, "read was", "reads were")} staler than ${describeBounds(freshness)}: ${measured}`;
    return { ...result, summary };
  }
  if (result.verdict !== "valid") return result;
  if (!keys.evaluations.some(({ couldLag }) => couldLag)) {
    const which = options["settledMs"] === undefined ? "read" : "final read";
    return { ...result, verdict: "vacuous", summary: `no ${which} followed a write to its key` };
  }
  if (stale.every(isAllowed)) return result;
  const why = isBounded
    ? "the history has no timestamps"
    : "set versionsMax or within to get a verdict";
  return { ...result, verdict: "unknown", summary: `${measured}; ${why}` };
}

function freshnessOf(
  operations: Operations,
  options: CheckOptions,
  isSettled: Freshness["isSettled"],
): Freshness {
  const versionsMax = Number(options["versionsMax"] ?? Infinity);
  const withinMs = Number(options["withinMs"] ?? Infinity);
  const settledMs = Number(options["settledMs"] ?? 0);
  const isBounded = Math.min(versionsMax, withinMs) < Infinity;
  // Reads that the bounds allow to lag may also differ.
  const mayLag = isBounded && versionsMax > 0 && withinMs >= settledMs;
  const mustAgree = options["settledMs"] !== undefined && !mayLag;
  const isAfter = settledAfter(operations, settledMs);
  return {
    versionsMax,
    withinMs,
    isBounded,
    isCausal: options["order"] === "causal",
    mustAgree,
    isSettled,
    isDue: (knownBy, read) => knownBy < 0 || isAfter(read, knownBy),
  };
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

function describeBounds({ versionsMax, withinMs }: Freshness): string {
  const bounds: string[] = [];
  if (versionsMax < Infinity) bounds.push(plural(versionsMax, "version"));
  if (withinMs < Infinity) bounds.push(`${withinMs} ms`);
  return bounds.join(" or ");
}

function describe(
  operations: Operations,
  { row, since, writes, versions, ms }: StaleRead,
): Anomaly {
  const time = Number.isNaN(ms) ? "" : ` ${Math.round(ms)} ms earlier`;
  return anomalyAt(operations, row, {
    kind: "stale-read",
    related: [...writes, since],
    expected: `the version that was known${time} (${describeRow(operations, since)}), or a newer one`,
    observed: `${describeRow(operations, row)}, ${plural(versions, "version")} behind`,
  });
}
