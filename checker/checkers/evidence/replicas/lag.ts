import type { Anomaly } from "../../../contracts/anomaly.ts";
import type { CheckResult } from "../../../contracts/checker.ts";
import { type Totals, totalOfKeys } from "../../../contracts/totals.ts";
import type { Op } from "../../../history/history.ts";
import type { Operations } from "../../../history/operations.ts";
import { toColumns } from "../../../history/operations-of.ts";
import { pairOperations } from "../../../history/pairing.ts";
import { Findings } from "../findings.ts";
import type { Quantiles } from "../quantiles.ts";
import { describeDivergence } from "./divergence.ts";
import type { ReplicaRead, Side } from "./replica-reads.ts";

// For `convergence`: tells replicas that diverged from writes that were lost. A side is the final reads of one key that returned
// the same value, so a key with several sides has diverged.

/** A history, and what its data type says about the replicas. */
export type Replicas = {
  readonly ops: readonly Op[];
  readonly operations: Operations;
  /** Checks that every read is explainable, and reports as lost what all reads in `isFinal` lack. */
  readonly checkLoss: (operations: Operations, isFinal: (row: number) => boolean) => CheckResult;
  /** Which reads of a key show a loss together. `sides` start with the one that lacks least. */
  readonly witnesses: (sides: readonly Side[]) => readonly ReplicaRead[];
};

/** `loss` is the result of the data type's check. */
type Lag = { readonly loss: CheckResult; readonly anomalies: Anomaly[]; readonly totals: Totals };

/** The anomalies that a replica which is still catching up can cause. */
export function isLag({ kind }: Anomaly): boolean {
  return kind === "stale-read" || kind === "lost-write" || kind === "wrong-count";
}

/**
 * Describes the keys whose replicas have had their time, given the sides of each. What only some replicas lack is a divergence.
 * What all of them lack is lost. One key can have both.
 */
export function describeLag(replicas: Replicas, keys: readonly (readonly Side[])[]): Lag {
  const { operations, checkLoss, witnesses } = replicas;
  const checkKey = keyChecker(replicas);
  const ranked = keys.map((sides) => (sides.length > 1 ? freshestFirst(sides, checkKey) : sides));
  const final = new Set(ranked.flatMap(witnesses).map(({ row }) => row));
  const loss = checkLoss(operations, (row) => final.has(row));
  const diverged = ranked.filter(({ length }) => length > 1);
  const findings = new Findings();
  findings.include(loss.anomalies.filter((one) => !isLag(one)));
  for (const sides of diverged)
    findings.add("diverged", () => describeDivergence(operations, sides));
  findings.include(
    loss.anomalies
      .filter(isLag)
      .map((one) => (one.kind === "stale-read" ? { ...one, kind: "lost-write" } : one)),
  );
  const totals = loss.stats?.["totals"] as Totals | undefined;
  const { count = 0, isExact = true, names = [] } = totals?.keys ?? {};
  const others = diverged
    .filter((sides) => checkKey(sides).verdict !== "invalid")
    .map((sides) => operations.keys[operations.key[sides[0]?.reads[0]?.row ?? 0] ?? -1]);
  const affected = { ...totalOfKeys([...names, ...others], isExact), count: count + others.length };
  return {
    loss,
    anomalies: findings.anomalies,
    totals: { ...totals, keys: affected },
  };
}

type CheckKey = (sides: readonly Side[]) => CheckResult;

/** Checks only the operations on the key of some sides, so that checking every key takes linear time. */
function keyChecker({ ops, checkLoss, witnesses }: Replicas): CheckKey {
  const all = pairOperations(ops);
  const byKey = Map.groupBy(all, ({ key }) => key);
  return (sides) => {
    const ofKey = byKey.get(all[sides[0]?.reads[0]?.row ?? -1]?.key) ?? [];
    const reads = new Set(witnesses(sides).map(({ row }) => all[row]));
    return checkLoss(toColumns(ofKey), (row) => reads.has(ofKey[row]));
  };
}

/** Puts first the side that lacks least, because the majority of the replicas may be the ones that lag. */
function freshestFirst(sides: readonly Side[], checkKey: CheckKey): Side[] {
  const lags = sides.map((side) => {
    const { verdict, stats } = checkKey([side]);
    const versions = (stats?.["versions"] as Quantiles | null | undefined)?.max;
    const lost = (stats?.["totals"] as Totals | undefined)?.lostWrites?.count;
    return { side, lag: verdict === "invalid" ? (versions ?? lost ?? 1) : 0 };
  });
  return lags.sort((a, b) => a.lag - b.lag).map(({ side }) => side);
}
