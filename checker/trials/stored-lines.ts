// Earlier releases recorded some facts of an exploration only as text. This file recovers their fields, so that no other code reads it.
import type { DoubtCode, ExploredLine, RunDoubt } from "./explored-line.ts";
import type { FailureKind, TracedCall, TrialLine } from "./lines.ts";

export function upgradeTrial(line: TrialLine): TrialLine {
  return line.trace ? { ...line, trace: line.trace.map(upgradeCall) } : line;
}

function upgradeCall(call: TracedCall): TracedCall {
  const { facts } = call;
  if (facts?.failure === undefined || facts.failureKind) return call;
  // The text was `KIND (CODE)`, `error` or `status CODE`.
  const failureKind = (/^(.+) \(/.exec(facts.failure)?.[1] ?? "error") as FailureKind;
  return { ...call, facts: { ...facts, failureKind } };
}

export function doubtsIn({ doubts, doubtCodes }: ExploredLine): RunDoubt[] {
  return doubts.map((text, at) => ({ code: doubtCodes?.[at] ?? codeOfSentence(text), text }));
}

function codeOfSentence(text: string): DoubtCode {
  if (text.includes("No race or fault accounts for that")) return "unexplained-check";
  return text.startsWith("the stand-in ") ? "missed-effects" : "cut-short";
}
