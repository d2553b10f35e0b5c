import { spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import type { RunResult } from "../../../reports/result.ts";
import { projectRoot } from "../../interfaces/utilities/project.ts";

// Counts the faults that a search injects and verifies per minute, from the command to its verdict. With `--baseline DIR`, another
// checkout searches the same file first. The two take turns, because a search fills the machine.

const { values: flags } = parseArgs({
  options: {
    baseline: { type: "string" },
    budget: { type: "string", default: "5m" },
    system: { type: "string", default: join(projectRoot, "workloads/systems/etcd/system.yaml") },
  },
});
// Ctrl-C also reaches the campaign. This process stays to clean up.
process.on("SIGINT", () => undefined);

function faultsPerMinute(checkout: string): number {
  const whitewater = (...args: string[]): void => {
    const command = [join(checkout, "cluster/cli/whitewater.mjs"), ...args];
    const { status } = spawnSync(process.execPath, command, { stdio: ["ignore", 2, 2] });
    // The codes up to 3 are verdicts.
    if (status === null || status > 3) throw new Error(`${args[0]} exited with code ${status}`);
  };
  const folder = mkdtempSync(join(tmpdir(), "whitewater-bench-"));
  try {
    // The first start may have to build the checkout and the images.
    whitewater("try", flags.system);
    const startMs = performance.now();
    const out = join(folder, "search");
    whitewater("campaign", flags.system, "--budget", flags.budget, "--out", out);
    const minutes = (performance.now() - startMs) / 60_000;
    const boots = readdirSync(join(out, "runs"))
      .map((run) => join(out, "runs", run, "result.json"))
      .filter((file) => existsSync(file))
      .map((file): RunResult => JSON.parse(readFileSync(file, "utf8")));
    const faults = boots.flatMap((boot) => boot.faults).filter((one) => one.effective).length;
    const valid = boots.filter(({ verdict }) => verdict === "valid").length;
    console.log(
      `${checkout}: ${(faults / minutes).toFixed(1)} verified faults per minute (${faults} in ${minutes.toFixed(1)} min; ${valid} of ${boots.length} boots valid)`,
    );
    return faults / minutes;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

const before = flags.baseline === undefined ? null : faultsPerMinute(resolve(flags.baseline));
const now = faultsPerMinute(projectRoot);
if (before !== null) console.log(`${(now / before).toFixed(2)} times the baseline`);
