import assert from "node:assert/strict";
import { join, relative, resolve } from "node:path";
import type { Command } from "commander";
import { createRunDir } from "../../../reports/store/run-folder.ts";
import { loadWorkload } from "../../../workloads/src/reader/load-workload.ts";
import { executeRun, withFolder } from "../../run/execute/executor.ts";
import { findBug } from "../../run/planning/find-by-name.ts";
import { planRun } from "../../run/planning/plan-run.ts";
import { typedCommand } from "../../run/planning/repeat-command.ts";
import { timestamp } from "../../run/planning/run-id.ts";
import { readNamed } from "../../run/prepare/named-file.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { chooseDriver } from "../choose-driver.ts";
import { announceRun } from "../terminal/announce-run.ts";
import { exitCodes, exitsWith } from "../terminal/exit-code.ts";
import { watchInterrupts } from "../terminal/interrupt.ts";
import { openInBrowser } from "../terminal/open-browser.ts";
import { createOutput } from "../terminal/output.ts";

type DemoFlags = { readonly open?: boolean; readonly json?: boolean };

const workloadName = "quickstart";
const flags = { bug: "M28" };
/** One of many seeds whose report shows the bug clearly: a partitioned leader serves a stale read. */
const seed = 56;

export function declareDemo(command: Command): void {
  command
    .option("--open", "open the report in the browser")
    .option("--json", "print the result as JSON")
    .addHelpText(
      "after",
      `
Simulates a five-node cluster with a planted Raft bug, and injects network and node faults.
Docker is not needed. Exits with code 0 if the bug is found.

Example:
  whitewater demo --open`,
    )
    .action(exitsWith(demoCommand));
}

async function demoCommand(options: DemoFlags): Promise<number> {
  const output = createOutput(options);
  const driver = await chooseDriver("sim", {}, output.note);
  if ("startEarly" in driver) driver.startEarly();
  const registries = await loadRegistries();
  const named = await readNamed(workloadName, "workloads");
  const workload = loadWorkload({ ...named, registries });
  const plan = planRun({ workload, source: workloadName, flags, registries, driver, seed });
  const runDir = await createRunDir({ run: `demo-${timestamp(new Date())}` });
  const bug = findBug(plan.system, flags.bug);
  output.paragraph(`${bug.breaks}.`, `Planted bug ${bug.id}: `);
  output.paragraph(`${bug.clientMaySee}.`, "Possible effect: ");
  output.say("");
  output.progress("simulating 5 nodes and 8 clients under faults");

  const interrupt = watchInterrupts(output.warn);
  const result = await withFolder(plan, interrupt, runDir)
    .then(executeRun)
    .finally(interrupt[Symbol.dispose]);
  if (interrupt.drainSignal.aborted) return exitCodes.interrupted;
  assert.equal(result.verdict, "invalid", "the planted bug is found");

  const page = join(runDir, "report.html");
  await announceRun(
    output,
    runDir,
    result,
    "INVALID, as intended: Whitewater found the planted bug",
  );
  output.say("\nOther things to try:");
  for (const [words, what] of next) output.say(`  # ${what}\n  ${typedCommand(...words)}`);
  const { sentence } = result;
  output.json({ planted: bug.breaks, sentence, report: relative(".", page) });
  if (options.open) await openInBrowser(resolve(page), output.note);
  return exitCodes.valid;
}

const next: readonly (readonly [words: readonly string[], what: string])[] = [
  [["run", workloadName], "Test the store without the bug, on real nodes (about a minute)"],
  [["run", workloadName, "--bug", flags.bug], "Find the bug on real nodes"],
  [["init", "workload"], "Write your own workload"],
];
