// The input and the results of the checks of a Maelstrom test. A call is an invocation (`call`) with its completion (`end`).
import type { Anomaly, CheckOptions, Op, Verdict } from "porcupine-ts";
import { type Exchange, exchangesIn } from "porcupine-ts/internal";
import type { CheckerResult } from "../../../../reports/result.ts";
import type { Config } from "../config.ts";

export type Completed = Exchange & { readonly end: Op };

export type Evidence = {
  readonly config: Config;
  readonly ops: readonly Op[];
  /** In the order of their invocations. */
  readonly calls: readonly Completed[];
  /** The successful operations after the time for recovery. */
  readonly finals: readonly Completed[];
  /** Runs one of Whitewater's checkers, by default on the whole history. */
  check(checker: string, options?: CheckOptions, ops?: readonly Op[]): CheckerResult;
};

/** `results` follow Maelstrom's rules. `stricter` are checks that Maelstrom does not make. */
export type Judgement = {
  readonly results: readonly CheckerResult[];
  readonly stricter?: readonly CheckerResult[];
};

export function callsIn(ops: readonly Op[]): Completed[] {
  return exchangesIn(ops).filter((one): one is Completed => one.end !== null);
}

export function isOk({ end }: Completed): boolean {
  return end.type === "ok";
}

export function outcome(
  checker: string,
  verdict: Verdict,
  summary: string,
  stats?: CheckerResult["stats"],
): CheckerResult {
  return { checker, verdict, summary, anomalies: [], ...(stats && { stats }), tookMs: 0 };
}

export function finding(
  checker: string,
  anomaly: Partial<Anomaly> & { readonly class: string; readonly reason: string },
  stats?: CheckerResult["stats"],
): CheckerResult {
  const anomalies: Anomaly[] = [{ kind: "custom", related: [], ...anomaly }];
  return { ...outcome(checker, "invalid", anomaly.reason, stats), anomalies };
}

/** Without a final read, a replica that lags cannot be told from one that lost data. */
export function withoutFinalReads({ workload }: Config): Judgement {
  return { results: [outcome(workload, "unknown", "the final reads failed, or did not run")] };
}
