import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { CampaignRun as Cell } from "../../../../workloads/src/reader/expand-matrix.ts";
import { planCell } from "../../../campaign/plan-campaign.ts";
import { readCampaign } from "../../../cli/read-campaign.ts";
import { dockerDriver } from "../../../drivers/docker/docker-driver.ts";
import type { Driver } from "../../../interfaces/control.ts";
import type { NodeStatus, ProgramSystem } from "../../../interfaces/system.ts";
import { mapValues } from "../../../interfaces/utilities/callbacks.ts";
import { projectRoot } from "../../../interfaces/utilities/project.ts";
import type { RunPlan } from "../../../run/planning/plan-run.ts";
import { prepareRun, type RunSettings } from "../../../run/prepare/prepare-run.ts";
import { loadRegistries } from "../../../simulation/registry/registry.ts";
import { capabilities } from "../../../simulation/simulator/world/control.ts";

const registries = await loadRegistries();
export const builtInSystems: readonly ProgramSystem[] = [...registries.systems.values()];

const docker = dockerDriver();
/** It only plans runs. The simulator's other faults are out of reach of a system file. */
const driver: Driver = {
  ...docker,
  name: "sim",
  capabilities: new Set([...docker.capabilities].filter((one) => capabilities.has(one))),
};

export type Settings = Pick<RunSettings, "variant" | "nemesis" | "duration">;

/** Plans `whitewater run systems/NAME.yaml` for Docker. Only the nodes' options and their status come from the built-in system. */
export async function planDefaultRun(
  builtIn: ProgramSystem,
  seed: number,
  settings: Settings = {},
): Promise<RunPlan> {
  const { signal } = new AbortController();
  const plan = await prepareRun(
    fileOf(builtIn.name),
    { ...settings, driver: driver.name, seed },
    {
      registries: { ...registries, systems: new Map() },
      driverFor: async () => driver,
      drainSignal: signal,
      abortSignal: signal,
      onProgress: () => undefined,
      onNote: console.error,
    },
  );
  return withNodesOf(builtIn, plan);
}

export type PlanBoot = (seed: number) => RunPlan;

/** The same for the boots of `whitewater campaign systems/NAME.yaml`, whose seeds choose the variants. */
export async function planSearch(
  builtIn: ProgramSystem,
  name: string = builtIn.name,
): Promise<PlanBoot> {
  const file = fileOf(name);
  const read = await readCampaign(
    { file, text: readFileSync(file, "utf8") },
    { ...registries, systems: new Map() },
    {},
  );
  const { runs, withSeed = (cell, seed) => ({ ...cell, seed }) } = read.campaign;
  const means = { registries: read.registries, driver, flags: {} };
  return (seed) => withNodesOf(builtIn, planCell(withSeed(runs[0] as Cell, seed), means));
}

function fileOf(name: string): string {
  return join(projectRoot, "cluster/tools/bench/black-box/systems", `${name}.yaml`);
}

function withNodesOf(builtIn: ProgramSystem, plan: RunPlan): RunPlan {
  const variant = plan.system.source?.variant ?? {};
  const options = mapValues(builtIn.options, (schema, name) =>
    JSON.parse(variant[name] ?? `${schema.default}`),
  );
  const { spares = [] } = plan.terms.topology;
  if (spares.length > 0) options["initialVoters"] = plan.workload.nodes - spares.length;
  const status: ProgramSystem["status"] = (env, node, timeoutMs, done) =>
    builtIn.status(env, node, timeoutMs, (probe) =>
      done(probe.kind === "answers" ? { ...probe, status: leadershipIn(probe.status) } : probe),
    );
  return { ...plan, workload: { ...plan.workload, options }, system: { ...plan.system, status } };
}

/** What the `leader` request of `replicated.yaml` reads. A single server has no such request. */
function leadershipIn({ role, term = 0 }: NodeStatus): NodeStatus {
  return role === "single" ? {} : { role: role === "leader" ? "leader" : "follower", term };
}
