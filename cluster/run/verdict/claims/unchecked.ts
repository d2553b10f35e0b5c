import { checkers } from "porcupine-ts";
import { groupsOfCheck } from "porcupine-ts/internal";
import { customCheckOf, isCustomCheck } from "../../../../workloads/src/custom-check.ts";
import type { ClientGroup } from "../../../../workloads/src/groups-and-phases.ts";
import { models } from "../../../../workloads/src/models/models.ts";
import { everyStep, isRead } from "../../../../workloads/src/operation-spec.ts";
import type { CheckSpec, Workload } from "../../../../workloads/src/workload.ts";
import { customModel, modelOf } from "../../../../workloads/src/workload-model.ts";
import type { ClaimPlan, Entry } from "./family.ts";

// Keeps a pass from promising too much, by listing the results that no check examined. If the checks only count responses, the
// run is `vacuous`. A suite is the user's own test command, which sends the requests in place of Whitewater's clients.

const beyondSuite: Entry[] = [
  {
    id: "check/suite/responses",
    text: "lost writes and wrong responses that no invariant shows",
    need: "excluded",
    source: "a suite may fail during faults, so they need operations with `eventually`",
  },
  {
    id: "check/suite/deleted",
    text: "data that the suite deletes or overwrites",
    need: "excluded",
    source: "the invariants see only what is left at the end",
  },
];

/** The claim that a check examines the results of the operations, if the workload has no such check for some of them. */
export function uncheckedClaims(plan: ClaimPlan): Entry[] {
  const { workload } = plan;
  const lacking = uncheckedResults(plan);
  const ofSuite = plan.hasSuite ? beyondSuite : [];
  if (lacking === null) return ofSuite;
  const text = plan.hasSuite
    ? "no check examined the data, because a suite may fail during faults. Add an invariant to `check`"
    : "no check examined the results of the operations. Add `eventually` to a write, or add a custom model, checker or program to `check`";
  const hasNone = onlyCounts(workload);
  const gaps = hasNone ? [{ code: "no-check", text }] : [];
  return [
    {
      id: "check/results",
      text: "the results of some operations",
      need: hasNone ? "required" : "excluded",
      source: lacking,
      settle: () => ({ witnesses: 0, shown: "", lacking, gaps }),
    },
    ...ofSuite,
  ];
}

/** Whether the workload has only custom operations, and its checks only count their responses. */
export function onlyCounts(workload: Workload): boolean {
  return (
    modelOf(workload) === customModel &&
    workload.check.every((one) => checkers[one.checker]?.onlyCounts)
  );
}

/** What no check of the workload examines, or null. */
export function uncheckedResults(
  plan: Pick<ClaimPlan, "workload" | "hasInvariants" | "hasOwnChecks">,
): string | null {
  const { workload, hasInvariants, hasOwnChecks } = plan;
  const { check } = workload;
  if (hasInvariants || hasOwnChecks) return null;
  // Such a checker counts the operations that it skips itself.
  if (check.some(({ checker }) => checkers[checker]?.examinesCustom)) return null;
  if (!check.some(examinesResults)) return "no check examined consistency";
  const ignored = workload.groups?.filter((group) =>
    readsOf(group, workload).some((f) => !check.some((one) => examinesRead(f, group.name, one))),
  );
  if (ignored?.[0])
    return `no check examined the reads of ${ignored.map(({ name }) => name).join(", ")}`;
  const custom = check.flatMap((one) => customCheckOf(one) ?? []);
  if (custom.some(({ kind }) => kind !== "rule")) return null;
  const ruled = custom.flatMap((one) => (one.kind === "rule" ? one.functions : []));
  const examined = check.flatMap(({ checker }) => checkers[checker]?.functions ?? []);
  const isBuiltIn = modelOf(workload) !== customModel;
  const others = customFunctions(workload).filter(
    (f) => !ruled.includes(f) && (isBuiltIn || !examined.includes(f)),
  );
  return others.length === 0 ? null : `no check examined the results of ${others.join(", ")}`;
}

function examinesResults(check: CheckSpec): boolean {
  const hasModel = "model" in check.options || checkers[check.checker]?.functions !== undefined;
  return hasModel || isCustomCheck(check);
}

function readsOf({ name, operations }: ClientGroup, { phases = [] }: Workload): string[] {
  const inPhases = phases.flatMap((phase) =>
    phase.groups?.includes(name) === false ? [] : (phase.operations ?? []),
  );
  return everyStep([...operations, ...inPhases])
    .filter(isRead)
    .map(({ f }) => f);
}

function examinesRead(f: string, group: string, check: CheckSpec): boolean {
  const custom = customCheckOf(check);
  if (custom?.kind === "rule" && !custom.functions.includes(f)) return false;
  return (
    groupsOfCheck(check.options)?.includes(group) ??
    (examinesResults(check) || checkers[check.checker]?.separatesReads === true)
  );
}

/** The operations that no built-in model defines. */
export function customFunctions(workload: Workload): string[] {
  const builtIn = Object.entries(models).find(([name]) => name === modelOf(workload))?.[1];
  const all = new Set(workload.operations.map(({ f }) => f));
  return [...all].filter((f) => !Object.hasOwn(builtIn?.operations ?? {}, f));
}
