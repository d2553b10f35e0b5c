import { resolve } from "node:path";
import { faultKinds } from "../../../nemesis/plan/fault-kinds.ts";
import { firstFew } from "../../../reports/wording/describe.ts";
import { pairsOf } from "../../../workloads/clients/application/explore/pairs.ts";
import type { Workload } from "../../../workloads/workload.ts";
import { didYouMean } from "../../../workloads/yaml/diagnostic.ts";
import { type Mapping, mappingIn, parseYamlSource } from "../../../workloads/yaml/yaml-source.ts";
import { InputError } from "../../interfaces/errors.ts";
import type { ExploreSpec } from "../../interfaces/exploration.ts";
import type { Subject } from "../../interfaces/subject.ts";

/** The workload that explores a system file. `text` is the file's default workload. */
export function explorationOf(
  { file, text }: { readonly file: string; readonly text: string },
  { systemFiles }: { readonly systemFiles?: ReadonlyMap<string, string> },
  trials: ExploreSpec,
): Mapping {
  if (!systemFiles?.has(resolve(file)))
    throw new InputError(`${file} is no system file. To write one, run \`whitewater init system\``);
  const { name, system, model, operations } = mappingIn(parseYamlSource(file, text).value);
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

/** Throws an `InputError` unless the trials of a workload can test something. */
export function checkExploration({ trials, nemesis, check }: Workload, subject: Subject): void {
  const { name, explorable, customOperations, effectRoutes = [], commandChecks } = subject;
  const refuse = (problem: string) => new InputError(`cannot explore ${name}: ${problem}`);
  if (subject.deployment.kind === "external")
    throw refuse("races can damage data, so Whitewater must start the application itself");
  const all = explorable && !subject.openSuite ? pairsOf({ customOperations, explorable }) : [];
  if (explorable === undefined || all[0] === undefined)
    throw refuse(
      "it has no custom writes. Add `journeys` or `operations` to a system file, or test it with `whitewater run`",
    );
  if (faultKinds(nemesis).length > 0 || check.some(({ checker }) => checker !== "trials"))
    throw refuse("a workload with `trials` has no faults, and only the checker `trials`");
  const sources = [
    explorable.reads,
    explorable.commands,
    effectRoutes,
    commandChecks?.invariants ?? [],
  ];
  if (sources.flat().length === 0)
    throw refuse(`the file has nothing to observe. List the requests that show the effects of its writes, for example:

  explore:
    reads:
      - GET /orders/\${${all[0].operations[0]}}
      - GET /orders?page=\${page}`);
  const names = all.map((pair) => pair.name);
  for (const wanted of trials?.only ?? [])
    if (pairsOf({ customOperations, explorable }, [wanted]).length === 0)
      throw refuse(
        `expected a write or a pair (${firstFew(names)}), got ${wanted}${didYouMean(wanted, names)}`,
      );
}
