import { join, resolve } from "node:path";
import type { Command } from "commander";
import { repeatedBy, trialFindings } from "../../../reports/explanation/by-checker/trial-view.ts";
import { withoutShare } from "../../../reports/explanation/older-results.ts";
import { readResult } from "../../../reports/store/run-folder.ts";
import { runsFolder } from "../../../reports/store/runs-folder.ts";
import { formatVariant } from "../../../reports/wording/variant.ts";
import { mappingIn, parseYamlSource } from "../../../workloads/src/yaml/yaml-source.ts";
import { isStartName } from "../../applications/explore/plan/plan-starts.ts";
import { testsFolder, writeTest } from "../../applications/explore/saved/test-files.ts";
import { InputError } from "../../interfaces/errors.ts";
import { typedCommand } from "../../run/planning/repeat-command.ts";
import { readNamed } from "../../run/prepare/named-file.ts";
import { findOwnSystem } from "../../run/prepare/read-stored-run.ts";
import { parseInteger } from "../terminal/inputs.ts";
import { createOutput, visiblePath } from "../terminal/output.ts";

type SaveFlags = { readonly out: string; readonly json?: boolean };

export function declareSave(command: Command): void {
  command
    .argument("<run-dir>", "the folder of an exploration")
    .argument("[findings...]", "the numbers of its findings (default: 1)")
    .option("--out <folder>", "the folder of the tests", testsFolder)
    .option("--json", "print the files as JSON")
    .addHelpText("after", `\nExample:\n  whitewater save ${runsFolder()}/RUN 1 3`)
    .action(async (runDir: string, numbers: readonly string[], flags: SaveFlags) => {
      const output = createOutput(flags);
      const files = await save(runDir, numbers.length > 0 ? numbers : ["1"], flags.out);
      for (const file of files) output.say(`saved ${visiblePath(file)}`);
      output.say(`It fails until the bug is fixed. Next: ${typedCommand("test", ...files)}`);
      output.json({ files });
    });
}

async function save(runDir: string, numbers: readonly string[], folder: string): Promise<string[]> {
  const { checks, subject, seed, variant: chosen } = await readResult(runDir);
  const all = trialFindings(checks);
  if (all.length === 0)
    throw new InputError(`${runDir} has no finding of \`whitewater explore\` in an application`);
  const findings = numbers.flatMap(
    (text) => all[parseInteger("the finding", text, 1, all.length) - 1] ?? [],
  );
  const start = findings.map(repeatedBy).find(isStartName);
  if (start !== undefined)
    throw new InputError(
      `an interrupted start needs fresh starts of the system, so it cannot be a test. Repeat it with \`whitewater explore --only\``,
    );
  const [system, variant] = [await systemOf(runDir, subject), formatVariant(chosen)];
  const files: string[] = [];
  for (const one of findings) {
    const finding = one.event ?? withoutShare(one);
    files.push(
      await writeTest(folder, {
        finding,
        system,
        ...(variant && { variant }),
        only: repeatedBy(one),
        seed,
        ...(one.shownBy && { field: one.shownBy }),
      }),
    );
  }
  return files;
}

/** The run may come from another checkout, such as that of CI. */
async function systemOf(runDir: string, name: string): Promise<string> {
  const { file, text } = await readNamed(join(runDir, "workload.yaml"), "workloads");
  const recorded = resolve(runDir, String(mappingIn(parseYamlSource(file, text).value)["system"]));
  const own =
    findOwnSystem(recorded, name, runDir) ?? findOwnSystem(resolve("system.yaml"), name, runDir);
  if (own !== undefined) return own;
  throw new InputError(
    `cannot find the system file of ${name}. Run this command in the folder that has it`,
  );
}
