// Earlier releases recorded some facts of an exploration only as text. This file recovers their fields, so that no other code reads it.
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
