import type { Model } from "../../../contracts/model.ts";
import type { Operations } from "../../../history/operations.ts";
import type { Machine } from "./machine.ts";
import { RuleMachine, rulesOf } from "./rule-machine.ts";
import { StateMachine } from "./state-machine.ts";
import { SumMachine } from "./sum-machine.ts";
import { TextMachine } from "./text-machine.ts";

/** Thresholds for optimizations that only pay off in large histories. Tests lower them to cover small ones. */
export type SearchTuning = {
  /** For string models: the partition size from which the search looks for writes that were never observed. */
  readonly vainFrom?: number;
};

/** Chooses the fastest machine for these operations. A machine is the integer form of a model that the search runs. */
export function createMachine(
  model: Model,
  operations: Operations,
  { vainFrom }: SearchTuning,
): Machine {
  const ruleOf = rulesOf(model, operations);
  if (model.rules && ruleOf) return new RuleMachine(model, model.rules, operations, ruleOf);
  if (model.sums?.isExact(operations)) return new SumMachine(model, model.sums, operations);
  if (model.texts === undefined) return new StateMachine(model, operations);
  return new TextMachine(model, model.texts, operations, vainFrom);
}
