import { formatHeader, formatOp } from "porcupine-ts/internal";
import { announceRun } from "../../../cli/terminal/announce-run.ts";
import { createOutput } from "../../../cli/terminal/output.ts";
import { executeRun, withFolder } from "../../../run/execute/executor.ts";
import type { RunPlan } from "../../../run/planning/plan-run.ts";
import { type DriverResult, headerOf, type RunRequest } from "../../../run/run-request.ts";
import { RunFiles } from "../../../simulation/simulator/driver/run-files.ts";
import { evaluateVirtual, type Planted, runVirtually } from "./virtual-run.ts";

/** Prints one run's progress and summary as `whitewater run` does, and stores its folder with the report. */
export async function showRun(plan: RunPlan, planted: Planted): Promise<void> {
  const output = createOutput({});
  const drive = async (request: RunRequest): Promise<DriverResult> => {
    const run = runVirtually(plan, planted, output.note);
    const files = new RunFiles(request.runDir);
    files.history(formatHeader(headerOf(request)));
    for (const op of run.load.ops) files.history(formatOp(op));
    for (const [node, log] of Object.entries(run.logs)) files.log(node, log.trimEnd());
    files.close();
    const { checks } = await evaluateVirtual(plan, run);
    return { load: run.load, durationMs: run.durationMs, checks, provenance: { time: "virtual" } };
  };
  const { name, capabilities, supports } = plan.driver;
  const driver = { name, capabilities, supports, isSimulated: true, drive };
  const { signal } = new AbortController();
  const repeat = `npm run bench -- black-box ${process.argv.slice(2).join(" ")}`;
  const signals = { drainSignal: signal, abortSignal: signal };
  const request = await withFolder({ ...plan, driver, bug: planted.bug, repeat }, signals);
  const result = await executeRun(request);
  await announceRun(output, request.runDir, result, result.verdict);
}
