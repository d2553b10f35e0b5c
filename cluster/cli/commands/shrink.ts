import { join, relative } from "node:path";
import type { Command } from "commander";
import { driverTraits } from "../../../reports/drivers.ts";
import { describeClients, readDiagnosis, type Size } from "../../../reports/store/diagnosis.ts";
import { verbatimRow } from "../../../reports/summary/blocks.ts";
import { formatDuration } from "../../../reports/wording/campaign-format.ts";
import { plural } from "../../../reports/wording/describe.ts";
import { nextSteps } from "../../../reports/wording/next-steps.ts";
import { type Failure, openOriginal } from "../../campaign/diagnose/failure.ts";
import { describeFinding } from "../../campaign/diagnose/finding.ts";
import { describeRate, readRate } from "../../campaign/diagnose/rate.ts";
import { budgetsMs } from "../../campaign/diagnose/shrink/policy.ts";
import type { ShrinkProgress } from "../../campaign/diagnose/shrink/shrink.ts";
import type { ShrinkRecord } from "../../campaign/diagnose/shrink/store-shrunk.ts";
import { type AccessFlags, addAccessFlags, parseAccess } from "../kubernetes-access.ts";
import { describeOutcome, findingFlag, withFailure } from "../repeat-session.ts";
import { trustFlag } from "../review-run.ts";
import { shrinkRun } from "../shrink-run.ts";
import { exitCodes, exitsWith } from "../terminal/exit-code.ts";
import { parseBudget } from "../terminal/inputs.ts";
import { wordsOfRun } from "../terminal/interrupt.ts";
import type { Output, OutputFlags } from "../terminal/output.ts";
import { printNextSteps } from "../terminal/print-summary.ts";

type ShrinkFlags = OutputFlags &
  AccessFlags & { readonly budget?: string; readonly finding?: string; readonly trust?: boolean };

export function declareShrink(command: Command): void {
  const [simulated, real] = [budgetsMs.simulated, budgetsMs.real].map(formatDuration);
  command
    .argument("<run-dir>", "the folder of an invalid run")
    .option(
      "--budget <time>",
      `the time limit, including confirmation; a run in progress still finishes (default: ${simulated} in the simulator, otherwise ${real})`,
    )
    .option(...findingFlag)
    .option(...trustFlag)
    .option("--json", "print the result as JSON")
    .addHelpText(
      "after",
      `
Writes the smallest workload and its report to RUN_DIR/shrunk. Ctrl-C keeps the best result so far.
If the run was shrunk before, the search continues from that result.
Exits with code 0 if the finished file failed again, and with 2 if no run confirmed that.

Example:
  whitewater shrink RUN_DIR --budget 5m`,
    )
    .action(exitsWith(shrinkCommand));
  addAccessFlags(command);
}

async function shrinkCommand(run: string, flags: ShrinkFlags): Promise<number> {
  const budget = flags.budget !== undefined && { budgetMs: parseBudget(flags.budget, "5m") };
  const words = { ...wordsOfRun, first: "interrupted: keeping the best result so far" };
  const failure = await openOriginal(run, flags.finding);
  return withFailure(failure, { ...flags, words }, async (output, interrupt) => {
    const rate = await readRate(failure.resultsDir);
    if (rate?.same === 0) output.note(`warning: the failure recurred in ${describeRate(rate)}`);
    let shown = "";
    const onBest = (best: Size): void => {
      const size = describeSize(best);
      if (size !== shown) output.note(`${shown === "" ? "start" : "smaller"}: ${size}`);
      shown = size;
    };
    const onProgress = (progress: ShrinkProgress): void => {
      const line = `run ${progress.runs}, ${progress.change}: ${describeOutcome(progress)}`;
      // The simulator makes too many runs for a line each.
      if (!driverTraits(failure.driver).isDeterministic) output.note(line);
      else if (process.stderr.isTTY) output.progress(line);
    };
    const watcher = { ...interrupt, onProgress: () => undefined, onNote: output.note };
    const access = parseAccess(flags);
    const record = await shrinkRun(failure, watcher, { ...budget, access, onProgress, onBest });
    printRecord(record, failure, output);
    // The steps of the run itself are about its default finding.
    const { runDir, resultsDir } = failure;
    const next = resultsDir === runDir ? runDir : join(resultsDir, "shrunk");
    const diagnosis = await readDiagnosis(next, failure.result);
    if (diagnosis !== null) printNextSteps(output, nextSteps({ ...diagnosis, access }));
    if (interrupt.drainSignal.aborted) return exitCodes.interrupted;
    return record.verified ? exitCodes.valid : exitCodes.unknown;
  });
}

function describeSize(size: Size): string {
  const { faults, durationMs, nodes, keys, background } = size;
  const load = [plural(nodes, "node"), describeClients(size), plural(keys, "key")].join(", ");
  const more = background ? " and the background faults of `swarm`" : "";
  return `${plural(faults, "fault")}${more}, ${formatDuration(durationMs)}, ${load}`;
}

function printRecord(record: ShrinkRecord, failure: Failure, output: Output): void {
  const { before, after, runs, undecided, stopped, verified, rate, report } = record;
  const path = (name: string): string => relative(".", join(failure.resultsDir, name));
  const ending = {
    done: "",
    budget: "; a larger --budget may find a smaller result",
    interrupted: "; interrupted",
  }[stopped];
  const unclear = undecided === 0 ? "" : ` (${undecided} undecided)`;
  const { made = 0, skipped = 0 } = record.finalRuns ?? {};
  const effort = `${plural(runs, "run")}${unclear} and ${plural(made, "confirmation run")} in ${formatDuration(record.tookMs)}`;
  const isExact = verified && driverTraits(record.driver).isDeterministic;
  if (record.schedule.length > 0) output.say(["", ...record.schedule].join("\n  - "));
  output.say("");
  output.rows([
    { label: "Finding", text: describeFinding(failure) },
    { label: "Before", text: describeSize(before) },
    { label: "After", text: describeSize(after) },
    {
      label: "Search",
      text: `${effort}${record.isSmaller ? "" : "; found no smaller test"}${ending}`,
    },
    { label: "Recurs", text: isExact ? `always, with seed ${record.seed}` : describeRate(rate) },
    verbatimRow("Workload", path(record.workload)),
    ...(report === null ? [] : [verbatimRow("Report", path(report))]),
    verbatimRow("Reproduce", record.command),
  ]);
  if (skipped > 0) output.note(`${plural(skipped, "confirmation run")} did not fit the budget`);
  if (!verified) output.warn("warning: the result is unconfirmed. To confirm it, run shrink again");
  output.json(record);
}
