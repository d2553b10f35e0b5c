import { type CheckOptions, checkers, type Op } from "porcupine-ts";
import type { CheckerResult, RunResult } from "../../../../reports/result.ts";
import { withDefaults } from "../../../../workloads/src/yaml/schema.ts";
import { findSchemaProblems } from "../../../../workloads/src/yaml/schema-problems.ts";
import { checkHistory } from "../../simulator/check-simulated.ts";
import { type Config, configKeys, configSchema } from "../config.ts";
import { judgeCalls } from "./judge.ts";

/** For `whitewater check` on a Maelstrom run: repeats the checks that its files allow. `given` overrides options, by checker. */
export function judgeStored(
  system: object,
  ops: readonly Op[],
  { checks = [], interrupted }: Partial<RunResult>,
  given: Readonly<Record<string, CheckOptions>>,
): CheckerResult[] {
  if (findSchemaProblems(system, configSchema).length > 0) return [];
  // The history does not show whether the final reads ran, or whether Whitewater itself delayed the nodes.
  const isDecided =
    !interrupted &&
    checks.some(({ checker }) => checker === "availability") &&
    checks.every(({ checker, verdict }) => verdict !== "unknown" || checker in checkers);
  return judgeCalls({
    config: withDefaults(system as Config, configKeys),
    ops: ops.map(withMalformed),
    checkHistory: (specs, some) =>
      checkHistory(
        specs.map((one) => ({ ...one, options: { ...one.options, ...given[one.checker] } })),
        some,
      ),
    finalNs: finalNsOf(ops),
    isInterrupted: !isDecided,
    lag: undefined,
    stray: undefined,
  }).filter(({ checker }) => isDecided || checkers[checker]?.soundOnPrefix);
}

/** Older histories lack the field. This reads their wording, so it must not follow later changes. */
function withMalformed(op: Op): Op {
  return op.error?.startsWith("malformed response") ? { ...op, malformed: true } : op;
}

/** Final polls begin with a seek. Final reads are the last operations, and all clients invoke them at once. */
function finalNsOf(ops: readonly Op[]): number {
  const lines = ops.filter(({ process }) => process !== "nemesis");
  const seek = lines.find(({ f, value }) => f === "assign" && "seek" in Object(value));
  let first = lines.findLastIndex(({ type }) => type === "invoke");
  while (lines[first - 1]?.type === "invoke") first--;
  return (seek ?? lines[first])?.time ?? Number.POSITIVE_INFINITY;
}
