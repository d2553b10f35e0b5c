// Comparisons need names that all trials share, such as `‹edit.title›` and `/posts/{publish}`. A reader needs the values of one trial.
import { placedLeaves } from "../../checkers/application/evidence/call-values.ts";
import type { Op } from "../../history/history.ts";
import type { Trial, TrialCall } from "../lines.ts";

export type Recorded = {
  readonly ops: readonly Op[];
  /** The completion of each invocation, by its index. */
  readonly completions: ReadonlyMap<number, Op | null>;
};

/** Returns a function that puts the trial's values in place of their names. A name stays if the history lacks its value. */
export function realValues(trial: Trial, { ops, completions }: Recorded): (text: string) => string {
  const values = new Map<string, string>();
  const add = (marks: string, name: string, value: unknown) => {
    for (const { path, leaf } of placedLeaves(value, name))
      values.set(`${marks[0]}${path}${marks[1]}`, `${leaf}`);
  };
  const counts = new Map<string, number>();
  for (const { index } of labelledCalls(trial)) {
    const { f = "", value = null } = ops[index] ?? {};
    const count = (counts.get(f) ?? 0) + 1;
    const label = count === 1 ? f : `${f}#${count}`;
    counts.set(f, count);
    add("‹›", label, value);
    add("{}", `${label}.value`, value);
    const end = completions.get(index);
    if (end?.type === "ok") add("{}", label, end.value ?? value);
  }
  return (text) => text.replaceAll(/‹[^‹›]+›|\{[\w#.]+\}/g, (name) => values.get(name) ?? name);
}

/** In the order that numbers the calls of one operation (`like`, `like#2`). Fillers, which only use up a limit, have no number. */
function labelledCalls({ scenario, setup, calls }: Trial): TrialCall[] {
  const { setup: first = [], fillers = 0, actors = [] } = scenario ?? {};
  const filling = fillers * (1 + (actors[1]?.steps?.length ?? 0));
  return [...setup.toSpliced(first.length, filling), ...calls.toSorted((a, b) => a.slot - b.slot)];
}
