import { resolve } from "node:path";
import type { PlannedPair } from "porcupine-ts/internal";
import { faultKinds } from "../../../../nemesis/plan/fault-kinds.ts";
import { isOfTrials } from "../../../../reports/explanation/by-checker/trial-view.ts";
import { firstFew } from "../../../../reports/wording/describe.ts";
import type { Workload } from "../../../../workloads/src/workload.ts";
import { didYouMean } from "../../../../workloads/src/yaml/diagnostic.ts";
import {
  type Mapping,
  mappingIn,
  parseYamlSource,
} from "../../../../workloads/src/yaml/yaml-source.ts";
import { InputError, UnknownTrialError } from "../../../interfaces/errors.ts";
import { type ExploreSpec, trialNeeds, whyNotReplayable } from "../../../interfaces/exploration.ts";
import type { System } from "../../../interfaces/system.ts";
import { nodeNames } from "../../../interfaces/topology.ts";
import { pairsOf } from "./pairs.ts";
import { withoutStarts } from "./plan-starts.ts";

/** The workload that explores a system file. `text` is the file's default workload, or the workload of a stored exploration. */
export function explorationOf(
  { file, text }: { readonly file: string; readonly text: string },
  { systemFiles }: { readonly systemFiles?: ReadonlyMap<string, string> },
  trials: ExploreSpec,
): Mapping {
  const workload = mappingIn(parseYamlSource(file, text).value);
  if (workload["trials"]) {
    // These settings decide how a trial runs. The others only chose the trials of that run.
    const kept = Object.entries(mappingIn(workload["trials"])).filter(([name]) =>
      ["serial", "calls", "saved", "fields"].includes(name),
    );
    return { ...workload, trials: { ...Object.fromEntries(kept), ...trials } };
  }
  if (!systemFiles?.has(resolve(file)))
    throw new InputError(`${file} is no system file. To write one, run \`whitewater init system\``);
  const { name, system, model, operations } = workload;
  return {
    name: `explore-${name}`,
    system,
    ...(model !== undefined && { model }),
    operations,
    trials,
    clients: 2,
    duration: "10m",
    check: [{ checker: "trials" }],
  };
}

/** Undefined if trials can test something in this system. */
export function whyNotExplorable(system: System): string | undefined {
  const { explorable, effectRoutes = [], commandChecks } = system;
  if (system.deployment.kind === "external")
    return "races can damage data, so Whitewater must start the application itself";
  const [pair] = pairsIn(system);
  if (explorable === undefined || pair === undefined)
    return "it has no custom writes. Add `journeys` or `operations` to a system file, or test it with `whitewater run`";
  const misnamed = [...system.customOperations.keys()].map(whyNotReplayable).find(Boolean);
  if (misnamed) return misnamed;
  const sources = [
    explorable.reads,
    explorable.commands,
    effectRoutes,
    commandChecks?.invariants ?? [],
  ];
  if (sources.flat().length > 0) return undefined;
  return `the file has nothing to observe. List the requests that show the effects of its writes, for example:

  explore:
    reads:
      - GET /orders/\${${pair.operations[0]}}
      - GET /orders?page=\${page}`;
}

export function pairsIn(
  { explorable, customOperations, openSuite }: System,
  only?: readonly string[],
): PlannedPair[] {
  return explorable && !openSuite
    ? pairsOf({ customOperations, explorable }, only, only !== undefined)
    : [];
}

/** Throws an `InputError` unless the trials of a workload can test something. */
export function checkExploration(
  { trials, nemesis, check, nodes, options }: Workload,
  system: System,
): void {
  const refuse = (problem: string) => new InputError(`cannot explore ${system.name}: ${problem}`);
  const others = withoutStarts(trials ?? {});
  const problem = others && whyNotExplorable(system);
  if (problem !== undefined) throw refuse(problem);
  if (faultKinds(nemesis).length > 0 || !check.every(isOfTrials))
    throw refuse(
      "a workload with `trials` has no faults, and only the checkers `trials` and `starts`",
    );
  const services = Object.keys(system.topology(nodeNames(nodes, system), options).roles ?? {});
  const ends = trials?.edge?.split(":");
  if (ends && (ends.length !== 2 || !ends.every((end) => services.includes(end))))
    throw refuse(
      `expected two services as CALLER:CALLEE (${firstFew(services)}), got ${trials?.edge}`,
    );
  const names = pairsIn(system).map((pair) => pair.name);
  for (const wanted of others?.only ?? [])
    if (pairsIn(system, [wanted]).length === 0)
      throw new UnknownTrialError(
        `cannot explore ${system.name}: expected a write or a pair of writes (${firstFew(names)}), got ${wanted}${didYouMean(wanted, names)}`,
        wanted,
      );
  const isPossible = ({ kind }: PlannedPair) =>
    kind === "sweep" ? trialNeeds(trials).length > 0 && !trials?.races : !ends;
  if (others && !pairsIn(system, others.only).some(isPossible))
    throw refuse(
      "no trial is left. `--edge` excludes races, and `--races`, `--serial` and `--no-calls` exclude faults",
    );
}
