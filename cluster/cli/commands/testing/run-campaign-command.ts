import { loadRegistries } from "../../../registry/registry.ts";
import { headerOf, type SimulatorThread } from "../../../run/run-request.ts";
import { simulateInMemory, simulateRun } from "../../../simulator/driver/simulate-run.ts";
import { createPlan } from "../../../simulator/sim-plan.ts";
import { campaignDrivers } from "../../campaign-drivers.ts";
import { errorExitCode, formatError } from "../../terminal/errors.ts";
import { createOutput } from "../../terminal/output.ts";
import { campaignCommand } from "../campaign.ts";

const registries = await loadRegistries();
const ignore = (): void => undefined;
const planOf = ({ workload, bug }: Parameters<SimulatorThread["execute"]>[0]) =>
  createPlan({ workload, bug: bug?.id ?? null }, registries);

const thisThread: SimulatorThread = {
  execute: async (run) => simulateInMemory(planOf(run), run.seed),
  drive: async (run) =>
    simulateRun(planOf(run), {
      ...run,
      header: headerOf(run),
      isInterrupted: () => false,
      onAnomaly: ignore,
    }),
  close: ignore,
};

const onThisThread: typeof campaignDrivers = async (...args) => {
  const { driver } = await campaignDrivers(...args);
  return { driver: { ...driver, openThread: () => thisThread } };
};

/** Runs a simulated `campaign` in `folder` on this thread. A new process and its worker thread would take seconds to load. */
export async function runCampaignCommand(
  folder: string,
  file: string,
  flags: Partial<Parameters<typeof campaignCommand>[2]>,
): Promise<{ code: number; stdout: string; stderr: string }> {
  const end = { code: 0, stdout: "", stderr: "" };
  const stream = (name: "stdout" | "stderr") => ({ write: (text: string) => (end[name] += text) });
  const streams = { stdout: stream("stdout"), stderr: stream("stderr") };
  const output = createOutput({ json: false, ...flags, ...streams });
  const cwd = process.cwd();
  process.chdir(folder);
  try {
    const all = { driver: "sim", jobs: "1", ...flags };
    end.code = await campaignCommand(output, file, all, onThisThread);
  } catch (error) {
    output.warn(formatError(error));
    end.code = errorExitCode(error);
  } finally {
    process.chdir(cwd);
  }
  return end;
}
