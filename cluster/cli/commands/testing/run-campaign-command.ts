import type { CliEnd } from "../../../tools/testing/cli.ts";
import { callCliIn } from "../../testing/call-cli.ts";

/** Runs a simulated `campaign` in `folder`. `{ dryRun: true, out: "x" }` stands for `--dry-run --out x`. */
export function runCampaignCommand(
  folder: string,
  file: string,
  flags: Readonly<Record<string, string | boolean>>,
): Promise<CliEnd> {
  const words = Object.entries(flags).flatMap(([name, value]) => {
    const flag = `--${name.replace(/[A-Z]/g, "-$&").toLowerCase()}`;
    if (typeof value === "string") return [flag, value];
    return value ? [flag] : [];
  });
  return callCliIn(folder, "campaign", file, "--driver", "sim", "--jobs", "1", ...words);
}
