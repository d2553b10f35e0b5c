import { once } from "node:events";
import { createWriteStream, rmSync } from "node:fs";
import { stat } from "node:fs/promises";
import { basename, dirname } from "node:path";
import { Readable, type Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { type Command, Option } from "commander";
import { exportEdn } from "porcupine-ts/node";
import { chromeTrace } from "../../../reports/exports/chrome-trace.ts";
import { readRun } from "../../../reports/store/run-folder.ts";
import { runsFolder } from "../../../reports/store/runs-folder.ts";
import {
  awaitsMasking,
  shownHistory,
  unmaskedAdvice,
} from "../../../reports/store/shown-history.ts";
import { viewModel } from "../../../reports/view-model.ts";
import { plural } from "../../../reports/wording/describe.ts";
import { InputError } from "../../interfaces/errors.ts";
import { codeOf } from "../../run/execute/error-kind.ts";
import { createOutput, visiblePath } from "../terminal/output.ts";

type ExportFlags = {
  readonly format: "edn" | "trace";
  readonly out: string;
  readonly elle?: boolean;
  readonly json?: boolean;
};

export function declareExport(command: Command): void {
  const format = new Option("--format <name>", "edn for Jepsen, or trace for ui.perfetto.dev")
    .choices(["edn", "trace"])
    .default("edn");
  command
    .argument("<history>", "a history.jsonl file or a run folder; a trace needs a finished run")
    .requiredOption("--out <file>", "the file to write, or - for stdout")
    .addOption(format)
    .option(
      "--elle",
      "with edn, write appends and reads as single-operation transactions for Elle's list-append",
    )
    .option("--json", "print the result as JSON")
    .addHelpText(
      "after",
      `
In EDN, each value is a \`[key value]\` pair, as in jepsen.independent. A completion repeats the
value of its invocation. The first line states what a read of nil means.

A trace uses Chrome's Trace Event Format, with tracks for clients, nodes and faults.

Example:
  whitewater export ${runsFolder()}/RUN/history.jsonl --out history.edn
  whitewater export ${runsFolder()}/RUN --format trace --out trace.json`,
    )
    .action(exportCommand);
}

async function exportCommand(input: string, flags: ExportFlags): Promise<void> {
  const { out, json } = flags;
  const output = createOutput(flags);
  if (out === "-" && json === true) {
    throw new InputError("--json and --out - both write to stdout. Use only one of them.");
  }
  const fail = (error: unknown) => Promise.reject(explain(error, input, out));
  if (out === "-") {
    await write(input, process.stdout, flags).catch(fail);
    return;
  }
  const stream = createWriteStream(out, { flags: "wx" });
  // Open the output first. An error during reading would go unhandled, and only a file opened here may be removed.
  await once(stream, "open").catch(fail);
  try {
    const count = await write(input, stream, flags).catch(fail);
    const unit = flags.format === "edn" ? "history line" : "operation";
    output.note(`wrote ${plural(count, unit)} to ${visiblePath(out)}`);
    output.json({ [flags.format === "edn" ? "ops" : "operations"]: count, out });
  } catch (error) {
    rmSync(out, { force: true });
    throw error;
  }
}

/** Returns the number of operations written (for a history, the number of lines). */
async function write(input: string, stream: Writable, flags: ExportFlags): Promise<number> {
  const isFolder = (await stat(input)).isDirectory();
  const runDir = isFolder ? input : dirname(input);
  if (flags.format === "edn") {
    const isOfRun = isFolder || basename(input) === "history.jsonl";
    if (isOfRun && awaitsMasking(runDir)) throw new InputError(unmaskedAdvice(runDir));
    return exportEdn(isOfRun ? shownHistory(runDir) : input, stream, {
      transactions: flags.elle === true,
    });
  }
  const files = await readRun(runDir);
  const pieces = chromeTrace(viewModel(files), files.table);
  await pipeline(Readable.from(pieces), stream, { end: stream !== process.stdout });
  return files.table.size;
}

/** Turns a file system error into an input error. */
function explain(cause: unknown, input: string, out: string): unknown {
  if (codeOf(cause) === "EEXIST") {
    return new InputError(`${out} already exists. Choose another name for --out.`, { cause });
  }
  if (!(cause instanceof Error && "syscall" in cause)) return cause;
  const message = `cannot export ${input} to ${out}: expected a readable history.jsonl and a writable output file`;
  return new InputError(message, { cause });
}
