import { type ModelEntry, models } from "./models.ts";
import type { Workload } from "./workload.ts";

/** The clients' model: the workload's `model`, or that of its first check that has one. */
export function modelOf({ model, check }: Pick<Workload, "model" | "check">): string {
  if (model !== undefined) return model;
  for (const { options } of check) {
    if (typeof options["model"] === "string") return options["model"];
  }
  throw new RangeError("a loaded workload has a model, or a check with one");
}

/** The operation that reveals each key's final contents, by reading or draining it. Undefined if there is none. */
export function finalFunctionOf(model: string): string | undefined {
  const entry = entries[model];
  return entry?.read ?? entry?.drain;
}

const entries: Readonly<Record<string, ModelEntry>> = models;
