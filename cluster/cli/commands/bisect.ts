import type { Command } from "commander";
import { driverTraits } from "../../../reports/drivers.ts";
import { plural } from "../../../reports/wording/describe.ts";
import { systemPathIn } from "../../../workloads/src/reader/named-system.ts";
import { type Bisection, bisect } from "../../campaign/diagnose/bisect.ts";
import { decidedRuns, describeRate, noRuns, readRate } from "../../campaign/diagnose/rate.ts";
import { InputError } from "../../interfaces/errors.ts";
import {
  addSessionFlags,
  announce,
  describeTally,
  type Session,
  type SessionFlags,
  withSession,
} from "../repeat-session.ts";
import { exitCodes } from "../terminal/exit-code.ts";

export function declareBisect(command: Command): void {
  command
    .argument(
      "<run-dir>",
      "the folder of an invalid run of a system file in Docker or on Kubernetes",
    )
    .requiredOption("--images <names>", "the images, oldest first, separated by commas")
    .addHelpText(
      "after",
      `
Exit codes: 0 the first failing image was found, 2 it was not.

Example:
  whitewater bisect RUN_DIR --images store:1.0,store:1.1,store:1.2,store:2.0`,
    )
    .action(async (run: string, flags: SessionFlags & { readonly images: string }) => {
      const images = parseImages(flags.images);
      process.exitCode = await withSession(run, flags, (session) => search(session, images));
    });
  addSessionFlags(command);
}

/** An image can also be a mapping that has commas, as for `--image`. */
function parseImages(text: string): string[] {
  const images = (text.match(/(?:\{[^}]*\}|[^,])+/g) ?? []).flatMap((name) => name.trim() || []);
  if (images.length < 2 || images.includes("...") || new Set(images).size < images.length) {
    throw new InputError(
      `--images takes two or more different images, oldest first, such as store:1.0,store:1.1,store:2.0, got ${text}`,
    );
  }
  return images;
}

async function search(session: Session, images: readonly string[]): Promise<number> {
  const { failure, output, signal, confidence, kept } = session;
  if (!driverTraits(failure.driver).hasImages || systemPathIn(failure.workload) === undefined) {
    throw new InputError(
      `bisect needs a run of a system file in Docker or on Kubernetes, but this run tested ${failure.result.subject} with the ${failure.driver} driver. ` +
        "To search commits, use `git bisect run` with `whitewater repro`",
    );
  }
  const attempt = (image: string) => session.run(image, { image });
  const measured = (await readRate(failure.resultsDir)) ?? noRuns;
  const found = await bisect({ images, attempt, measured, confidence, signal });
  const { suspects, lastGood, rate, cleanRuns, tested } = found;
  const error = tested.find(({ obstacle }) => obstacle?.error !== undefined)?.obstacle?.error;
  if (error !== undefined && tested.every(({ tally }) => decidedRuns(tally) === 0)) throw error;
  const firstBad = suspects.length === 1 && lastGood !== null ? (suspects[0] ?? null) : null;
  const sentence = conclude(found, images, confidence);
  announce(session, suspects.length > 0 ? "invalid" : "unknown", sentence);
  const rows = tested.map(({ image, verdict, tally, obstacle }) => {
    const reason = verdict === "undecided" ? (obstacle?.reason ?? null) : null;
    const text = `${verdict} (${describeTally(tally)})${reason === null ? "" : `: ${reason}`}`;
    return { row: { label: image, text }, json: { image, verdict, ...tally, reason } };
  });
  output.say("");
  output.rows(rows.map(({ row }) => row));
  output.json({
    firstBad,
    lastGood,
    suspects,
    sentence,
    kind: failure.kind,
    confidence,
    cleanRuns,
    rate,
    images: rows.map(({ json }) => json),
    kept,
  });
  if (firstBad !== null) return exitCodes.valid;
  return signal.aborted ? exitCodes.interrupted : exitCodes.unknown;
}

function conclude(found: Bisection, images: readonly string[], confidence: number): string {
  const { suspects, lastGood, rate, cleanRuns, tested } = found;
  const [first] = suspects;
  if (rate.same === 0) {
    const last = describeRate(tested.at(-1)?.tally ?? noRuns);
    return `the failure did not recur in the last image, ${images.at(-1)}: ${last}`;
  }
  const basis = `A good image had to pass ${plural(cleanRuns, "run")}, because failing versions failed in ${describeRate(rate)}.`;
  if (first === undefined) return `the failure did not recur in any image.\n${basis}`;
  if (suspects.length > 1) {
    return `the first failing image is one of ${suspects.join(", ")}. Only the last of these was decided.\n${basis}`;
  }
  if (lastGood === null) return `the oldest image, ${first}, already fails. Add older images.`;
  const percent = Number((confidence * 100).toFixed(2));
  return `the first failing image is ${first}, with ${percent}% confidence. The last good image is ${lastGood}.\n${basis}`;
}
