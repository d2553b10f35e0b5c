import { type ModelName, models } from "../models/models.ts";
import type { Workload } from "../workload.ts";
import { modelOf } from "../workload-model.ts";
import type { Diagnostic } from "../yaml/diagnostic.ts";
import { operationsIn } from "./operation-lists.ts";

/** Checks each `then` of a workload that is otherwise valid. `written` is the file's value. */
export function* checkJourneys(workload: Workload, written: unknown): Generator<Diagnostic> {
  const name = modelOf(workload);
  const { operations = {}, hasHolders, hasConsumers } = models[name as ModelName] ?? {};
  for (const { operation, path } of operationsIn(written)) {
    if (!("then" in operation || path.includes("then"))) continue;
    if (!(String(operation["f"]) in operations)) {
      const message = `then: ${operation["f"]} is a custom operation. Write its journey under \`journeys\` in the system file`;
      yield { path: [...path, "f"], message };
    } else if ("then" in operation && (hasHolders || hasConsumers)) {
      const message = `then: the clients of the model ${name} choose their next operation themselves`;
      yield { path: [...path, "then"], message, at: "key" };
    } else if ("node" in operation && workload.nodes === 1) {
      yield { path: [...path, "node"], message: "node: the system has no other node" };
    }
  }
}
