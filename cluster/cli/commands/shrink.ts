import { join, relative } from "node:path";
import type { Command } from "commander";
import { readDiagnosis } from "../../../reports/store/diagnosis.ts";
import { formatDuration } from "../../../reports/wording/campaign-format.ts";
import { plural } from "../../../reports/wording/describe.ts";
import { nextSteps } from "../../../reports/wording/next-steps.ts";
import { InputError } from "../../interfaces/errors.ts";
import { projectVersion } from "../../interfaces/project.ts";
import { describeRate, readRate } from "../../run/diagnose/rate.ts";
import type { Size } from "../../run/diagnose/shrink/failing-run.ts";
import type { ShrinkProgress } from "../../run/diagnose/shrink/shrink.ts";
import type { ShrinkRecord } from "../../run/diagnose/shrink/shrink-record.ts";
import { outcomeWords } from "../repeat-session.ts";
import { trustFlag } from "../review-run.ts";
import { budgetsMs, shrinkRun } from "../shrink-run.ts";
import { openReviewed } from "../stored-trial.ts";
import { exitCodes } from "../terminal/exit-code.ts";
import { parseTime } from "../terminal/inputs.ts";
import { watchInterrupts, wordsOfRun } from "../terminal/interrupt.ts";
import { verbatimRow } from "../terminal/layout.ts";
import { printNextSteps } from "../terminal/next-steps.ts";
import { createOutput, type Output, type OutputFlags } from "../terminal/output.ts";

type ShrinkFlags = OutputFlags & { readonly budget?: string; readonly trust?: boolean };

export function declareShrink(command: Command): void {
  const [simulated, real] = [budgetsMs.simulated, budgetsMs.real].map(formatDuration);
  command
    .argument("<run-dir>", "the folder of an invalid run")
    .option(
      "--budget <time>",
      `the time limit (default: ${simulated} in the simulator, otherwise ${real})`,
    )
    .option(...trustFlag)
    .option("--json", "print the result as JSON")
    .addHelpText(
      "after",
      `
Writes the smallest workload and its report to RUN_DIR/shrunk. Ctrl-C keeps the best result so far.
Exits with code 0 if the finished file failed again, and with 2 if no run confirmed that.

Example:
  whitewater shrink RUN_DIR --budget 5m`,
    )
    .action(async (run: string, flags: ShrinkFlags) => {
      process.exitCode = await shrinkCommand(run, flags);
    });
}

async function shrinkCommand(run: string, flags: ShrinkFlags): Promise<number> {
  const budget = flags.budget && { budgetMs: parseTime("--budget", flags.budget, "5m") };
  if (budget === "" || budget?.budgetMs === 0)
    throw new InputError(`--budget must be greater than zero, got ${flags.budget}`);
  const output = createOutput(flags);
  const first = "interrupted: keeping the best result so far";
  const interrupt = watchInterrupts(output.warn, { ...wordsOfRun, first });
  try {
    const failure = await openReviewed(run, flags, output.warn, interrupt.drainSignal);
    const { whitewater: version = "unknown" } = failure.result.provenance;
    if (version !== projectVersion)
      output.note(`warning: the run is from Whitewater ${version}, and this is ${projectVersion}`);
    const rate = await readRate(failure.runDir);
    if (rate?.same === 0) output.note(`warning: the failure recurred in ${describeRate(rate)}`);
    let shown = "";
    const onBest = (best: Size): void => {
      const size = describeSize(best);
      if (size !== shown) output.note(`${shown === "" ? "original" : "smaller"}: ${size}`);
      shown = size;
    };
    const onProgress = ({ runs, change, outcome, reason }: ShrinkProgress): void => {
      const line = `run ${runs}, ${change}: ${outcomeWords[outcome]}`;
      const hasReason = outcome === "other" || outcome === "undecided";
      // The simulator makes too many runs for a line each.
      if (failure.driver !== "sim") output.note(hasReason ? `${line}: ${reason}` : line);
      else if (process.stderr.isTTY) output.progress(line);
    };
    const watcher = { ...interrupt, onProgress: () => undefined, onNote: output.note };
    const record = await shrinkRun(failure, watcher, { ...budget, onProgress, onBest });
    printRecord(record, failure.runDir, output);
    const diagnosis = await readDiagnosis(failure.runDir, failure.result);
    if (diagnosis !== null) printNextSteps(output, nextSteps(diagnosis).slice(2));
    if (interrupt.drainSignal.aborted) return exitCodes.interrupted;
    return record.verified ? exitCodes.valid : exitCodes.unknown;
  } finally {
    interrupt.dispose();
  }
}

function describeSize({ faults, durationMs, nodes, clients, keys, background }: Size): string {
  const load = [plural(nodes, "node"), plural(clients, "client"), plural(keys, "key")].join(", ");
  const more = background ? " and the background faults of `swarm`" : "";
  return `${plural(faults, "fault")}${more}, ${formatDuration(durationMs)}, ${load}`;
}

function printRecord(record: ShrinkRecord, runDir: string, output: Output): void {
  const { before, after, runs, undecided, stopped, verified, rate, report } = record;
  const path = (name: string): string => relative(".", join(runDir, name));
  const ending = {
    done: "",
    budget: "; a larger --budget may find a smaller result",
    interrupted: "; interrupted",
  }[stopped];
  const unclear = undecided === 0 ? "" : ` (${undecided} undecided)`;
  const effort = `${plural(runs, "run")} in ${formatDuration(record.tookMs)}`;
  const isExact = verified && record.driver === "sim";
  output.say(["", ...record.schedule.map((line) => `  - ${line}`), ""].join("\n"));
  output.rows([
    { label: "Finding", text: record.kind },
    { label: "Before", text: describeSize(before) },
    { label: "After", text: describeSize(after) },
    { label: "Search", text: `${effort}${unclear}${ending}` },
    { label: "Recurs", text: isExact ? `always, with seed ${record.seed}` : describeRate(rate) },
    verbatimRow("Workload", path(record.workload)),
    ...(report === null ? [] : [verbatimRow("Report", path(report))]),
    verbatimRow("Reproduce", record.command),
  ]);
  output.json(record);
}
