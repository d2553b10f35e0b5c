import type { Anomaly } from "porcupine-ts";
import type { CheckerResult } from "../../result.ts";
import { atMoment, formatCount } from "../../wording/describe.ts";
import { detailOf } from "../older-results.ts";
import { isOfRestarts } from "./node-checks.ts";

/** A process of the system under test exited although no fault stopped it. `at` is in nanoseconds. */
export type Crash = {
  readonly node: string;
  readonly at: number;
  readonly reason: string;
  /** All crashes of the node. 0 in the results of earlier releases. */
  readonly count: number;
};

/** The first crash of each node. */
export function crashesOf(checks: readonly CheckerResult[]): Crash[] {
  const crashes = new Map<string, Crash>();
  const others = checks.filter((check) => !isOfRestarts(check));
  for (const anomaly of others.flatMap(({ anomalies }) => anomalies)) {
    const { nodes: [node] = [], time: at = 0 } = anomaly;
    const detail = detailOf(anomaly);
    if (detail?.kind !== "exit" || node === undefined) continue;
    const first = crashes.get(node) ?? { node, at, reason: detail.reason, count: 0 };
    crashes.set(node, { ...first, count: first.count + (detail.count ?? 0) });
  }
  return [...crashes.values()];
}

/** The crash before a failed lookup. It may have left the work undone. */
export function crashBefore(anomaly: Anomaly, checks: readonly CheckerResult[]): Crash | undefined {
  const { detail, time = Infinity } = anomaly;
  return detail?.kind === "lookup" ? crashesOf(checks).find(({ at }) => at <= time) : undefined;
}

/** `n2 crashed at 12.30 s`, or `n2 crashed 3 times, first at 12.30 s`. */
export function describeCrash({ node, at, count }: Crash): string {
  return `${node} crashed ${count > 1 ? `${formatCount(count)} times, first ` : ""}${atMoment(at)}`;
}
