import type { CheckResult, Op, Verdict } from "porcupine-ts";
import { mappingIn } from "../../../workloads/src/yaml/yaml-source.ts";
import type { ClientOperation } from "./api.ts";
import { operationsByLine } from "./client-operations.ts";

const verdicts: readonly unknown[] = ["valid", "invalid", "unknown", "vacuous"];
const reasonMax = 1000;
/** The report draws each operation of an anomaly. */
const operationsMax = 32;

/** Converts what a checker returned or a program printed. Throws an error that says what is wrong with it. */
export function readResult(value: unknown, ops: readonly Op[]): CheckResult {
  const { verdict, reason = null, operations = null } = mappingIn(value);
  if (!verdicts.includes(verdict)) {
    throw malformed(`a result whose verdict is one of ${verdicts.join(", ")}`, value);
  }
  const text = typeof reason === "string" ? reason.replace(/\s+/g, " ").trim() : "";
  if (text === "" && verdict !== "valid") throw malformed("a sentence as reason", reason);
  if (operations !== null && !Array.isArray(operations)) {
    throw malformed("a list as operations", operations);
  }
  const byLine = operationsByLine(ops);
  const named = (operations ?? []).map((one: unknown): ClientOperation => {
    const index = typeof one === "number" ? one : mappingIn(one)["index"];
    const operation = byLine.get(index as number);
    if (operation !== undefined) return operation;
    throw malformed("the index of a client's line in operations", index ?? one);
  });
  const summary = text.slice(0, reasonMax).replace(/\.$/, "") || "no violation found";
  if (verdict !== "invalid") return { verdict: verdict as Verdict, summary, anomalies: [] };
  const [first, ...others] = [...new Set(named)].slice(0, operationsMax);
  const anomaly = {
    kind: "custom" as const,
    ...(first?.key !== undefined && { key: first.key }),
    ...(first !== undefined && { operation: first.index }),
    related: others.map(({ index }) => index).sort((a, b) => a - b),
    reason: summary,
  };
  return { verdict, summary, anomalies: [anomaly] };
}

export function malformed(expected: string, got: unknown): Error {
  const shown = got === "" ? "nothing" : (JSON.stringify(got ?? undefined) ?? "nothing");
  return new Error(`expected ${expected}, got ${shown.replace(/^(.{200}).+/, "$1…")}`);
}
