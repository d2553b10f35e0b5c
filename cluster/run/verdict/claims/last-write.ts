import { entriesOf } from "../../../../nemesis/plan/fault-kinds.ts";
import type { Claim, SettledClaim } from "../../../../reports/claims/claim.ts";
import { firstFew, plural, truncated } from "../../../../reports/wording/describe.ts";
import { writesObjects } from "../../../../workloads/src/clients/application/objects.ts";
import { runLines } from "../../../../workloads/src/clients/run-lines.ts";
import { type ModelName, models } from "../../../../workloads/src/models/models.ts";
import { modelOf } from "../../../../workloads/src/workload-model.ts";
import { formatDuration } from "../../../../workloads/src/yaml/units.ts";
import type { RunTerms } from "../run-terms.ts";
import type { ClaimPlan, ClaimRun, Evidence, Family } from "./family.ts";

const claim: Claim = {
  id: "situation/last-write",
  text: "last write",
  need: "optional",
  source: "`after.lastWrite`",
};
const errorLengthMax = 100;

/** That the objects which were being written when a fault hit still accept writes. */
export const lastWriteClaims: Family = {
  list(plan) {
    if (!plan.workload.after.lastWrite) return [];
    const source = whyNoLastWrite(plan);
    return [source === null ? { ...claim, settle } : { ...claim, need: "excluded", source }];
  },
};

/** Null if the last write applies to a run that asks for it. */
export function whyNoLastWrite(plan: RunTerms & Pick<ClaimPlan, "workload">): string | null {
  const { workload, owesServiceAtEnd, customOperations } = plan;
  // An `acquire` may wait for that lock until it times out.
  if (models[modelOf(workload) as ModelName]?.blocksKeys)
    return "in this model, a client that was interrupted keeps its lock";
  if (entriesOf(workload.nemesis).length === 0) return "the schedule has no faults";
  if (owesServiceAtEnd === false)
    return "this run does not require the system to be available after its faults";
  return writesObjects(workload, customOperations)
    ? null
    : "no write has a key or a `from` argument";
}

function settle({ ops }: ClaimRun): Evidence | SettledClaim {
  const line = runLines.named(ops, "last-write").at(-1)?.value;
  const untested = (lacking: string): Evidence => ({ witnesses: 0, shown: "", lacking });
  if (line === undefined) return untested("the run did not end with a recovered system");
  const { served, stuck, servesOthers, withinMs, excuse } = line;
  const [first] = stuck;
  if (first === undefined) {
    const shown = `${plural(served, "interrupted object")} served another write`;
    return {
      witnesses: served,
      shown,
      lacking: "no fault interrupted a write that can be repeated",
    };
  }
  const problem =
    `${plural(stuck.length, "object")} that a fault interrupted served no write for ${formatDuration(withinMs)}: ` +
    `${firstFew(stuck.map(({ object }) => object))} (${first.f}: ${truncated(first.error, errorLengthMax)})`;
  if (!servesOthers) return untested(`${problem}. No write to another object was served either`);
  const advice =
    excuse === undefined
      ? "A lock may be left behind. If it expires later, raise `within` in the `recovery` check, or `timeouts.recovery`. If the error is a normal response, declare it as `rejected`"
      : `However, ${excuse}`;
  const reason = `${problem}. Other objects accepted writes. ${advice}`;
  return { ...claim, status: "undecided", reason };
}
