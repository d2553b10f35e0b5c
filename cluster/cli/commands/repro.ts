import type { Command } from "commander";
import { messageOf } from "porcupine-ts/internal";
import { driverTraits } from "../../../reports/drivers.ts";
import { writeReport } from "../../../reports/store/run-folder.ts";
import { plural } from "../../../reports/wording/describe.ts";
import { systemPathIn } from "../../../workloads/src/reader/named-system.ts";
import {
  addTallies,
  addToRate,
  allRuns,
  cleanRunsNeeded,
  decidedRuns,
  describeRate,
  missChance,
  noRuns,
  rateInterval,
  readRate,
  type Tally,
} from "../../campaign/diagnose/rate.ts";
import {
  isRateMeasured,
  isSettled,
  type Repeats,
  repeatUntil,
  runsToGiveUp,
  type VersionVerdict,
  versionVerdict,
} from "../../campaign/diagnose/repro.ts";
import { InputError } from "../../interfaces/errors.ts";
import { imageFact, theNodes } from "../../interfaces/utilities/planned-images.ts";
import { seedMax } from "../../interfaces/utilities/rng.ts";
import { isOutsideRun } from "../../run/prepare/read-stored-run.ts";
import { bisectCodes, guardExitCode, isBisecting } from "../git-bisect.ts";
import { shownAccess } from "../kubernetes-access.ts";
import {
  addSessionFlags,
  announce,
  confidenceDefault,
  describeTally,
  type Session,
  type SessionFlags,
  withSession,
} from "../repeat-session.ts";
import { exitCodes } from "../terminal/exit-code.ts";
import { parseInteger } from "../terminal/inputs.ts";

type ReproFlags = SessionFlags & {
  readonly runs?: string;
  readonly image?: string;
  readonly current?: boolean;
};
type Repro = Session & {
  readonly flags: ReproFlags;
  readonly times: number | undefined;
  readonly isInGit: boolean;
};
type Conclusion = Repeats & {
  readonly verdict: VersionVerdict;
  readonly sentence: string;
  /** More fields for `--json`. */
  readonly facts: object;
};

const verdicts = { good: "valid", bad: "invalid", undecided: "unknown" } as const;
const timesDefault = 10;

export function declareRepro(command: Command): void {
  command
    .argument("<run-dir>", "the folder of an invalid run")
    .option(
      "--runs <count>",
      `the number of runs (default: 1 in the simulator; otherwise ${timesDefault}, and up to ${runsToGiveUp} until one fails)`,
    )
    .option(
      "--current",
      "test your system file as it is now, and rebuild an image that has `build` (default during a `git bisect`)",
    )
    .option("--image <name>", "test this image instead of the run's")
    .addHelpText(
      "after",
      `
With --current or --image, the runs continue until one fails or until enough have passed for the
failure's measured rate.

Exit codes: 0 the failure did not recur, 1 it recurred, 125 undecided. During a \`git bisect\`, an
error exits with 128, which stops \`git bisect run\`.

Examples:
  whitewater repro RUN_DIR --runs 20
  git bisect run npx whitewater repro RUN_DIR`,
    )
    .exitOverride((error) => {
      if (error.exitCode !== 0 && isBisecting()) guardExitCode();
      throw error;
    })
    .action(async (run: string, flags: ReproFlags) => {
      const isInGit = isBisecting();
      const decide = isInGit ? guardExitCode() : undefined;
      const times =
        flags.runs === undefined ? undefined : parseInteger("--runs", flags.runs, 1, 100_000);
      const code = await withSession(run, flags, (session) =>
        reproduce({ ...session, flags, times, isInGit }),
      );
      decide?.(code);
      process.exitCode = code;
    });
  addSessionFlags(command);
}

async function reproduce(repro: Repro): Promise<number> {
  const { failure, flags, output, signal, isInGit, kept } = repro;
  const { hasImages, isDeterministic } = driverTraits(failure.driver);
  const isSystem = systemPathIn(failure.workload) !== undefined;
  if (flags.image !== undefined && !hasImages)
    throw new InputError(
      `--image needs a run in Docker or on Kubernetes, but this run used ${failure.driver}`,
    );
  const hasOwnFiles = isOutsideRun(String(failure.workload["system"]));
  if (isSystem && !hasOwnFiles && flags.image === undefined && (isInGit || flags.current)) {
    throw new InputError(
      "the run's system has no `build` and no files, so it does not depend on your checkout. Name the image to test with --image",
    );
  }
  const isChanged = isInGit || flags.current === true || flags.image !== undefined;
  if (flags.current && !isSystem)
    output.warn(
      `warning: --current has no system file to read. ${failure.result.subject} is built in, so every run uses this version of Whitewater, with any planted bug of the stored run`,
    );
  if (flags.confidence !== confidenceDefault && (!isChanged || isDeterministic))
    output.warn("warning: --confidence has no effect, because no other version is tested");
  if (hasOwnFiles && !isChanged)
    output.note("using the run's copy of the system. To test your current files, pass --current");
  const find = isDeterministic ? simulate : isChanged ? testVersion : measure;
  const { tally, obstacle, verdict, sentence, facts } = await find(repro);
  // During a bisection, a commit that does not build is skipped.
  const error = decidedRuns(tally) === 0 && !isInGit ? obstacle?.error : undefined;
  if (error !== undefined) throw error;
  const why = verdict === "undecided" && obstacle !== undefined ? `\n${obstacle.reason}` : "";
  announce(repro, verdicts[verdict], `${sentence}${why}`);
  if (tally.other + tally.undecided > 0) output.say(`  ${describeTally(tally)}`);
  const interval = isDeterministic ? null : rateInterval(tally);
  output.json({ verdict, sentence, kind: failure.kind, ...tally, interval, ...facts, kept });
  return signal.aborted && verdict !== "bad" ? exitCodes.interrupted : bisectCodes[verdict];
}

/** The rate of the unchanged run. */
async function measure(repro: Repro): Promise<Conclusion> {
  const { times, output } = repro;
  const { total, ...repeats } = await repeatStored(repro, (tally) =>
    times === undefined
      ? decidedRuns(tally) >= (tally.same > 0 ? timesDefault : runsToGiveUp)
      : allRuns(tally) >= times,
  );
  if (decidedRuns(total) > decidedRuns(repeats.tally))
    output.note(`with the earlier repeats: ${describeRate(total)}`);
  return { ...conclude(repeats), facts: { total } };
}

/** Repeats the unchanged run, and adds the outcomes to its stored rate. */
async function repeatStored(
  repro: Repro,
  isEnough: (tally: Tally) => boolean,
): Promise<Repeats & { readonly total: Tally }> {
  const { failure, flags, output, signal } = repro;
  let image = failure.image;
  const attempt = async () => {
    const trial = await repro.run("stored run");
    image = trial.result?.provenance[imageFact(theNodes)] ?? image;
    return trial;
  };
  const repeats = await repeatUntil(attempt, isEnough, signal);
  const isSameImage = failure.image === null || image === failure.image;
  if (!isSameImage)
    output.warn(`warning: the run's image ${failure.image} is missing, so ${image} was tested`);
  const isSame = isSameImage && flags.replay !== true;
  return { ...repeats, total: isSame ? await record(repro, repeats.tally) : repeats.tally };
}

async function record({ failure, output, isInGit }: Repro, rate: Tally): Promise<Tally> {
  if (decidedRuns(rate) === 0) return rate;
  const total = await addToRate(failure.resultsDir, rate).catch((error: unknown) => {
    output.warn(`warning: the rate was not saved: ${messageOf(error)}`);
    return rate;
  });
  const access = await shownAccess(failure.runDir, failure.result);
  // The report shows the rate. Git cannot check out another commit if that changes a tracked file.
  if (!isInGit)
    await writeReport(failure.runDir, undefined, access && { access }).catch(() => undefined);
  return total;
}

/** By default, the failure is absent if most runs passed and none had it. */
function conclude(repeats: Repeats, cleanRuns?: number): Omit<Conclusion, "facts"> {
  const { tally } = repeats;
  const needed = cleanRuns ?? tally.other + tally.undecided + 1;
  const verdict = versionVerdict(tally, needed);
  const sentence = {
    bad: `the failure recurred in ${describeRate(tally)}`,
    good: `the failure did not recur: ${describeRate(tally)}`,
    undecided: `${plural(needed, "run")} must pass to show that the failure is gone, but ${tally.clean} did`,
  }[verdict];
  return { ...repeats, verdict, sentence };
}

/** Whether another version has the failure. */
async function testVersion(repro: Repro): Promise<Conclusion> {
  const { failure, flags, times, signal, isInGit } = repro;
  let rate: Tally = (await readRate(failure.resultsDir)) ?? noRuns;
  // Only a stored image still holds the failing version.
  if (times === undefined && !isRateMeasured(rate) && failure.image !== null) {
    const before = rate;
    const more = await repeatStored(repro, (tally) => isRateMeasured(addTallies(before, tally)));
    rate = addTallies(before, more.tally);
  }
  const cleanRuns = times ?? cleanRunsNeeded(rate, repro.confidence);
  if (!Number.isFinite(cleanRuns) && !signal.aborted) {
    throw new InputError(
      `the failure's rate decides how many runs a good version must pass, but its repeats gave ${describeRate(rate)}. ` +
        "Repeat it more often with `whitewater repro` outside a bisection, or set the number of runs with --runs",
    );
  }
  const { image } = flags;
  const isCurrent = flags.current === true || image === undefined;
  const attempt = () =>
    repro.run(image ?? "current version", { isCurrent, ...(image && { image }) });
  const isEnough = (tally: Tally): boolean =>
    times === undefined || isInGit ? isSettled(tally, cleanRuns) : allRuns(tally) >= times;
  const found = conclude(await repeatUntil(attempt, isEnough, signal), cleanRuns);
  const { clean } = found.tally;
  const confidence = found.verdict === "good" && rate.same > 0 ? 1 - missChance(rate, clean) : null;
  const sentence =
    confidence === null
      ? found.sentence
      : `the failure is gone, with ${Math.floor(confidence * 1000) / 10}% confidence: ${plural(clean, "run")} passed, and the failing version fails in ${describeRate(rate)}`;
  return { ...found, sentence, facts: { cleanRuns, confidence, total: rate } };
}

/** A seed gives the same run, unless Whitewater has changed. Then one clean seed proves little, so more are tried. */
async function simulate(repro: Repro): Promise<Conclusion> {
  const { failure, times = 1, signal, output, flags, isInGit } = repro;
  const isCurrent =
    systemPathIn(failure.workload) !== undefined && (flags.current === true || isInGit);
  let difference = null as string | null;
  const run = async (seed = failure.seed) => {
    const trial = await repro.run("simulator", { seed, isCurrent });
    difference ??= trial.difference;
    return trial;
  };
  const repeats = await repeatUntil(run, (one) => allRuns(one) >= times, signal);
  const { tally, obstacle } = repeats;
  const exact = difference === null && decidedRuns(tally) > 0 && obstacle?.error === undefined;
  const concluded = { ...conclude(repeats), facts: { exact } };
  if (signal.aborted || obstacle?.error !== undefined) return concluded;
  if (exact) {
    await record(repro, tally);
    const lead =
      tally.same > 0 ? "the failure recurred exactly" : "this version finds no such failure";
    const runs = `${tally.same} of ${plural(decidedRuns(tally), "run")}`;
    const sentence = `${lead}: ${runs}, with a history identical to the stored one`;
    return { ...concluded, sentence };
  }
  const { whitewater = "unknown", commit = "unknown" } = failure.result.provenance;
  // An edited program is expected to give another history.
  if (!isCurrent) {
    output.warn(
      `warning: the repeat is not exact, because ${difference}. The run is from Whitewater ${whitewater} (commit: ${commit}), and ` +
        "an exact repeat needs that version and unedited files.",
    );
  }
  if (tally.same > 0) return { ...concluded, sentence: "the failure recurred, but not exactly" };
  let { seed } = failure;
  const isEnough = (one: Tally) => one.same > 0 || decidedRuns(one) >= runsToGiveUp;
  const found = conclude(await repeatUntil(() => run(++seed % (seedMax + 1)), isEnough, signal));
  return { ...found, sentence: `with other seeds, ${found.sentence}`, facts: { exact } };
}
