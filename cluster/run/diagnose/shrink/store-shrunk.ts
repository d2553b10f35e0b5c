import { rm } from "node:fs/promises";
import { join, relative } from "node:path";
import { parse } from "yaml";
import { writeReport } from "../../../../reports/store/run-folder.ts";
import { plural } from "../../../../reports/wording/describe.ts";
import { formatVariant } from "../../../../reports/wording/variant.ts";
import { writeWhole } from "../../../../reports/write-whole.ts";
import { ClusterError, InputError } from "../../../interfaces/errors.ts";
import { repeatCommand } from "../../planning/repeat-command.ts";
import type { Failure } from "../failure.ts";
import { addToRate, describeRate, noRuns, withOutcome } from "../rate.ts";
import type { Trial } from "../trial.ts";
import { formatShrunk, scheduleLines, trimmed } from "./format-shrunk.ts";
import { type ShrinkOptions, shrink } from "./shrink.ts";
import { type ShrinkRecord, shrinkFile } from "./shrink-record.ts";

/**
 * Shrinks a failure, and runs the finished file with `storedTrial`. Writes `shrink.json`, and the folder `shrunk/` if the file
 * failed again, or otherwise `shrunk.yaml`. Throws if no run at all failed in the same way.
 */
export async function shrinkAndStore(
  options: ShrinkOptions & { readonly storedTrial: Trial },
): Promise<ShrinkRecord> {
  const { failure, policy, storedTrial, signal, now = () => performance.now() } = options;
  const { runDir, kind, driver } = failure;
  const startedMs = now();
  const { workload: found, tally, ...shrunk } = await shrink(options);
  const { seed, runs, after: best } = shrunk;
  if (signal?.aborted && tally.same === 0)
    throw new ClusterError("E_INTERRUPTED", "interrupted before the failure recurred");
  const workload = trimmed(found);
  const remove = (name: string) => rm(join(runDir, name), { recursive: true, force: true });
  await Promise.all([shrinkFile, "shrunk", "shrunk.yaml"].map(remove));
  let rate = noRuns;
  let error: unknown;
  // A simulated run is short enough to finish after Ctrl-C.
  for (let run = 1; run <= policy.finalRuns && (driver === "sim" || !signal?.aborted); run++) {
    const keep = rate.same === 0 && { keepIn: join(runDir, "shrunk") };
    const trial = await storedTrial({ workload: parse(formatShrunk(workload, [])), seed, ...keep });
    const { outcome, reason } = trial;
    if (keep && outcome !== "same") await remove("shrunk");
    [rate, error] = [withOutcome(rate, outcome), trial.error];
    options.onProgress?.({ runs: runs + run, change: "the finished file", outcome, reason, best });
  }
  const verified = rate.same > 0;
  if (!verified && tally.same === 0) {
    const others = `Neither did it recur in ${plural(runs, "other run")} of the search`;
    throw error ?? new InputError(`the failure did not recur: ${describeRate(rate)}. ${others}`);
  }
  const file = verified ? "shrunk/workload.yaml" : "shrunk.yaml";
  const header = [
    `Shrunk from the run ${failure.result.run}. Finding: ${kind}.`,
    verified ? "This command reproduces it:" : "No run of this file has confirmed the failure:",
    // The file may be committed, so it must not name this machine's launcher.
    commandOf(failure, "THIS_FILE", seed).replace(
      /^.* run THIS_FILE/,
      "  npx whitewater run THIS_FILE",
    ),
  ];
  await writeWhole(join(runDir, file), formatShrunk(workload, header));
  if (verified) await addToRate(join(runDir, "shrunk"), rate);
  const record: ShrinkRecord = {
    ...{ kind, driver, ...shrunk, undecided: tally.undecided, verified, rate },
    tookMs: Math.round(now() - startedMs),
    schedule: scheduleLines(workload),
    workload: file,
    report: verified ? "shrunk/report.html" : null,
    command: commandOf(failure, relative(".", join(runDir, file)), seed),
  };
  await writeWhole(join(runDir, shrinkFile), `${JSON.stringify(record, null, 2)}\n`);
  // The report of the original run links to the result.
  if (verified) await writeReport(runDir);
  return record;
}

function commandOf({ driver, bug, result }: Failure, source: string, seed: number): string {
  const variant = result.variant && { variant: formatVariant(result.variant) };
  const flags = { bug: bug ?? undefined, ...variant };
  return repeatCommand({ source, flags, driver: { name: driver }, seed });
}
