import { cp } from "node:fs/promises";
import { basename, relative } from "node:path";
import type { Verdict } from "porcupine-ts";
import { createRunDir } from "../../reports/store/run-folder.ts";
import { InputError } from "../interfaces/errors.ts";
import { projectVersion } from "../interfaces/project.ts";
import { type Failure, withRecordedFaults } from "../run/diagnose/failure.ts";
import type { Tally } from "../run/diagnose/rate.ts";
import { historyDifference } from "../run/diagnose/repro-exact.ts";
import type { Candidate, TrialResult } from "../run/diagnose/trial.ts";
import { trustRun } from "../systems/archive/trusted-runs.ts";
import { openReviewed, storedTrial, type TrialOptions } from "./stored-trial.ts";
import { watchInterrupts } from "./terminal/interrupt.ts";
import { verbatimRow } from "./terminal/layout.ts";
import { createOutput, type Output, type OutputFlags } from "./terminal/output.ts";

export type SessionFlags = OutputFlags & {
  readonly trust?: boolean;
  readonly replay?: boolean;
  readonly confidence: string;
};

export const replayFlag = [
  "--replay",
  "inject the recorded faults, on the same nodes at the same times (default: generate them from the seed)",
] as const;

export const confidenceFlag = [
  "--confidence <percent>",
  "how certain it must be that a version without a failed run is good",
] as const;

/** What `repro` and `bisect` share: a failure, and runs of it that print their outcome. */
export type Session = {
  readonly failure: Failure;
  readonly output: Output;
  readonly signal: AbortSignal;
  /** A share, such as 0.99. */
  readonly confidence: number;
  /** Returns a function that runs the failure once. `label` names the version in the output. */
  runner(
    label: string,
    options?: TrialOptions,
  ): (change?: Partial<Candidate>) => Promise<TrialResult>;
  /** The first run of each version with each outcome, except clean runs. */
  readonly kept: {
    readonly version: string;
    readonly outcome: keyof Tally;
    readonly runDir: string;
  }[];
};

export const outcomeWords = {
  same: "same failure",
  other: "different failure",
  clean: "passed",
  undecided: "undecided",
} as const;

export async function withSession(
  run: string,
  flags: SessionFlags,
  use: (session: Session) => Promise<number>,
): Promise<number> {
  const percent = Number(flags.confidence.replace(/%$/, ""));
  if (!(percent >= 50 && percent <= 99.99)) {
    throw new InputError(`--confidence takes a percentage in 50..99.99, got ${flags.confidence}`);
  }
  const output = createOutput(flags);
  const interrupt = watchInterrupts(output.warn);
  try {
    const signal = interrupt.drainSignal;
    const failure = await openReviewed(run, flags, output.warn, signal);
    const { whitewater: version = "unknown" } = failure.result.provenance;
    if (version !== projectVersion) {
      output.note(`warning: the run is from Whitewater ${version}, and this is ${projectVersion}`);
    }
    const workload = flags.replay ? withRecordedFaults(failure) : failure.workload;
    // Without a terminal, each step of each run would be a line of its own.
    const onProgress = process.stderr.isTTY || flags.verbose ? output.progress : () => undefined;
    const kept: Session["kept"] = [];
    const runner: Session["runner"] = (label, options = {}) => {
      const onFinished: TrialOptions["onFinished"] = async (folder, result) => {
        await options.onFinished?.(folder, result);
        const { outcome } = result;
        const isKnown = kept.some((one) => one.version === label && one.outcome === outcome);
        if (isKnown || outcome === "clean" || signal.aborted) return;
        // The user already has this run.
        if (failure.driver === "sim" && (await historyDifference(failure.runDir, folder)) === null)
          return;
        const runDir = await createRunDir({ run: `${basename(failure.runDir)}-repro` });
        await cp(folder, runDir, { recursive: true });
        await trustRun(runDir);
        kept.push({ version: label, outcome, runDir: relative(".", runDir) });
      };
      const watcher = { ...interrupt, onProgress, onNote: output.note };
      const trial = storedTrial(failure, watcher, { ...options, onFinished });
      let count = 0;
      return async (change) => {
        const result = await trial({ workload, seed: failure.seed, ...change });
        const why = result.outcome === "other" || result.outcome === "undecided";
        const words = `${outcomeWords[result.outcome]}${why ? `: ${result.reason}` : ""}`;
        output.note(`${label}, run ${++count}: ${words}`);
        return result;
      };
    };
    output.note(`looking for: ${failure.kind}`);
    return await use({ failure, output, signal, confidence: percent / 100, runner, kept });
  } finally {
    interrupt.dispose();
  }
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
  output.rows(
    kept.map(({ version, outcome, runDir }) =>
      verbatimRow(`${version}, ${outcomeWords[outcome]}`, runDir),
    ),
  );
}
