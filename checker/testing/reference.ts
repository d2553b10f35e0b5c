import { readdirSync } from "node:fs";
import { checkers } from "../checkers.ts";
import type { CheckOptions, CheckResult } from "../contracts/checker.ts";
import type { Verdict } from "../contracts/verdict.ts";
import type { Op } from "../history/history.ts";
import type { Random } from "./random.ts";
import { unlimited } from "./script.ts";

export type Case = { readonly ops: readonly Op[]; readonly options: CheckOptions };

/** What `references/CHECKER.ts` exports as `reference`. It follows the manual's definition and shares no code with the checker. */
export type Reference = {
  /** A small random history, with random options. */
  generate(random: Random): Case;
  /** Decides by brute force whether the history meets the definition. */
  holds(one: Case): boolean;
  /** Whether the history lacks the evidence that `valid` needs. Default: never. */
  isUndecided?(one: Case): boolean;
};

const folder = new URL("./references/", import.meta.url);

/** The checkers that have a reference. */
export const referenced: readonly string[] = readdirSync(folder)
  .map((file) => file.replace(/\.ts$/, ""))
  .filter((name) => name in checkers);

export type Agreement = {
  readonly verdicts: Record<Verdict, number>;
  /** Each with its options and its history, shortest first. */
  readonly differences: readonly string[];
};

/** Compares a checker with its reference in both directions, and checks that it accounts for every operation. */
export async function compareWithReference(
  name: string,
  random: Random,
  count: number,
): Promise<Agreement> {
  const reference: Reference = (await import(new URL(`${name}.ts`, folder).href)).reference;
  const verdicts = { valid: 0, invalid: 0, unknown: 0, vacuous: 0 };
  const differences: string[] = [];
  for (let i = 0; i < count; i++) {
    const one = reference.generate(random);
    const result = checkers[name]?.check(one.ops, one.options, unlimited);
    if (result === undefined) throw new RangeError(`no checker "${name}"`);
    verdicts[result.verdict]++;
    const problem = problemOf(one, result, reference);
    if (problem === null) continue;
    const lines = [one.options, ...one.ops].map((line) => JSON.stringify(line));
    differences.push([`${name}: ${problem}: ${result.summary}`, ...lines].join("\n"));
  }
  return { verdicts, differences: differences.sort((a, b) => a.length - b.length) };
}

function problemOf(one: Case, result: CheckResult, reference: Reference): string | null {
  const { verdict, anomalies, accounting } = result;
  if (verdict === "unknown")
    return reference.isUndecided?.(one) ? null : "undecided without a limit";
  const holds = reference.holds(one);
  if (holds === (verdict === "invalid")) return holds ? "false alarm" : "false pass";
  if (!holds && anomalies.length === 0) return "no evidence";
  const invoked = one.ops.filter(({ type }) => type === "invoke").length;
  const counts = [accounting?.examined ?? 0, ...Object.values(accounting?.skipped ?? {})];
  const counted = counts.reduce((sum, count) => sum + count);
  return counted === invoked ? null : `accounts for ${counted} of ${invoked} operations`;
}
