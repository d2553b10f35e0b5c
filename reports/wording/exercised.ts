import { electorateName } from "porcupine-ts/internal";
import type { ApplicationResult } from "../application-result.ts";
import type { Exercised, RunResult } from "../result.ts";
import { describeCoverage } from "./accounting.ts";
import { firstFew, formatCount, formatMoment, plural } from "./describe.ts";
import { describeFittedRate } from "./fitted-rate.ts";
import { describeOutage } from "./outage.ts";
import { shortageFigures } from "./overload.ts";

type Line = readonly [label: string, text: string];

/** Figures of what a run exercised, as labelled lines. What it did not test is in its claims. */
export function exercisedLines(result: RunResult): Line[] {
  const { exercised, nodes } = result;
  if (exercised === undefined) return [];
  const { restarts, fullRestarts, application } = exercised;
  const full = fullRestarts === 0 ? "never" : fullRestarts === 1 ? "once" : `${fullRestarts} times`;
  const all = nodes.length === 1 || restarts === 0 ? "" : ` (all nodes at once: ${full})`;
  const coverage = describeCoverage(result);
  const ofCluster: Line[] = [
    ...(exercised.failovers.length === 0
      ? []
      : [["Failovers", describeFailovers(exercised)] as const]),
    ["Restarts", restarts === 0 ? "none" : `${plural(restarts, "node restart")}${all}`],
    ...describeOutages(exercised),
  ];
  return [
    ...(application ? describeExits(application) : ofCluster),
    ...describeBottleneck(result),
    ...describeOverload(result),
    ...(coverage === null ? [] : [["Examined", coverage] as const]),
  ];
}

function describeExits({ services }: ApplicationResult): Line[] {
  const exited = services.flatMap(({ service, exits }) => (exits ? `${exits} of ${service}` : []));
  return exited.length === 0 ? [] : [["Exits", `${firstFew(exited)}, started again`]];
}

/** The longest outage of writes and of reads. */
function describeOutages({ outages = [] }: Exercised): Line[] {
  const longest = ["writes", "reads"].flatMap(
    (kind) => outages.find(({ of }) => of === kind) ?? [],
  );
  return longest.length === 0 ? [] : [["Outage", longest.map(describeOutage).join("; ")]];
}

export function describeOverload({ overload }: RunResult): Line[] {
  if (overload === undefined) return [];
  const { extendedMs: ms } = overload;
  const longer = ms === undefined ? "" : `; the load was extended by ${Math.round(ms / 1000)} s`;
  return [["Overload", shortageFigures(overload) + longer]];
}

export function describeBottleneck({ fittedRate }: RunResult): Line[] {
  return fittedRate?.bottleneck === undefined ? [] : [["Rate", describeFittedRate(fittedRate)]];
}

export function tooShortNote(needsMs: number): string {
  return `the run is too short to wait for a failover, which needs a duration of at least ${Math.ceil(needsMs / 1000)}s`;
}

export function describeFailovers(
  { leader, failovers }: Pick<Exercised, "leader" | "failovers">,
  shownMax?: number,
): string {
  if (leader === "several") return "not observable, because several nodes accept writes";
  if (leader === "unknown") return "not observable, because the leader is not known";
  if (failovers.length === 0) return "none observed";
  const all = failovers.map(({ from, to, at, ...electorate }) =>
    `${electorateName(electorate)} ${from} → ${to} by ${formatMoment(at, 1)}`.trim(),
  );
  const how = leader === "inferred" ? "inferred from writes" : "observed";
  return `${formatCount(failovers.length)} ${how} (${firstFew(all, shownMax)})`;
}
