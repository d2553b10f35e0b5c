import { workloadOfSeed } from "../../../workloads/src/reader/load-workload.ts";
import type { Workload } from "../../../workloads/src/workload.ts";
import { modelOf } from "../../../workloads/src/workload-model.ts";
import type { PreparedProgram } from "../../interfaces/deployment.ts";
import { type NodeProgram, plantBug } from "../../interfaces/program.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
import { systemTermsOf } from "../../run/planning/resolve-terms.ts";
import type { RunContext } from "../../run/run-request.ts";
import type { FullRegistries } from "../registry/registry.ts";
import { drawBackgroundFaults } from "./draw-background-faults.ts";
import type { ProgramHost } from "./hosted.ts";
import type { Simulation } from "./simulate.ts";
import { calm } from "./world/background-faults.ts";

/** What all runs of a sweep have in common. */
export type SimPlan = Omit<RunContext, "seed" | "onProgress"> & {
  /** The program, including the planted bug if there is one. */
  readonly program: NodeProgram<unknown>;
  readonly host?: ProgramHost | undefined;
};

/** Creates the plan for a workload, and plants the bug with this ID. */
export function createPlan(
  { workload, bug: id }: { readonly workload: Workload; readonly bug: string | null },
  { systems, faults }: Pick<FullRegistries, "systems" | "faults">,
): SimPlan {
  const system = systems.get(workload.subject);
  if (system === undefined) throw new RangeError(`no system ${workload.subject}`);
  const bug = system.bugs.find((one) => one.id === id) ?? null;
  const { program: correct } = system.deployment;
  const program = bug?.bug ? plantBug(correct, bug.bug) : correct;
  const terms = systemTermsOf({ system, workload });
  return { workload, model: modelOf(workload), system, terms, bug, faults, program };
}

/** What a thread simulates, as plain JSON. */
export type SimTask = {
  /** The URL of the module that exports the workload's `system`. */
  readonly module: string;
  /** A user's program, from which the thread creates the system instead. */
  readonly prepared?: PreparedProgram | undefined;
  readonly workload: Workload;
  /** The ID of a planted bug. */
  readonly bug: string | null;
};

/** Returns a function that gives the plan for each seed. */
export function createPlans(
  { workload, bug }: Omit<SimTask, "module">,
  registries: FullRegistries,
): (seed: number) => SimPlan {
  if (workload.search !== undefined) {
    return (seed) =>
      createPlan({ workload: workloadOfSeed(workload, seed, registries), bug }, registries);
  }
  const plan = createPlan({ workload, bug }, registries);
  return () => plan;
}

/** Creates one run of the plan. The seed determines all random choices that are made before the run starts. */
export function drawSimulation(
  plan: SimPlan,
  seed: number,
  how: Pick<Simulation, "output" | "keepsHistory" | "onProgress" | "isInterrupted" | "listener">,
): Simulation {
  const { nemesis, options } = plan.workload;
  const rng = createRng(seed).fork("swarm");
  return {
    ...plan,
    ...how,
    seed,
    background:
      plan.host?.background ??
      (nemesis.swarm === true ? drawBackgroundFaults(rng.fork("hostility"), options) : calm),
    // One run in 20 passes its messages and disk records through the real encodings. The others pass them by reference.
    codecs: !plan.host && rng.fork("codecs").chance(1, 20),
  };
}
