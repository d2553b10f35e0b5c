import { simulatorOnThisThread } from "../../../simulator/testing/on-this-thread.ts";
import { campaignDrivers } from "../../campaign-drivers.ts";
import { errorExitCode, formatError } from "../../terminal/errors.ts";
import { createOutput } from "../../terminal/output.ts";
import { campaignCommand } from "../campaign.ts";

const onThisThread: typeof campaignDrivers = async (...args) => {
  await campaignDrivers(...args);
  return { driver: simulatorOnThisThread };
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
