import { statSync } from "node:fs";
import { relative } from "node:path";
import type { Command } from "commander";
import { runsFolder } from "../../../reports/store/runs-folder.ts";
import { verbatimRow } from "../../../reports/summary/blocks.ts";
import { accessWords } from "../../../reports/wording/access.ts";
import { formatCount } from "../../../reports/wording/describe.ts";
import { type Bundle, writeBundle } from "../../campaign/diagnose/bundle/write-bundle.ts";
import { isExploration, openFailure } from "../../campaign/diagnose/failure.ts";
import { typedCommand } from "../../run/planning/repeat-command.ts";
import { loadRegistries } from "../../simulation/registry/registry.ts";
import { shareRun } from "../../systems/archive/share-run.ts";
import { shownAccess } from "../kubernetes-access.ts";
import { exitCodes } from "../terminal/exit-code.ts";
import { parseInteger } from "../terminal/inputs.ts";
import { watchInterrupts } from "../terminal/interrupt.ts";
import { createOutput, type Output, type OutputFlags, visiblePath } from "../terminal/output.ts";

type BundleFlags = OutputFlags & {
  readonly out?: string;
  readonly contextLimit: string;
  readonly allowUnknownSecrets?: boolean;
};

const leftOutAdvice =
  "To include what was left out, restore it to its original place, or raise --context-limit, as in --context-limit 20. Private files are never included.";

export function declareBundle(command: Command): void {
  command
    .argument("<run-dir>", "the folder of an invalid run")
    .option(
      "--out <folder>",
      "where to write the archive and the bug report (default: the run's folder)",
    )
    .option(
      "--context-limit <MiB>",
      "include source code (build contexts, a local application, a suite) and large files up to this size",
      "0",
    )
    .option(
      "--allow-unknown-secrets",
      "pack the run even if the value of a secret is unknown, so that it may stay unmasked",
    )
    .option("--json", "print the result as JSON")
    .addHelpText(
      "after",
      `\nRun \`repro\` and \`shrink\` first, so that the report has the rate and the minimal steps.\n\nExample:\n  whitewater bundle ${runsFolder()}/RUN`,
    )
    .action(bundleCommand);
}

async function bundleCommand(run: string, flags: BundleFlags): Promise<void> {
  const output = createOutput(flags);
  const mebibytesMax = parseInteger("--context-limit", flags.contextLimit, 0, 2000);
  const { faults } = await loadRegistries();
  using interrupt = watchInterrupts(() => undefined);
  const signal = interrupt.drainSignal;
  try {
    output.progress("removing secrets and packing the run");
    const { out, allowUnknownSecrets } = flags;
    const options = { out, allowUnknownSecrets, signal, faults, mebibytesMax, share: shareRun };
    const bundle = await writeBundle(run, options);
    const { runDir, result, workload } = await openFailure(run);
    const target = [run, ...accessWords(await shownAccess(runDir, result))];
    announce(output, target, { ...bundle, isShrunk: bundle.isShrunk || isExploration(workload) });
    const [archive, bugReport] = [relative(".", bundle.archive), relative(".", bundle.bugReport)];
    output.json({ ...bundle, archive, bugReport });
  } catch (error) {
    if (!signal.aborted) throw error;
    process.exitCode = exitCodes.interrupted;
  }
}

function announce(output: Output, target: readonly string[], bundle: Bundle): void {
  const { archive, bugReport, contexts, masked, variables, omitted, changed } = bundle;
  const lists = {
    "Build contexts": contexts,
    "Secrets masked": masked,
    Variables: variables,
    "Left out": Object.entries(omitted).map(([path, why]) => `${path} (${why})`),
  };
  const size = formatCount(Math.ceil(statSync(archive).size / 1000));
  output.rows([
    verbatimRow("Bug report", visiblePath(bugReport)),
    verbatimRow("Archive", `${visiblePath(archive)} (${size} kB)`),
    ...Object.entries(lists)
      .filter(([, items]) => items.length > 0)
      .map(([label, items]) => ({ label, text: items.join(", ") })),
  ]);
  if (changed.length > 0)
    output.warn(`warning: these files changed after the run: ${changed.join(", ")}`);
  for (const tag of bundle.missingImages)
    output.warn(
      `warning: the local image ${tag} is missing from the bundle. Send the output of \`docker save\` too, or build the image in a new run: replace the tag with \`{ build: FOLDER }\` in a system file, or give its service \`build: FOLDER\` in a Compose file`,
    );
  const again = (command: string) =>
    `run \`${typedCommand(command, ...target)}\` and bundle again.`;
  const advice = [
    ...(bundle.isShrunk ? [] : [`The steps are not minimal. To reduce them, ${again("shrink")}`]),
    ...(bundle.hasRate ? [] : [`The rate is not measured. To measure it, ${again("repro")}`]),
    ...(lists["Left out"].length === 0 ? [] : [leftOutAdvice]),
    "Review the files before you publish them: Whitewater cannot recognize every secret.",
  ];
  output.say("");
  for (const line of advice) output.paragraph(line, "  ");
}
