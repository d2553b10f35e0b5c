// An interrupted start kills a service after one of the writes of its first boot, such as a migration, and starts it again.
import type { Workload } from "../../../../workloads/src/workload.ts";
import { didYouMean } from "../../../../workloads/src/yaml/diagnostic.ts";
import { containersOf } from "../../../interfaces/deployment.ts";
import { InputError } from "../../../interfaces/errors.ts";
import type { ExploreSpec } from "../../../interfaces/exploration.ts";
import type { System } from "../../../interfaces/system.ts";
import { nodeNames } from "../../../interfaces/topology.ts";

export function isStartName(name: string): boolean {
  return name.startsWith("start:");
}

/** The starts to interrupt, each as `start:SERVICE` or as the name of one write. */
export function wantedStarts(
  { only, serial, calls, edge, races, shard }: ExploreSpec,
  system: System,
): string[] {
  if (only?.length) return only.filter(isStartName);
  // Each shard would need its own controls, and a boot is slow.
  if (serial || calls === false || edge || races || (shard && shard.index > 1)) return [];
  return (system.explorable?.starts ?? []).map((service) => `start:${service}`);
}

/** The rest of an exploration. Undefined if it has only starts. */
export function withoutStarts(spec: ExploreSpec): ExploreSpec | undefined {
  if (!spec.only?.length) return spec;
  const only = spec.only.filter((name) => !isStartName(name));
  return only.length > 0 ? { ...spec, only } : undefined;
}

/** The checks for the trials that an exploration selects. Throws an `InputError` for a start that it cannot interrupt. */
export function explorationChecks(
  spec: ExploreSpec,
  system: System,
  whyNoProxy?: string,
): Workload["check"] {
  const starts = wantedStarts(spec, system);
  const obstacle =
    spec.serial || spec.calls === false
      ? "--no-calls and --serial turn off"
      : whyNoProxy && `this machine cannot run (${whyNoProxy}). --no-calls leaves them out`;
  if (starts.length > 0 && obstacle)
    throw new InputError(`interrupted starts need the call proxy, which ${obstacle}`);
  for (const name of starts) checkService(name.split(":")[1] ?? "", system);
  const names = [withoutStarts(spec) ? "trials" : [], starts.length > 0 ? "starts" : []].flat();
  return names.map((checker) => ({ checker, options: {} }));
}

function checkService(service: string, system: System): void {
  const refuse = (why: string) =>
    new InputError(`cannot interrupt the start of ${service}: ${why}`);
  const { roles = {}, application } = system.topology(nodeNames(system.nodesDefault, system), {});
  // On Kubernetes, only the pods of a service have a proxy.
  const jobs =
    system.deployment.kind === "kubernetes" ? [] : containersOf(system)?.topology?.sidecars;
  if (!application || !jobs || system.openSuite)
    throw refuse(
      "that needs an application with `compose` or `kubernetes`, `entry` and its own operations",
    );
  const names = [...Object.keys(roles), ...jobs.map(({ name }) => name)];
  if (!names.includes(service))
    throw refuse(
      `expected a service or a Compose job (${names.join(", ")})${didYouMean(service, names)}`,
    );
}
