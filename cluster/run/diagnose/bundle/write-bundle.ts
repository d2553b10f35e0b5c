import { createWriteStream, existsSync } from "node:fs";
import { mkdir, mkdtemp, readFile, rename, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { pack } from "tar-fs";
import { parse, stringify } from "yaml";
import { readDiagnosis } from "../../../../reports/store/diagnosis.ts";
import {
  readResult,
  readRun,
  writeReport,
  writeResult,
} from "../../../../reports/store/run-folder.ts";
import { viewModel } from "../../../../reports/view-model.ts";
import { InputError } from "../../../interfaces/errors.ts";
import type { SharedRun } from "../../../interfaces/shared-run.ts";
import { type Failure, openFailure } from "../failure.ts";
import { formatBugReport } from "./bug-report.ts";
import { plainSteps } from "./plain-steps.ts";

export type Bundle = SharedRun & {
  readonly archive: string;
  readonly bugReport: string;
  /** The archive holds the shrunk run instead of the original. */
  readonly isShrunk: boolean;
  readonly hasRate: boolean;
};

type BundleOptions = {
  /** The folder for the archive and the bug report. Default: that of the run. */
  readonly out?: string | undefined;
  /** Copies the run `shown` to `into` without secrets. It uses the system of `original`. */
  readonly share: (shown: Failure, original: Failure, into: string) => Promise<SharedRun>;
  /** The summary of each kind of fault. */
  readonly faults: ReadonlyMap<string, string>;
  readonly signal: AbortSignal;
};

/** Writes the archive and the bug report of a failure, from its shrunk run if it has one. */
export async function writeBundle(given: Failure, options: BundleOptions): Promise<Bundle> {
  const { original, shown, minimal, rate } = await chooseRun(given);
  const name = original.kind
    .toLowerCase()
    .replace(/[^a-z\d]+/g, "-")
    .slice(0, 60)
    .replace(/^-|-$/g, "");
  const out = resolve(options.out ?? given.runDir);
  const [archive, bugReport] = [join(out, `${name}.tar.gz`), join(out, `${name}.md`)];
  const partial = `${archive}.partial`;
  await mkdir(out, { recursive: true })
    .then(() => writeFile(partial, ""))
    .catch((cause: Error) => {
      throw new InputError(
        `cannot write to ${out}: ${cause.message}. Choose another folder with --out.`,
      );
    });
  const staging = await mkdtemp(join(tmpdir(), "whitewater-bundle-"));
  try {
    const copy = join(staging, name, "run");
    const shared = await options.share(shown, original, copy);
    // Everything below reads only the copy, so no secret can reach the reports.
    await writeResult(copy, { ...(await readResult(copy)), repeat: "whitewater run ./run" });
    await writeReport(copy, undefined, { launcher: ["whitewater"], runDir: "./run" });
    const files = await readRun(copy);
    const view = viewModel(files);
    const configuration = await readConfiguration(copy, shared);
    const steps = plainSteps(view, (await openFailure(copy)).workload, options.faults);
    const unmeasured =
      shown.driver === "sim"
        ? "It occurred in a deterministic simulation."
        : "It occurred once; how often it recurs was not measured.";
    const report = formatBugReport({
      name,
      files,
      view,
      steps,
      minimal,
      rate: rate ?? unmeasured,
      configuration,
      shared,
    });
    await writeFile(join(staging, name, "README.md"), report);
    const tar = pack(staging, {
      entries: [name],
      map: (header) => ({ ...header, uid: 0, gid: 0 }),
    });
    await pipeline(tar, createGzip(), createWriteStream(partial), { signal: options.signal });
    await rename(partial, archive);
    await writeFile(bugReport, report);
    return { archive, bugReport, isShrunk: shown !== original, hasRate: rate !== null, ...shared };
  } finally {
    for (const path of [staging, partial]) await rm(path, { recursive: true, force: true });
  }
}

/** `given` may be the original run or its shrunk run. */
async function chooseRun(given: Failure) {
  const parent = dirname(given.runDir);
  const isChild = basename(given.runDir) === "shrunk" && existsSync(join(parent, "shrink.json"));
  const original = isChild ? await openFailure(parent) : given;
  const { rate = null, shrunk = null } =
    (await readDiagnosis(original.runDir, original.result)) ?? {};
  if (shrunk === null) {
    const minimal = "These steps are not minimal, so some of them may be unnecessary.";
    return { original: given, shown: given, minimal, rate };
  }
  const shown = await openFailure(join(original.runDir, "shrunk"));
  const own = (await readDiagnosis(shown.runDir, shown.result))?.rate;
  const before =
    rate && shown.driver !== "sim"
      ? `${rate} That was measured before the steps were reduced.`
      : null;
  return {
    original,
    shown,
    minimal: `These steps were reduced automatically. ${shrunk}`,
    rate: own ?? before,
  };
}

/** The system file with all that it extends, the other settings of the nodes, and the workload. */
async function readConfiguration(copy: string, { settings }: SharedRun) {
  const names = ["system.yaml", "workload.yaml", ...settings].filter((name) =>
    existsSync(join(copy, name)),
  );
  const texts = names.map(async (name) => {
    const text = await readFile(join(copy, name), "utf8");
    // Long lines of a script are stored folded, which is hard to read.
    const unfolded = name === "system.yaml" ? stringify(parse(text), { lineWidth: 0 }) : text;
    return [`run/${name}`, unfolded] as const;
  });
  return await Promise.all(texts);
}
