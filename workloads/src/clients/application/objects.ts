// Decides whether two writes concern the same object, for `collisions` and for the last writes after faults.
import { isReadOnly } from "porcupine-ts/internal";
import type {
  CustomOperation,
  CustomOperations,
} from "../../../../cluster/interfaces/custom-operations.ts";
import type { Invocation } from "../../../../cluster/interfaces/system.ts";
import { everyStep } from "../../operation-spec.ts";
import type { Workload } from "../../workload.ts";
import { customModel, modelOf } from "../../workload-model.ts";
import { mappingIn } from "../../yaml/yaml-source.ts";
import { isLaterStep } from "./journeys.ts";

/** In Maelstrom's workloads these have no key, because the whole system is one set, counter or source of ids. */
const writesToAll = ["add", "generate"];

/**
 * Names the objects that an operation writes to. The object of a custom operation is each `from` value, or otherwise its key.
 * A step that has neither, but can be repeated, writes to whatever its journey has built.
 */
export function objectsOf(call: Invocation, custom?: CustomOperations): string[] {
  const { f, key, value } = call;
  if (isReadOnly(call)) return [];
  const operation = custom?.get(f);
  if (operation !== undefined) {
    const taken = takenValues(operation, value).map((one) => objectNamed(operation, key, one));
    if (taken.length > 0) return taken;
    if (key !== undefined && !operation.ignoresKey) return [key];
    return isRepeatableStep(f, custom) ? [`${call.journey?.name} ${call.journey?.id}`] : [];
  }
  if (key !== undefined) return [key];
  if (f !== "txn" || !Array.isArray(value)) return writesToAll.includes(f) ? [f] : [];
  return [...new Set(value.filter(([step]) => step !== "r").flatMap(([, own]) => own ?? []))];
}

function isRepeatableStep(f: string, custom?: CustomOperations): boolean {
  return isLaterStep(f, custom) && custom?.get(f)?.isIdempotent === true;
}

/** Whether some operation of the workload writes to an object. */
export function writesObjects(workload: Workload, custom?: CustomOperations): boolean {
  const hasModel = modelOf(workload) !== customModel;
  return everyStep(workload.operations).some(({ f, shape }) => {
    const operation = custom?.get(f);
    if (operation === undefined)
      return hasModel ? shape !== "read" && !isReadOnly({ f }) : writesToAll.includes(f);
    const takesId = Object.values(operation.args).some(({ kind }) => kind === "earlier");
    return (
      !operation.isReadOnly &&
      (takesId || isRepeatableStep(f, custom) || (operation.hasKey && !operation.ignoresKey))
    );
  });
}

/** An id is usually meaningful only under its key. */
export function objectNamed(
  operation: CustomOperation,
  key: string | undefined,
  id: unknown,
): string {
  const name = typeof id === "string" ? id : JSON.stringify(id);
  return operation.hasKey && !operation.ignoresKey ? `${key}/${name}` : name;
}

/** The arguments of a call that came `from` earlier calls. */
export function takenValues(operation: CustomOperation | undefined, value: unknown): unknown[] {
  const args = Object.entries(operation?.args ?? {});
  return args.filter(([, { kind }]) => kind === "earlier").map(([name]) => mappingIn(value)[name]);
}
