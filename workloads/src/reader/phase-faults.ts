import type { NemesisSpec } from "../../../nemesis/plan/nemesis-spec.ts";
import type { Diagnostic } from "../yaml/diagnostic.ts";
import { listIn, mappingIn, type YamlSource } from "../yaml/yaml-source.ts";
import { checkNemesis } from "./check-nemesis.ts";
import { formatNemesis } from "./convert-nemesis.ts";
import { phaseDurationMs } from "./load/convert.ts";
import { scheduleAt } from "./load-schedule.ts";
import type { NemesisContext } from "./nemesis-context.ts";
import type { Registries } from "./registries.ts";
import { expandShortCrashes } from "./short-crash.ts";

/** The schedule of one phase, as a `nemesis` mapping. `problems` has all that the workload's schema does not find. */
export type PhaseSchedule = YamlSource & {
  readonly name: string;
  readonly context: NemesisContext;
};

/** Takes the unvalidated workload. Omits phases without faults. */
export function phaseSchedules(
  workload: YamlSource,
  registries: Registries,
  ofWorkload: NemesisContext,
): PhaseSchedule[] {
  return listIn(mappingIn(workload.value)["phases"]).flatMap((phase, at) => {
    const { name, faults, script } = mappingIn(phase);
    if (faults === undefined && script === undefined) return [];
    const locate = (finding: Diagnostic) =>
      workload.locate({ ...finding, path: ["phases", at, ...finding.path] });
    const source =
      script === undefined && !Array.isArray(faults)
        ? scheduleAt({ value: phase, problems: [], locate }, "faults", registries)
        : expandShortCrashes({ value: { faults, script }, problems: [], locate });
    // The other phases take the place of a built-in schedule's quiet periods.
    const { quiet, ...withoutQuiet } = mappingIn(source.value);
    const isNamed = typeof faults === "string" && quiet !== undefined;
    const value = isNamed ? withoutQuiet : source.value;
    const context = {
      ...ofWorkload,
      durationMs: phaseDurationMs(phase) || undefined,
      isPhase: true,
    };
    const problems = [...source.problems, ...[...checkNemesis(value, context)].map(source.locate)];
    return { ...source, value, problems, name: String(name), context };
  });
}

/** The keys that `phaseSchedules` reads back as the same schedule. */
export function formatPhaseFaults(
  { phases = [] }: NemesisSpec,
  name: string,
  registries: Pick<Registries, "faults">,
): object {
  const phase = phases.find((one) => one.name === name);
  return phase === undefined ? {} : { faults: formatNemesis(phase.schedule, registries) };
}
