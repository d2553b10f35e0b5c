import type { Command } from "commander";
import { runOutcome } from "../../../reports/outcome.ts";
import { runsFolder } from "../../../reports/store/runs-folder.ts";
import { verbatimRow } from "../../../reports/summary/blocks.ts";
import { plural } from "../../../reports/wording/describe.ts";
import { testsFolder } from "../../applications/explore/saved/test-files.ts";
import { systemDriverFlag } from "../choose-driver.ts";
import { addAccessFlags } from "../kubernetes-access.ts";
import { runSavedTests, type TestFlags } from "../saved-tests.ts";
import { exitCodes, exitsWith, worstExitCode } from "../terminal/exit-code.ts";
import { verdictRow } from "../terminal/layout.ts";
import { addOutputFlags, type OutputFlags, visiblePath } from "../terminal/output.ts";
import { annotate, checkBudget, onTerminal } from "../terminal-run.ts";

export function declareTest(command: Command): void {
  command
    .argument("[paths...]", `saved tests, or folders of them (default: ${testsFolder})`)
    .option(
      "--budget <time>",
      "the time limit for all tests of one system (default: 10m for each fresh start of the system)",
    )
    .option("--baseline <file>", "accept the results that this baseline file lists")
    .option(...systemDriverFlag, "auto")
    .option("--image <name>", "overrides the image of the system file")
    .option("--out <folder>", `the output folder (default: ${runsFolder()}/RUN)`)
    .addHelpText("after", `\nExample:\n  whitewater test ${testsFolder}/pay-pay.yaml`)
    .action(exitsWith(testCommand));
  addAccessFlags(command);
  addOutputFlags(command);
}

function testCommand(paths: readonly string[], flags: TestFlags & OutputFlags): Promise<number> {
  checkBudget(flags.budget);
  return onTerminal(flags, async ({ output, runOnce, watcher: { drainSignal: signal } }) => {
    const codes: number[] = [];
    const outcome = await runSavedTests(paths, { ...flags, signal }, async (system, own) => {
      const { result, outcome } = await runOnce(system, own);
      codes.push(exitCodes[runOutcome(result)]);
      await annotate(result, outcome.runDir, output);
      return { result, outcome };
    });
    if (signal.aborted) codes.push(exitCodes.interrupted);
    const { verdict, tests, runs } = outcome;
    const exitCode = worstExitCode([exitCodes[verdict], ...codes]);
    const passed = tests.filter((test) => test.verdict === "valid").length;
    const tally = `${passed} of ${plural(tests.length, "test")} passed`;
    if (output.isTerse) output.verdict(verdict, tally);
    output.rows(
      tests.map((test) => ({ mark: test.verdict, label: test.name, text: test.summary })),
    );
    output.say("");
    const row = verdictRow(verdict, exitCode);
    output.rows([
      { ...row, text: `${row.text}: ${tally}` },
      ...runs.flatMap(({ report }) => (report ? verbatimRow("Report", visiblePath(report)) : [])),
    ]);
    output.json(outcome);
    return exitCode;
  });
}
