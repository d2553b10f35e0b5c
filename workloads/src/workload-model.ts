import type { CustomOperations } from "../../cluster/interfaces/custom-operations.ts";
import { isPath } from "./custom-check.ts";
import { type ModelEntry, models } from "./models/models.ts";
import type { Workload } from "./workload.ts";

/** The clients' model if the system has only custom operations. */
export const customModel = "custom";

/** The clients' model: the workload's `model`, or the first built-in model that a check has. */
export function modelOf({ model, check }: Pick<Workload, "model" | "check">): string {
  if (model !== undefined) return model;
  const named = check.map(({ options }) => options["model"]);
  return String(named.find((one) => one !== undefined && !isPath(one)) ?? customModel);
}

/** The operation that reveals each key's final contents, by reading or draining it. Undefined if there is none. */
export function finalFunctionOf(model: string): string | undefined {
  const entry = entries[model];
  return entry?.read ?? entry?.drain;
}

/** Whether clients that support these operations can read the system's final state. */
export function hasFinalReads(
  model: string,
  functions: readonly string[] = [],
  custom: CustomOperations = new Map(),
): boolean {
  const f = finalFunctionOf(model);
  return f === undefined ? [...custom.values()].some((one) => one.isFinal) : functions.includes(f);
}

/** Whether one of these operations has `eventually`, or an operation that provides its arguments has. */
export function hasLookups(
  operations: readonly { readonly f: string }[],
  custom?: CustomOperations,
): boolean {
  // A set also visits the entries that are added during the loop.
  const sent = new Set(operations.map(({ f }) => f));
  for (const f of sent) {
    const { eventually, args = {}, journey } = custom?.get(f) ?? {};
    if (eventually) return true;
    for (const one of Object.values(args)) if (one.kind === "earlier") sent.add(one.f);
    for (const step of journey?.steps ?? []) sent.add(step);
  }
  return false;
}

const entries: Readonly<Record<string, ModelEntry>> = models;

/** The operation with which any client can read one key at any time, if the model has one. */
export function plainReadOf(model: string): string | undefined {
  const { read, hasConsumers, hasHolders } = entries[model] ?? {};
  return hasConsumers || hasHolders ? undefined : read;
}
