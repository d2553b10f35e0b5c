// A fault counts as tested only if it fired, and if the trial's reads could have shown whether the operation happened.
import { groupBy } from "../../base/group-by.ts";
import { plural } from "../../base/plural.ts";
import type { Comparison } from "../compare-trials.ts";
import type { Observed } from "../controls.ts";
import type { PlannedFault } from "../lines.ts";
import { harmOf, type Run, type Standing, whyUntried } from "../standing.ts";

type FaultResult = PlannedFault &
  Standing & { readonly operation: string; readonly hasFired: boolean };

export type FaultCoverage = {
  readonly faults: readonly FaultResult[];
  /** The edges, operations and calls that got no faults, each as a clause. */
  readonly leftOut: readonly string[];
  /** The secondary reads that faults have affected, each as a clause. */
  readonly bestEffort: readonly string[];
};

export function faultCoverage(run: Run): FaultCoverage {
  const sweeps = run.comparisons
    .filter(({ pair }) => pair.kind === "sweep")
    .sort((a, b) => (a.pair.name < b.pair.name ? -1 : 1));
  const leftOut = sweeps.flatMap(
    ({ pair }) =>
      run.exploration.sweeps.get(pair.name)?.leftOut ??
      `the calls of ${pair.operations[0]} were not learned, because ${whyUntried(pair, run)}`,
  );
  const excused = sweeps.flatMap(({ pair, passed }) =>
    passed.flatMap(({ fault, excused }) =>
      excused.map(({ read }) => ({ read, fault, f: pair.operations[0] })),
    ),
  );
  return {
    faults: sweeps.flatMap((one) => resultsOf(one, run)),
    leftOut: [...new Set([...(run.end?.leftOut ?? []), ...leftOut])],
    bestEffort: [...groupBy(excused, ({ read }) => read)].map(([read, all]) => {
      const count = plural(new Set(all.map(({ fault }) => fault)).size, "fault");
      return `${read} was out of step after ${count} in ${[...new Set(all.map(({ f }) => f))].join(", ")}`;
    }),
  };
}

function resultsOf(comparison: Comparison, run: Run): FaultResult[] {
  const { pair, passed } = comparison;
  const [operation] = pair.operations;
  const { exploration } = run;
  const effect = [...exploration.effectsIn(comparison)].flatMap(([, changed]) => changed);
  const armed = groupBy([...exploration.trials.values()], ({ fault }) => fault);

  function whyUntested(name: string, hasFired: boolean): string | undefined {
    const own = passed.filter(({ fault }) => fault === name);
    if (own.length === 0)
      return armed.has(name) && !hasFired ? "the fault never fired" : whyUntried(pair, run);
    // After an error, an effect at a stand-in may be there or not.
    const shows = ({ state, reads, calls }: Observed) =>
      effect.some(
        ({ read }) => state.has(read) && (calls[0]?.outcome === "ok" || !reads[read]?.promisedBy),
      );
    if (own.some(shows)) return undefined;
    return effect.length === 0
      ? `no read shows a lasting effect of ${operation}. Add one to \`explore.reads\``
      : `${operation} returned no result, and every read of its object needs one. Add a list to \`explore.reads\``;
  }

  return (exploration.sweeps.get(pair.name)?.faults ?? []).map((fault) => {
    const hasFired = armed.get(fault.name)?.some(({ trace }) => trace) === true;
    const reason = whyUntested(fault.name, hasFired);
    const quiet: Standing =
      reason === undefined ? { status: "held" } : { status: "untested", reason };
    return { ...fault, operation, hasFired, ...(harmOf(fault.name, comparison, run) ?? quiet) };
  });
}
