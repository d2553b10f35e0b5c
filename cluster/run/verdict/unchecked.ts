import { checkers, isServed, type Op } from "porcupine-ts";
import { isCustomCheck } from "../../../workloads/custom-check.ts";
import { models } from "../../../workloads/models.ts";
import type { CheckSpec, Workload } from "../../../workloads/workload.ts";
import { customModel, modelOf } from "../../../workloads/workload-model.ts";
import type { VacuousReason } from "./vacuous-reasons.ts";

/** What no check of the workload examines, to be stated with the verdict. */
export function uncheckedResults(workload: Workload): string[] {
  const { check } = workload;
  // Such a checker counts the operations that it skips itself.
  if (check.some(({ checker }) => checkers[checker]?.examinesCustom)) return [];
  if (!check.some(examinesResults)) return ["no check examined consistency"];
  if (check.some(isCustomCheck)) return [];
  const examined = check.flatMap(({ checker }) => checkers[checker]?.functions ?? []);
  const isBuiltIn = modelOf(workload) !== customModel;
  const others = customFunctions(workload).filter((f) => isBuiltIn || !examined.includes(f));
  return others.length === 0 ? [] : [`no check examined the results of ${others.join(", ")}`];
}

/** Why a run with custom operations proved nothing: nothing checks them, or one of them never worked. */
export function customReasons(
  workload: Workload,
  ops: readonly Op[],
  hasInvariants = false,
): VacuousReason[] {
  const custom = customFunctions(workload);
  if (custom.length === 0) return [];
  const served = new Set(ops.filter(isServed).map(({ f }) => f));
  const reasons = custom
    .filter((f) => !served.has(f))
    .map((f): VacuousReason => {
      const last = ops.findLast((op) => op.f === f && op.error !== undefined);
      const why =
        last === undefined
          ? "It was never sent. Raise its `weight`, and check that the values that it takes `from` other operations exist"
          : `The last error was "${last.error?.slice(0, 100)}"`;
      return {
        code: `never-served:${f}`,
        text: `no ${f} operation was served. ${why}`,
        speed: "too-little",
      };
    });
  const isUnchecked =
    !hasInvariants &&
    modelOf(workload) === customModel &&
    workload.check.every((one) => checkers[one.checker]?.onlyCounts);
  const text =
    "no check examined the results of the operations. Add `eventually` to a write, or add a custom model, checker or program to `check`";
  return isUnchecked ? [...reasons, { code: "no-check", text }] : reasons;
}

function examinesResults(check: CheckSpec): boolean {
  const hasModel = "model" in check.options || checkers[check.checker]?.functions !== undefined;
  return hasModel || isCustomCheck(check);
}

function customFunctions(workload: Workload): string[] {
  const builtIn = Object.entries(models).find(([name]) => name === modelOf(workload))?.[1];
  const all = new Set(workload.operations.map(({ f }) => f));
  return [...all].filter((f) => !Object.hasOwn(builtIn?.operations ?? {}, f));
}
