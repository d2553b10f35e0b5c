import { messageOf } from "porcupine-ts/internal";
import type { CommandCheck, CommandOutcome } from "../interfaces/command-checks.ts";
import { outputSummary } from "../interfaces/utilities/output-summary.ts";
import { commandWithinMs, describeFailure } from "./command-end.ts";
import type { Shell } from "./shell.ts";

/** A warning, such as one about a password in the arguments, or its continuation. */
const harmlessLine = /warn(ing)?[:\]]|deprecated|^(NOTICE|DETAIL|HINT|\s|$)/i;

/** Runs a `drained` or `check` command. Never rejects. */
export async function runCheck(
  shell: Pick<Shell, "run">,
  run: CommandCheck["run"],
  signal: AbortSignal,
): Promise<CommandOutcome> {
  const options = { signal, withinMs: commandWithinMs, separatesErrors: true };
  const end = await shell.run(run, options).catch(messageOf);
  if (typeof end === "string") return { error: `could not be run: ${end}`, hasExited: false };
  const { code, said, errors = "", isStopped } = end;
  if (code !== 0 || isStopped) {
    const stopped = `did not finish within ${commandWithinMs / 1000} s`;
    const error = `${said}${errors}`.includes('exec: "sh"')
      ? "needs `sh`, which the image lacks. Write `run` as a list of the program and its arguments"
      : describeFailure({ ...end, said: errors || said }, stopped);
    return { error, hasExited: code !== null && !isStopped };
  }
  // A pipeline has the exit code of its last command, so `psql ... | wc -l` prints 0 and succeeds although psql failed.
  if (errors.split("\n").every((line) => harmlessLine.test(line))) return { output: said };
  const error = `wrote to standard error (add \`2>/dev/null\` if that is harmless): ${outputSummary(errors)}`;
  return { error, hasExited: true };
}
