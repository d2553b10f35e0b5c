import type { Verdict } from "porcupine-ts";
import { classOfIsolation } from "../../explanation/by-checker/isolation-class.ts";
import { classOf, leadingAnomaly } from "../../explanation/classify.ts";
import { invariantOf } from "../../explanation/raft/broken-invariant.ts";
import { leadingCheck } from "../../explanation/run-sentence.ts";
import type { RunResult } from "../../result.ts";
import { type CoverageCount, coverageOf, type RoleTurns } from "../coverage.ts";
import { type Symptom, withoutAnomaly } from "../findings/name-finding.ts";
import type { HistoryFigures } from "../history-figures.ts";

/** The summary of a run that multi-run pages use without reading its folder. */
export type RunDigest = HistoryFigures & {
  readonly run: string;
  readonly nodes: readonly string[];
  /** One per check that found something, with the leading check first. */
  readonly symptoms: readonly Symptom[];
  /** The key of the leading anomaly. Absent if it has none, and in files of earlier versions. */
  readonly key?: string;
  /** By kind of fault. */
  readonly faults: Readonly<Record<string, FaultCounts>>;
  readonly coverage: readonly CoverageCount[];
  readonly checks: readonly {
    readonly checker: string;
    readonly verdict: Verdict;
    readonly summary: string;
  }[];
  readonly options: RunResult["options"];
  readonly provenance: RunResult["provenance"];
  readonly repeat: string;
};

export type FaultCounts = {
  readonly injected: number;
  readonly effective: number;
  readonly skipped: number;
};

const summaryCharactersMax = 300;

/** Builds a digest from a result and the data read from its history and traces. Pure. */
export function digestOf(of: {
  readonly result: RunResult;
  readonly figures: HistoryFigures;
  readonly turns: RoleTurns;
}): RunDigest {
  const { result, figures, turns } = of;
  const leading = leadingCheck(result.checks);
  const key = leading && leadingAnomaly(leading)?.key;
  return {
    ...figures,
    ...(key !== undefined && { key }),
    run: result.run,
    nodes: result.nodes,
    symptoms: symptomsOf(result),
    faults: faultCounts(result),
    coverage: coverageOf(result.faults, turns),
    checks: result.checks.map(({ checker, verdict, summary }) => ({
      checker,
      verdict,
      summary: summary.slice(0, summaryCharactersMax),
    })),
    options: result.options,
    provenance: result.provenance,
    repeat: result.repeat,
  };
}

export function symptomsOf({ checks }: Pick<RunResult, "checks">): Symptom[] {
  const leading = leadingCheck(checks);
  const ordered = checks.filter((check) => check !== leading);
  if (leading !== undefined) ordered.unshift(leading);
  return ordered.flatMap((check) => {
    const { checker, verdict } = check;
    if (verdict !== "invalid") return [];
    const [anomaly, found] = [leadingAnomaly(check), classOf(check)];
    if (anomaly === null || found === null) return [withoutAnomaly(checker)];
    // Transaction anomalies do not follow from the first anomaly. Each concerns a different isolation level.
    const others = check.anomalies.flatMap(({ isolation }) =>
      isolation === undefined ? [] : classOfIsolation(isolation),
    );
    const rule = invariantOf(anomaly)?.name ?? null;
    return [...new Set([found, ...others])].map((name) => ({ checker, class: name, rule }));
  });
}

function faultCounts({ faults, skippedFaults }: RunResult): Record<string, FaultCounts> {
  const none: FaultCounts = { injected: 0, effective: 0, skipped: 0 };
  const counts: Record<string, FaultCounts> = {};
  for (const fault of skippedFaults) counts[fault] = none;
  for (const { fault, injectedAt, effective, skipped } of faults) {
    const before = counts[fault] ?? none;
    counts[fault] = {
      injected: before.injected + (injectedAt === null || skipped !== null ? 0 : 1),
      effective: before.effective + (effective === true ? 1 : 0),
      skipped: before.skipped + (skipped === null ? 0 : 1),
    };
  }
  return counts;
}
