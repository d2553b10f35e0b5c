import { createWriteStream, existsSync } from "node:fs";
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { pack } from "tar-fs";
import { parse, stringify } from "yaml";
import { namesIn } from "../../../../reports/campaign/cells.ts";
import { symptomsOf, worstSymptom } from "../../../../reports/campaign/files/digest.ts";
import { driverTraits } from "../../../../reports/drivers.ts";
import { trialFindings } from "../../../../reports/explanation/by-checker/trial-view.ts";
import { worstCheck } from "../../../../reports/explanation/ranking.ts";
import { readDiagnosis, readShrunk, shrunkSentence } from "../../../../reports/store/diagnosis.ts";
import { readRun, writeReport, writeResult } from "../../../../reports/store/run-folder.ts";
import {
  awaitsMasking,
  shownHistory,
  storedHistory,
} from "../../../../reports/store/shown-history.ts";
import { viewModel } from "../../../../reports/view-model.ts";
import { sharedAccess } from "../../../../reports/wording/access.ts";
import { storedRunCommand } from "../../../../reports/wording/reproduce.ts";
import { InputError } from "../../../interfaces/errors.ts";
import type { SharedRun, ShareOptions } from "../../../interfaces/shared-run.ts";
import { readStarts } from "../../../run/lifecycle/saved/saved-starts.ts";
import { assignments } from "../../../run/planning/repeat-command.ts";
import { type Failure, isExploration, openFailure, openOriginal } from "../failure.ts";
import { formatBugReport } from "./bug-report.ts";
import { baseImageNeeds, imageNeeds } from "./image-needs.ts";
import { type FaultSummaries, faultSteps, plainSteps } from "./plain-steps.ts";

export type Bundle = SharedRun & {
  readonly archive: string;
  readonly bugReport: string;
  /** The archive holds the shrunk run instead of the original. */
  readonly isShrunk: boolean;
  readonly hasRate: boolean;
  /** The local images that the recipient can neither pull nor build. */
  readonly missingImages: readonly string[];
};

type BundleOptions = Pick<ShareOptions, "mebibytesMax" | "signal" | "allowUnknownSecrets"> & {
  /** The folder for the archive and the bug report. Default: that of the original run. */
  readonly out?: string | undefined;
  /** Copies a run without secrets. */
  readonly share: (options: ShareOptions) => Promise<SharedRun>;
  readonly faults: FaultSummaries;
};

/** Writes the archive and the bug report of a failure, from its shrunk run if it has one. */
export async function writeBundle(run: string, options: BundleOptions): Promise<Bundle> {
  const original = await openOriginal(run);
  const { runDir: systemDir, driver } = original;
  const shrunk = await readShrunk(original.resultsDir).then((one) => one && shrunkSentence(one));
  const runDir = shrunk === null ? systemDir : join(original.resultsDir, "shrunk");
  const name = nameOf(await openFailure(runDir));
  const out = resolve(options.out ?? systemDir);
  const [archive, bugReport] = [join(out, `${name}.tar.gz`), join(out, `${name}.md`)];
  const partial = `${archive}.partial`;
  await mkdir(out, { recursive: true })
    .then(() => writeFile(partial, ""))
    .catch(({ message }: Error) => {
      throw new InputError(`cannot write to ${out}: ${message}. Choose another folder with --out.`);
    });
  const staging = await mkdtemp(join(tmpdir(), "whitewater-bundle-"));
  try {
    const copy = join(staging, name, "run");
    const startedMs = Date.parse(original.result.startedAt);
    // `share` masks what it copies, and refuses a run whose secrets it cannot know.
    const history = awaitsMasking(runDir) ? storedHistory(runDir) : shownHistory(runDir);
    const source = { runDir, systemDir, history };
    const shared = await options.share({ ...options, ...source, into: copy, startedMs });
    // Everything below reads only the copy, so no secret can reach the reports.
    const { result, workload } = await openFailure(copy);
    // The recipient needs only the pair that the report describes.
    if (isExploration(workload)) await writeFile(join(copy, "workload.yaml"), stringify(workload));
    const unknown = Object.fromEntries(shared.variables.map((one) => [one, null]));
    const variables = assignments(unknown, "");
    const access = sharedAccess(result.access);
    const place = { launcher: ["whitewater"], runDir: "./run", access };
    await writeResult(copy, {
      ...result,
      ...(access && { access }),
      repeat: variables + storedRunCommand(place),
    });
    const done = { shrink: shrunk !== null, bundle: true };
    await writeReport(copy, undefined, { ...place, done });
    const files = await readRun(copy);
    const view = viewModel(files);
    const steps = plainSteps(result, workload, faultSteps(files, view, options.faults));
    const unmeasured = "The failure occurred in one run; how often it recurs was not measured.";
    const rate =
      (await readDiagnosis(copy, result))?.rate ??
      rateInTrials(result) ??
      (driverTraits(driver).isDeterministic
        ? "The failure occurred in a deterministic simulation."
        : unmeasured);
    const minimal =
      shrunk === null
        ? "These steps are not minimal, so some of them may be unnecessary."
        : `Whitewater searched for the smallest test that fails. ${shrunk}`;
    const configuration = await readConfiguration(copy, shared);
    const facts = { name, files, view, steps, minimal, rate, configuration, shared };
    const images = [...imageNeeds(result.provenance), ...baseImageNeeds(copy)];
    const report = formatBugReport({ ...facts, images, starts: await readStarts(copy) });
    await writeFile(join(staging, name, "README.md"), report);
    const tar = pack(staging, { entries: [name], map: (one) => ({ ...one, uid: 0, gid: 0 }) });
    await pipeline(tar, createGzip(), createWriteStream(partial), { signal: options.signal });
    await rename(partial, archive);
    await writeFile(bugReport, report);
    return {
      archive,
      bugReport,
      isShrunk: shrunk !== null,
      hasRate: rate !== unmeasured,
      missingImages: images.filter(({ isLocal }) => isLocal).map(({ tag }) => tag),
      ...shared,
    };
  } finally {
    for (const path of [staging, partial]) await rm(path, { recursive: true, force: true });
  }
}

/** An exploration repeats its finding. */
function rateInTrials({ checks }: Failure["result"]): string | undefined {
  const [{ share } = {}] = trialFindings(checks.filter((one) => one === worstCheck(checks)));
  return share && `The failure occurred in ${share}.`;
}

/** Named after the anomaly in the report's title, which a campaign's name for the finding may lack. */
function nameOf({ result, kind }: Failure): string {
  const worst = worstSymptom(result, symptomsOf(result));
  const [finding = kind] = worst ? namesIn(result, [worst]) : [];
  const words = finding.toLowerCase().match(/[a-z\d]+/g) ?? [];
  // The cut drops the word that it splits.
  return `${words.join("-")}-`.slice(0, 61).replace(/-[^-]*$/, "");
}

/** The system file with all that it extends, the other settings of the nodes, and the workload. */
function readConfiguration(copy: string, { settings }: SharedRun) {
  const names = ["system.yaml", "workload.yaml", ...settings];
  const present = names.filter((name) => existsSync(join(copy, name)));
  const files = present.map(async (name) => {
    const text = await readFile(join(copy, name), "utf8");
    // Long lines of a script are stored folded, which is hard to read.
    const unfolded = name === "system.yaml" ? stringify(parse(text), { lineWidth: 0 }) : text;
    return [`run/${name}`, unfolded] as const;
  });
  return Promise.all(files);
}
