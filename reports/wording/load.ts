import { outcomes } from "../operations/operation.ts";
import type { RunResult } from "../result.ts";
import { formatCount, outcomeTitles, plural } from "./describe.ts";

/** Every operation that was invoked, whatever its outcome. */
export function operationCount({ ok, fail, info }: RunResult["operations"]): number {
  return ok + fail + info;
}

/** `2,886 operations over 27.7 s`. */
export function describeLoad(run: Pick<RunResult, "operations" | "loadMs" | "durationMs">): string {
  const seconds = ((run.loadMs ?? run.durationMs) / 1000).toFixed(1);
  return `${plural(operationCount(run.operations), "operation")} over ${seconds} s`;
}

/** `1,703 ok, 580 rejected or failed, 603 unknown`. */
export function describeOutcomes(counts: RunResult["operations"]): string {
  return outcomes.map((name) => `${formatCount(counts[name])} ${outcomeTitles[name]}`).join(", ");
}
