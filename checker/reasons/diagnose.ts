import { fieldsOf } from "../base/json.ts";
import type { Diagnosis } from "../contracts/diagnosis.ts";
import { diagnoseList, diagnoseSet } from "./elements.ts";
import { diagnoseTokens } from "./fenced-lock.ts";
import { type Diagnose, diagnosisOf, type Evidence } from "./finding.ts";
import { diagnoseMutex } from "./mutex.ts";
import { diagnoseVersions } from "./versioned-kv.ts";

/**
 * Diagnoses an anomaly that has no `diagnosis`, because a checker without a model found it or an earlier release stored it.
 * `hasInitial` says that the key began with a value that no operation wrote.
 */
export function diagnose(evidence: Evidence, hasInitial: boolean): Diagnosis | undefined {
  const finding = chooseByShape(evidence, hasInitial)?.(evidence);
  return finding && diagnosisOf(finding);
}

function chooseByShape({ culprit, history }: Evidence, hasInitial: boolean): Diagnose | undefined {
  const { f, input, output, outcome } = culprit;
  const has = (field: string): boolean =>
    [input, output].some((value) => typeof fieldsOf(value)[field] === "number");
  if (has("version") || (f === "get" && outcome === "refused")) return diagnoseVersions;
  if (has("token")) return diagnoseTokens;
  if (f === "acquire" || f === "release") return diagnoseMutex;
  // Every element must come from an append or add, which is false for a register that holds lists.
  const isReplaced = hasInitial || history.some((one) => one.f === "write");
  if (f !== "read" || isReplaced || !(output === null || Array.isArray(output))) return undefined;
  return history.some((one) => one.f === "add") ? diagnoseSet : diagnoseList;
}
