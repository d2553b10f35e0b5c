import type { Model } from "../../../contracts/model.ts";
import type { Operation } from "../../../history/operation.ts";
import type { Operations } from "../../../history/operations.ts";
import type { Machine } from "./machine.ts";
import { machineOfRules, RuleMachine, rulesOf } from "./rule-machine.ts";
import { StateMachine } from "./state-machine.ts";
import { SumMachine } from "./sum-machine.ts";
import { TextMachine } from "./text-machine.ts";

/** Thresholds for optimizations that only pay off in large histories. Tests lower them to cover small ones. */
export type SearchTuning = {
  /** For string models: the partition size from which the search looks for writes that were never observed. */
  readonly vainFrom?: number;
};

/** The machine that runs the model over these operations fastest. */
export function createMachine(
  model: Model,
  operations: Operations,
  operationOf: (row: number) => Operation,
  { vainFrom }: SearchTuning,
): Machine {
  const machine = machineOfRules(model, operations);
  if (machine !== null) return machine;
  if (model.sums !== undefined) return new SumMachine(model, model.sums, operations);
  if (model.texts === undefined) return new StateMachine(model, operationOf);
  return new TextMachine(model, model.texts, operations, vainFrom);
}

/** Switches the machine to another history of the model. Returns false if that needs another kind of machine. */
export function turnMachine(machine: Machine, model: Model, operations: Operations): boolean {
  if (machine instanceof TextMachine || machine instanceof SumMachine) {
    machine.turnTo(operations);
    return true;
  }
  const ruleOf = rulesOf(model, operations);
  if (!(machine instanceof RuleMachine)) return ruleOf === null;
  if (ruleOf !== null) machine.turnTo(operations, ruleOf);
  return ruleOf !== null;
}
