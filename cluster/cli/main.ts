import { join } from "node:path";
import { Command, CommanderError } from "commander";
import { projectRoot, projectVersion } from "../interfaces/utilities/project.ts";
import { checkTimeoutScale } from "../interfaces/utilities/timeout-scale.ts";
import { commandGroups } from "./command-table.ts";
import { exitCodes, worstExitCode } from "./terminal/exit-code.ts";
import { visible } from "./terminal/output.ts";

const exitCodeHelp = `
Exit codes:
  0 valid   1 invalid   2 unknown   3 vacuous (a required claim was not tested)
  64 bad arguments or input   69 environment failure   70 internal error   130 interrupted`;

const manualHelp = (page: string): string => `\nManual: ${join(projectRoot, "cluster/docs", page)}`;

/** Runs the command line; sets `process.exitCode`, never throws. */
export async function main(args: readonly string[]): Promise<void> {
  // A log file on a full disk must not crash the command, which would exit with the code for an anomaly.
  let isOutputLost = false;
  process.once("exit", (code) => {
    if (isOutputLost) process.exitCode = worstExitCode([code, exitCodes.environment]);
  });
  // With `whitewater ... | head`, a closed pipe must not look like an anomaly.
  for (const stream of [process.stdout, process.stderr]) {
    stream.on("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "ENOSPC" || error.code === "EDQUOT") isOutputLost = true;
      else if (error.code !== "EPIPE") throw error;
    });
  }
  await runArguments(args);
}

/** Like `main`, but installs no process-wide handlers, so that it can be called repeatedly. */
export async function runArguments(args: readonly string[]): Promise<void> {
  const program = new Command("whitewater")
    .description("Test distributed systems by injecting faults and checking their consistency")
    .version(projectVersion)
    .configureOutput({ writeErr: (text) => process.stderr.write(visible(text)) })
    .configureHelp({ subcommandTerm: (command) => `${command.name()} ${command.usage()}` })
    .showSuggestionAfterError()
    .showHelpAfterError("Run `whitewater --help` for usage.")
    .addHelpText("after", exitCodeHelp)
    .addHelpText("after", manualHelp("reference/commands.md"))
    .hook("preAction", checkTimeoutScale)
    .exitOverride();
  for (const [task, commands] of Object.entries(commandGroups)) {
    program.commandsGroup(`${task}:`);
    for (const { call, description, manual, load } of commands) {
      const [name = "", ...usage] = call.split(" ");
      const command = program.command(name).description(description);
      command.showHelpAfterError(`Run \`whitewater ${name} --help\` for usage.`);
      command.usage(["[options]", ...usage].join(" "));
      // Load only the named command. Loading all of them takes ten times as long as starting Node.
      if (args.includes(name)) (await load())(command);
      command.addHelpText("after", manualHelp(manual));
    }
  }
  // This puts `help` in the last group. Otherwise it would get a heading of its own.
  program.helpCommand(true);
  try {
    await program.parseAsync(args, { from: "user" });
  } catch (error) {
    process.exitCode = await fail(error);
  }
}

/** Prints the error, and returns its exit code. */
async function fail(error: unknown): Promise<number> {
  // Commander has printed its message; help and version are no errors.
  if (error instanceof CommanderError) return error.exitCode === 0 ? 0 : exitCodes.badInput;
  const { errorExitCode, formatError } = await import("./terminal/errors.ts");
  process.stderr.write(`${formatError(error)}\n`);
  return errorExitCode(error);
}
