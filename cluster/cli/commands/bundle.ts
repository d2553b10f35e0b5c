import { statSync } from "node:fs";
import { relative } from "node:path";
import type { Command } from "commander";
import { runsFolder } from "../../../reports/store/runs-folder.ts";
import { formatCount } from "../../../reports/wording/describe.ts";
import { loadRegistries } from "../../registry/registry.ts";
import { type Bundle, writeBundle } from "../../run/diagnose/bundle/write-bundle.ts";
import { openFailure } from "../../run/diagnose/failure.ts";
import { typedCommand } from "../../run/planning/repeat-command.ts";
import { shareRun } from "../../systems/archive/share-run.ts";
import { exitCodes } from "../terminal/exit-code.ts";
import { parseInteger } from "../terminal/inputs.ts";
import { onStopSignal } from "../terminal/interrupt.ts";
import { verbatimRow } from "../terminal/layout.ts";
import { createOutput, type Output, visiblePath } from "../terminal/output.ts";

type BundleFlags = {
  readonly out?: string;
  readonly contextLimit: string;
  readonly json?: boolean;
};

export function declareBundle(command: Command): void {
  command
    .argument("<run-dir>", "the folder of an invalid run")
    .option(
      "--out <folder>",
      "where to write the archive and the bug report (default: the run's folder)",
    )
    .option(
      "--context-limit <MiB>",
      "the size limit for Docker build contexts and large files; 0 leaves them out",
      "20",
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
  const failure = await openFailure(run);
  const { faults } = await loadRegistries();
  const stop = new AbortController();
  const { signal } = stop;
  const dispose = onStopSignal(() => stop.abort());
  try {
    output.progress("removing secrets and packing the run");
    const bundle = await writeBundle(failure, {
      out: flags.out,
      signal,
      faults: new Map([...faults].map(([name, { summary }]) => [name, summary])),
      share: ({ runDir }, original, into) => {
        const startedMs = Date.parse(original.result.startedAt);
        return shareRun({
          runDir,
          systemDir: original.runDir,
          into,
          mebibytesMax,
          startedMs,
          signal,
        });
      },
    });
    announce(output, run, bundle, failure.driver === "sim");
    output.json({
      ...bundle,
      archive: relative(".", bundle.archive),
      bugReport: relative(".", bundle.bugReport),
    });
  } catch (error) {
    if (!signal.aborted) throw error;
    process.exitCode = exitCodes.interrupted;
  } finally {
    dispose();
  }
}

function announce(output: Output, run: string, bundle: Bundle, isSimulated: boolean): void {
  const { archive, bugReport, contexts, masked, variables, omitted, changed } = bundle;
  const lists = {
    "Build contexts": contexts,
    "Secrets masked": masked,
    Variables: variables,
    "Left out": Object.entries(omitted).map(([path, why]) => `${path} (${why})`),
  };
  output.rows([
    verbatimRow("Bug report", visiblePath(bugReport)),
    verbatimRow(
      "Archive",
      `${visiblePath(archive)} (${formatCount(Math.ceil(statSync(archive).size / 1000))} kB)`,
    ),
    ...Object.entries(lists)
      .filter(([, items]) => items.length > 0)
      .map(([label, items]) => ({ label, text: items.join(", ") })),
  ]);
  if (changed.length > 0)
    output.warn(`warning: these files changed after the run: ${changed.join(", ")}`);
  output.say("");
  if (!bundle.isShrunk)
    output.paragraph(
      `The steps are not minimal. To reduce them, run \`${typedCommand("shrink", run)}\` and bundle again.`,
      "  ",
    );
  if (!bundle.hasRate && !isSimulated)
    output.paragraph(
      `The rate is not measured. To measure it, run \`${typedCommand("repro", run)}\` and bundle again.`,
      "  ",
    );
  output.paragraph(
    "Review the files before you publish them: Whitewater cannot recognize every secret.",
    "  ",
  );
}
