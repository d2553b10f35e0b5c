import type { Op } from "porcupine-ts";
import type { CheckerResult } from "../../../../reports/result.ts";
import { firstFew, formatCount, plural, printable } from "../../../../reports/wording/describe.ts";
import { type RoundLine, runLines } from "../../../../workloads/src/clients/run-lines.ts";

/**
 * Whether the user's own test suite, which is the command in `load`, passed at this stage. A round is one execution of it. Empty
 * for a run without a suite, and for one that ended earlier.
 */
export function checkSuite(ops: readonly Op[], stage: "warm-up" | "end"): CheckerResult[] {
  const rounds = runLines.named(ops, "suite").map(({ value }) => value);
  const last = rounds.at(-1);
  if (last?.stage !== stage || last.isInterrupted) return [];
  const result = { checker: "suite", anomalies: [], stats: { stage }, tookMs: 0 };
  if (last.failure === undefined)
    return [{ ...result, verdict: "valid", summary: passes(rounds) + usualErrors(rounds) }];
  const seen = `Round ${last.number} ${printable(last.failure)}. See logs/suite-${stage}.log`;
  if (stage === "warm-up") {
    const stats = { stage, error: "input" };
    return [{ ...result, verdict: "unknown", summary: `${whyUnusable(last)}. ${seen}`, stats }];
  }
  const summary = `the suite still failed after the last fault and \`timeouts.recovery\`. Either the application did not recover, or a fault interrupted the suite's own clean-up. ${seen}`;
  return [{ ...result, verdict: "unknown", summary }];
}

function passes(rounds: readonly RoundLine[]): string {
  const load = rounds.filter(({ stage }) => stage === "load");
  if (load.length === 0) return `${plural(rounds.length, "round")} passed without faults`;
  const failed = formatCount(load.filter(({ failure }) => failure).length);
  return `passed before the faults and after the recovery; ${failed} of ${plural(load.length, "round")} failed in between, which is allowed`;
}

function usualErrors(rounds: readonly RoundLine[]): string {
  const errors = [...new Set(rounds.flatMap((one) => one.errors ?? []))];
  return errors.length === 0
    ? ""
    : `; these requests failed even without faults: ${printable(firstFew(errors))}`;
}

function whyUnusable({ number, requests }: RoundLine): string {
  if (requests === 0) return "the command in `load` sent no request to the address in `BASE_URL`";
  return number === 1
    ? "the suite fails without faults"
    : "the suite cannot pass twice without faults. It may be flaky, or need an empty database. Let it use new names in each round";
}
