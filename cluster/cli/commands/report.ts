import { relative, resolve } from "node:path";
import type { Command } from "commander";
import { readResult, writeReport } from "../../../reports/store/run-folder.ts";
import { runsFolder } from "../../../reports/store/runs-folder.ts";
import { folderCommand } from "../../run/planning/repeat-command.ts";
import { shownAccess } from "../kubernetes-access.ts";
import { announceRun } from "../terminal/announce-run.ts";
import { openInBrowser } from "../terminal/open-browser.ts";
import { createOutput } from "../terminal/output.ts";

type ReportFlags = { readonly json?: boolean; readonly open?: boolean };

export function declareReport(command: Command): void {
  command
    .argument("<run-dir>", "the folder of a finished run")
    .option("--open", "open the report in the browser")
    .option("--json", "print the result as JSON")
    .addHelpText("after", `\nExample:\n  whitewater report ${runsFolder()}/RUN`)
    .action(async (runDir: string, flags: ReportFlags) => {
      const output = createOutput(flags);
      const access = await shownAccess(runDir, await readResult(resolve(runDir)));
      const page = await writeReport(runDir, undefined, access && { access });
      const stored = await readResult(runDir);
      // The stored command may be from another working directory or another machine.
      const result = {
        ...stored,
        ...(access && { access }),
        repeat: folderCommand(runDir, access),
      };
      // The run's exit code is not this command's.
      await announceRun(output, runDir, result, result.verdict.toUpperCase());
      output.json({ report: relative(".", page) });
      if (flags.open === true) await openInBrowser(resolve(page), output.note);
    });
}
