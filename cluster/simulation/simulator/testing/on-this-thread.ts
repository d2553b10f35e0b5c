import { headerOf, type SimRun, type Simulator } from "../../../run/run-request.ts";
import { loadRegistries } from "../../registry/registry.ts";
import { simDriver, withHistory } from "../driver/driver.ts";
import { simulateRun } from "../driver/simulate-run.ts";
import { createPlans } from "../sim-plan.ts";
import { runSeed } from "../sweep/run-seed.ts";

const registries = await loadRegistries();
const planOf = ({ workload, bug, seed }: SimRun) =>
  createPlans({ workload, bug: bug?.id ?? null }, registries)(seed);

/** The simulator without a worker thread, which would take seconds to load the sources. It ignores signals. */
export const simulatorOnThisThread: Simulator = {
  ...simDriver(),
  simulate: async (run, options) => runSeed(planOf(run), run.seed, options),
  drive: async (run) =>
    withHistory(
      simulateRun(planOf(run), { ...run, header: headerOf(run), isInterrupted: () => false }),
      run.runDir,
    ),
};
