// What the system file says about the steps that may prepare an operation.
import type { CustomOperations } from "../../../interfaces/custom-operations.ts";
import type { Explorable } from "../../../interfaces/exploration.ts";

export type Application = {
  readonly customOperations: CustomOperations;
  readonly explorable: Explorable;
};

/** The operations that trials test. A command only prepares objects. */
export function writesIn({ customOperations }: Application): string[] {
  return [...customOperations].flatMap(([f, one]) => (one.isReadOnly || one.isCommand ? [] : f));
}

/** Whether some operation uses its value. */
export function isNeeded(f: string, { explorable }: Application): boolean {
  return [...explorable.needs.values()].some((needs) => needs.includes(f));
}

/** The operations whose values these need, directly or not. */
export function neededBy(
  operations: readonly string[],
  { explorable: { needs } }: Application,
): string[] {
  // A set also visits the entries that are added during the loop.
  const needed = new Set(operations.flatMap((f) => needs.get(f) ?? []));
  for (const f of needed) for (const one of needs.get(f) ?? []) needed.add(one);
  return [...needed].filter((f) => needs.has(f));
}

function stepsBefore(f: string, { customOperations }: Application): readonly string[] {
  const { steps = [f] } = customOperations.get(f)?.journey ?? {};
  return steps.slice(0, steps.indexOf(f));
}

/** The steps that come before an operation, and whose values it does not need. */
export function earlierSteps(f: string, application: Application): string[] {
  const needed = neededBy([f], application);
  const all = [...needed, f].flatMap((one) => stepsBefore(one, application));
  return setupOf([f], all, application).filter((one) => one !== f && !needed.includes(one));
}

/** Those that change only the objects that the operation uses. */
export function relatedSteps(f: string, application: Application): string[] {
  const needed = neededBy([f], application);
  return earlierSteps(f, application).filter(
    (step) =>
      !isNeeded(step, application) &&
      neededBy([step], application).every((one) => needed.includes(one)),
  );
}

/** The steps, and all whose values they or the operations need, in the order of their journeys. */
export function setupOf(
  operations: readonly string[],
  steps: readonly string[],
  application: Application,
): string[] {
  const chosen = new Set([...steps, ...neededBy([...steps, ...operations], application)]);
  const ordered: string[] = [];
  const add = (f: string): void => {
    if (!chosen.delete(f)) return;
    const needs = application.explorable.needs.get(f) ?? [];
    for (const one of [...stepsBefore(f, application), ...needs]) add(one);
    ordered.push(f);
  };
  for (const f of chosen) add(f);
  return ordered;
}
