import { cp } from "node:fs/promises";
import { basename, relative } from "node:path";
import type { Command } from "commander";
import type { Verdict } from "porcupine-ts";
import { driverTraits } from "../../reports/drivers.ts";
import {
  createRunDir,
  readResult,
  writeReport,
  writeResult,
} from "../../reports/store/run-folder.ts";
import { verbatimRow } from "../../reports/summary/blocks.ts";
import { type Failure, openFailure } from "../campaign/diagnose/failure.ts";
import { describeFinding } from "../campaign/diagnose/finding.ts";
import type { Tally } from "../campaign/diagnose/rate.ts";
import { historyDifference } from "../campaign/diagnose/repro-exact.ts";
import { pathOf, storedTrial } from "../campaign/diagnose/run-candidate.ts";
import { withFaults } from "../campaign/diagnose/shrink/failing-run.ts";
import type { Candidate, TrialResult } from "../campaign/diagnose/trial.ts";
import { InputError } from "../interfaces/errors.ts";
import { projectVersion } from "../interfaces/utilities/project.ts";
import { folderCommand } from "../run/planning/repeat-command.ts";
import { trustRun } from "../systems/archive/trusted-runs.ts";
import { openTestbed } from "./choose-driver.ts";
import { type AccessFlags, addAccessFlags, checkAccessOfRepeat } from "./kubernetes-access.ts";
import { reviewOnTerminal, trustFlag } from "./review-run.ts";
import { type Interrupt, type InterruptWords, watchInterrupts } from "./terminal/interrupt.ts";
import { addOutputFlags, createOutput, type Output, type OutputFlags } from "./terminal/output.ts";

export type SessionFlags = OutputFlags &
  AccessFlags & {
    readonly trust?: boolean;
    readonly finding?: string;
    readonly replay?: boolean;
    readonly confidence: string;
  };

export const confidenceDefault = "99";

export const findingFlag = [
  "--finding <name>",
  "follow this finding of the run, named as in a campaign (default: the one that the report leads with)",
] as const;

export function addSessionFlags(command: Command): void {
  const confidence =
    "the confidence that is required to call a version good; a higher value needs more runs without a failure";
  const replay =
    "inject the recorded faults, on the same nodes at the same times (default: generate them from the seed)";
  command.option(...findingFlag).option("--confidence <percent>", confidence, confidenceDefault);
  addAccessFlags(command);
  addOutputFlags(command.option("--replay", replay).option(...trustFlag));
}

/** `difference`: in the simulator, how the history differs from the stored one. */
type Repeat = TrialResult & { readonly difference: string | null };

/** What `repro` and `bisect` share: a failure, and runs of it that print their outcome. */
export type Session = {
  readonly failure: Failure;
  readonly output: Output;
  readonly signal: AbortSignal;
  /** A share, such as 0.99. */
  readonly confidence: number;
  /** Runs the failure once. `version` names it in the output. */
  run(version: string, change?: Partial<Candidate>): Promise<Repeat>;
  /** The first run of each version with each outcome, except clean runs. */
  readonly kept: { version: string; outcome: keyof Tally; runDir: string }[];
};

const outcomeWords = {
  same: "same failure",
  other: "different failure",
  clean: "passed",
  undecided: "undecided",
} as const;

/** Prepares a command that runs a failure. If its folder has code from another machine, the user confirms that first. */
export async function withFailure(
  failure: Failure,
  flags: Omit<SessionFlags, "confidence"> & { readonly words?: InterruptWords },
  use: (output: Output, interrupt: Interrupt) => Promise<number>,
): Promise<number> {
  checkAccessOfRepeat(failure.result, flags);
  const output = createOutput(flags);
  using interrupt = watchInterrupts(output.warn, flags.words);
  if (!flags.trust) await reviewOnTerminal(pathOf(failure), output.warn, interrupt.drainSignal);
  const { whitewater: version = "unknown" } = failure.result.provenance;
  if (version !== projectVersion)
    output.note(`warning: the run is from Whitewater ${version}, and this is ${projectVersion}`);
  return await use(output, interrupt);
}

export async function withSession(
  runDir: string,
  flags: SessionFlags,
  use: (session: Session) => Promise<number>,
): Promise<number> {
  const percent = Number(flags.confidence.replace(/%$/, ""));
  if (!(percent >= 50 && percent <= 99.99)) {
    throw new InputError(`--confidence takes a percentage in 50..99.99, got ${flags.confidence}`);
  }
  const failure = await openFailure(runDir, flags.finding);
  return withFailure(failure, flags, async (output, interrupt) => {
    const signal = interrupt.drainSignal;
    const workload = flags.replay
      ? withFaults(failure.workload, failure.schedule)
      : failure.workload;
    // Without a terminal, each step of each run would be a line of its own.
    const onProgress = process.stderr.isTTY || flags.verbose ? output.progress : () => undefined;
    const kept: Session["kept"] = [];
    const testbed = await openTestbed({ ...interrupt, onProgress, onNote: output.note }, flags);
    const trial = storedTrial(failure, testbed);
    const { isDeterministic } = driverTraits(failure.driver);
    const counts = new Map<string, number>();
    const run: Session["run"] = async (version, change) => {
      let difference: string | null = null;
      const onFinished: Candidate["onFinished"] = async (folder, { outcome }) => {
        if (isDeterministic) difference = await historyDifference(failure.runDir, folder);
        const isStored = isDeterministic && difference === null;
        const isKept = kept.some((one) => one.version === version && one.outcome === outcome);
        if (isStored || isKept || outcome === "clean" || signal.aborted) return;
        const runDir = await createRunDir({ run: `${basename(failure.runDir)}-repro` });
        await cp(folder, runDir, { recursive: true });
        await trustRun(runDir);
        // The copy's commands still name the temporary folder.
        const copy = await readResult(runDir);
        await writeResult(runDir, { ...copy, repeat: folderCommand(runDir, copy.access) });
        await writeReport(runDir);
        kept.push({ version, outcome, runDir: relative(".", runDir) });
      };
      const result = await trial({ workload, seed: failure.seed, onFinished, ...change });
      counts.set(version, (counts.get(version) ?? 0) + 1);
      output.note(`${version}, run ${counts.get(version)}: ${describeOutcome(result)}`);
      return { ...result, difference };
    };
    output.note(`looking for: ${describeFinding(failure)}`);
    return use({ failure, output, signal, confidence: percent / 100, run, kept });
  });
}

export function describeOutcome({ outcome, reason }: TrialResult): string {
  const hasReason = outcome === "other" || outcome === "undecided";
  return `${outcomeWords[outcome]}${hasReason ? `: ${reason}` : ""}`;
}

/** `same failure: 2, passed: 5`. */
export function describeTally(tally: Tally): string {
  const outcomes = Object.keys(outcomeWords) as (keyof Tally)[];
  const counts = outcomes.filter((outcome) => tally[outcome] > 0);
  return counts.map((outcome) => `${outcomeWords[outcome]}: ${tally[outcome]}`).join(", ");
}

/** Prints the result line, which is all that `--quiet` leaves, and the folders that were kept. */
export function announce({ output, kept }: Session, verdict: Verdict, sentence: string): void {
  output.verdict(verdict, sentence);
  const labelOf = (one: Session["kept"][number]) => `${one.version}, ${outcomeWords[one.outcome]}`;
  output.rows(kept.map((one) => verbatimRow(labelOf(one), one.runDir)));
}
