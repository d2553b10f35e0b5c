import { join } from "node:path";
import { dockerDriver } from "../../drivers/docker/docker-driver.ts";
import { mapValues } from "../../interfaces/callbacks.ts";
import type { Driver } from "../../interfaces/control.ts";
import { projectRoot } from "../../interfaces/project.ts";
import type { NodeStatus, ProgramSubject } from "../../interfaces/subject.ts";
import { loadRegistries } from "../../registry/registry.ts";
import type { RunPlan } from "../../run/planning/plan-run.ts";
import { prepareRun, type RunSettings } from "../../run/prepare/prepare-run.ts";
import { capabilities } from "../../simulator/world/control.ts";

const registries = await loadRegistries();
export const builtInSystems: readonly ProgramSubject[] = [...registries.subjects.values()];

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
  builtIn: ProgramSubject,
  seed: number,
  settings: Settings = {},
): Promise<RunPlan> {
  const { signal } = new AbortController();
  const plan = await prepareRun(
    join(projectRoot, "cluster/bench/black-box/systems", `${builtIn.name}.yaml`),
    { ...settings, driver: driver.name, seed },
    {
      registries: { ...registries, subjects: new Map() },
      driverFor: async () => driver,
      drainSignal: signal,
      abortSignal: signal,
      onProgress: () => undefined,
      onNote: console.error,
    },
  );
  const variant = plan.subject.source?.variant ?? {};
  const options = mapValues(builtIn.options, (schema, name) =>
    JSON.parse(variant[name] ?? `${schema.default}`),
  );
  const status: ProgramSubject["status"] = (env, node, timeoutMs, done) =>
    builtIn.status(env, node, timeoutMs, (probe) =>
      done(probe.kind === "answers" ? { ...probe, status: leadershipIn(probe.status) } : probe),
    );
  return { ...plan, workload: { ...plan.workload, options }, subject: { ...plan.subject, status } };
}

/** What the `leader` request of `replicated.yaml` reads. A single server has no such request. */
function leadershipIn({ role, term = 0 }: NodeStatus): NodeStatus {
  return role === "single" ? {} : { role: role === "leader" ? "leader" : "follower", term };
}
