import { addTallies, cleanRunsNeeded, noRuns, type Tally } from "./rate.ts";
import {
  isRateMeasured,
  isSettled,
  type Repeats,
  repeatUntil,
  type VersionVerdict,
  versionVerdict,
} from "./repro.ts";
import type { TrialResult } from "./trial.ts";

export type Bisection = {
  /** The images that may be the first to fail. One if the search succeeded, and none if no image failed. */
  readonly suspects: readonly string[];
  /** The latest image that passed enough runs, before the first that failed. */
  readonly lastGood: string | null;
  /** The runs of all failing versions, from which `cleanRuns` follows. */
  readonly rate: Tally;
  /** How many runs a good image has to pass. Infinite if the failure never recurred. */
  readonly cleanRuns: number;
  /** The images that were run, in the given order. */
  readonly tested: readonly (Repeats & {
    readonly image: string;
    readonly verdict: VersionVerdict;
  })[];
};

/**
 * Finds the first of `images` that has an intermittent failure, assuming that all later ones have it at a similar rate.
 *
 * One failure proves that an image is bad, so the only possible mistake is to call a bad image good. Each step of the binary
 * search gets an equal share of the risk that `confidence` allows.
 */
export async function bisect(options: {
  readonly images: readonly string[];
  readonly attempt: (image: string) => Promise<TrialResult>;
  /** Earlier repeats of the failed run. If they are too few, the last image is measured first. */
  readonly measured: Tally;
  readonly confidence: number;
  readonly signal: AbortSignal;
}): Promise<Bisection> {
  const { images, attempt, measured, confidence, signal } = options;
  const ofEachStep = 1 - (1 - confidence) / Math.ceil(Math.log2(images.length + 1));
  const runs = new Map<string, Repeats>();
  const tallyOf = (image: string): Tally => runs.get(image)?.tally ?? noRuns;
  const test = async (image: string, isEnough: (tally: Tally) => boolean): Promise<void> => {
    runs.set(image, await repeatUntil(() => attempt(image), isEnough, signal, tallyOf(image)));
  };
  const known = measured.same > 0 ? measured : noRuns;
  await test(images.at(-1) ?? "", (tally) => isRateMeasured(addTallies(known, tally)));
  for (;;) {
    // An image that fails less often lowers the rate, which can reopen an image that seemed good.
    const failing = images.filter((image) => tallyOf(image).same > 0);
    const rate = failing.map(tallyOf).reduce(addTallies, known);
    const cleanRuns = cleanRunsNeeded(rate, ofEachStep);
    const verdictOf = (image: string): VersionVerdict => versionVerdict(tallyOf(image), cleanRuns);
    const bad = failing[0] === undefined ? images.length : images.indexOf(failing[0]);
    const good = images.slice(0, bad).map(verdictOf).lastIndexOf("good");
    const open = images
      .slice(good + 1, bad)
      .filter((image) => !runs.get(image)?.isCutShort && !isSettled(tallyOf(image), cleanRuns));
    const next = open[Math.floor(open.length / 2)];
    if (next !== undefined && rate.same > 0 && !signal.aborted) {
      await test(next, (tally) => isSettled(tally, cleanRuns));
      continue;
    }
    const tested = images.flatMap((image) => {
      const repeats = runs.get(image);
      const hasRun = repeats !== undefined && repeats.tally !== noRuns;
      return hasRun ? [{ ...repeats, image, verdict: verdictOf(image) }] : [];
    });
    const suspects = failing.length === 0 ? [] : images.slice(good + 1, bad + 1);
    return { suspects, lastGood: images[good] ?? null, rate, cleanRuns, tested };
  }
}
