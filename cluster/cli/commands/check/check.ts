import { type Command, Option } from "commander";
import { formats, isolationLevels, keyAssumptions } from "porcupine-ts";
import { runsFolder } from "../../../../reports/store/runs-folder.ts";
import { InputError } from "../../../interfaces/errors.ts";
import { checkName } from "../../../run/planning/find-by-name.ts";
import { exitCodes } from "../../terminal/exit-code.ts";
import { parseTime } from "../../terminal/inputs.ts";
import type { OutputFlags } from "../../terminal/output.ts";
import { createOutput, quietFlag } from "../../terminal/output.ts";
import { followHistory } from "./check-follow.ts";
import { type CheckerFlags, chooseChecker } from "./choose-checker.ts";
import { type CheckRequest, judgeHistory } from "./judge-history.ts";
import { judgeMany } from "./judge-many.ts";
import { withHistory } from "./open-history.ts";

type CheckFlags = OutputFlags &
  CheckerFlags & {
    readonly format: string;
    readonly nil: "unknown" | "absent";
    readonly initial?: string;
    readonly map?: readonly string[];
    readonly ignore?: readonly string[];
    readonly timeout: string;
    readonly memory: string;
    readonly follow?: boolean;
    readonly explain?: boolean;
  };

const formatHelp = Object.values(formats)
  .map(({ name, summary }) => `  ${name.padEnd(11)} ${summary}`)
  .join("\n");

const assumptionHelp = Object.entries(keyAssumptions)
  .map(([name, { summary }]) => `  ${name.padEnd(18)} ${summary}`)
  .join("\n");

/** Three names per line. */
function wrapped(names: readonly string[]): string {
  const lines = names.flatMap((_, at) => (at % 3 === 0 ? [names.slice(at, at + 3)] : []));
  return lines.map((line) => `  ${line.join(", ")}`).join(",\n");
}

export function declareCheck(command: Command): void {
  command
    .argument("<history...>", "history files, run folders, or - for standard input")
    .option("--format <name>", "one of the formats below, or auto to detect the format", "auto")
    .addOption(
      new Option(
        "--nil <meaning>",
        "the meaning of a read that returns nil, in histories from other tools",
      )
        .choices(["unknown", "absent"])
        .default("unknown"),
    )
    .option(
      "--model <name>",
      "the model to check against; see `whitewater list models` (default: set by the history)",
    )
    .option("--initial <value>", "the initial value of every key, such as 42, [1,2] or abc")
    .option(
      "--checker <name>",
      "the checker to run; see `whitewater list checkers` (default: linearizable, or transactions for a history of transactions)",
    )
    .option(
      "--consistency <level>",
      "the isolation level to check transactions against (default: strict-serializable)",
    )
    .option(
      "--assume <names>",
      "per-key guarantees for transactions on registers, separated by commas; see below",
    )
    .option(
      "--map <f=known>",
      "treat an operation as one that the model defines, such as write-set=add; can be repeated",
      listed,
    )
    .option("--ignore <f>", "ignore the operations with this name; can be repeated", listed)
    .option(
      "--timeout <time>",
      "the time limit for the check; if it is exceeded, the verdict is unknown",
      "60s",
    )
    .option(
      "--memory <size>",
      "the memory limit, such as 512MB; if it is exceeded, the verdict is unknown",
      "2GB",
    )
    .option(
      "--follow",
      "check the history while a run writes it, until result.json appears next to it or you press Ctrl-C",
    )
    .option(
      "--explain",
      "explain an anomaly with all operations involved; for unknown, show where the search stopped",
    )
    .option(...quietFlag)
    .option(
      "--json",
      "print the result as JSON, with verdict, operationCount, core, reason and other fields",
    )
    .addHelpText(
      "after",
      `
Formats:
${formatHelp}

In a Jepsen history, a successful read of nil carries no information, so Whitewater ignores it.
With \`--nil absent\`, it means that the key did not exist. It always has that meaning in
Whitewater's own histories and exports.

With several histories, the command prints one line for each and exits with the worst code.
\`--json\` then prints \`{"verdict":...,"histories":[...]}\`. Each entry is the result for one history,
or \`{"history":...,"error":...}\`.

Isolation levels for \`--consistency\`:
${wrapped(isolationLevels)}

Guarantees for \`--assume\`:
${assumptionHelp}

\`--follow\` always uses the linearizable checker. \`--timeout\` and \`--memory\` do not apply to it.

Exit codes: 0 valid, 1 invalid, 2 unknown, 3 vacuous, 64 bad input, 130 interrupted.

Example:
  whitewater check ${runsFolder()}/RUN
  whitewater check store/latest/history.edn --model cas-register --explain
  whitewater check transactions.edn --consistency snapshot-isolation`,
    )
    .action(async (names: string[], flags: CheckFlags) => {
      process.exitCode = await checkCommand(names, flags);
    });
}

async function checkCommand(names: readonly string[], flags: CheckFlags): Promise<number> {
  if (flags.follow === true) return await follow(names, flags);
  const output = createOutput(flags);
  const request = requestOf(flags, names.length > 1);
  const [only = ""] = names;
  if (names.length > 1) return await judgeMany(names, request, output);
  const { verdict, json } = await judgeHistory(only, request, output);
  output.json(json);
  return exitCodes[verdict];
}

function requestOf(flags: CheckFlags, isNamed: boolean): CheckRequest {
  const chosen = chooseChecker(flags);
  return {
    format: checkName("format", flags.format, ["auto", ...Object.keys(formats)]),
    nil: flags.nil,
    chosen,
    initial: initialOf(flags),
    functions: functionsOf(flags),
    timeoutMs: parseTime("--timeout", flags.timeout, "60s"),
    memoryBytes: parseMemory(flags.memory),
    isExplained: flags.explain === true,
    isNamed,
    reuseThread: isNamed,
  };
}

async function follow(names: readonly string[], flags: CheckFlags): Promise<number> {
  const { checker = "linearizable" } = flags;
  const [name = "", ...others] = names;
  const functions = functionsOf(flags);
  if (checker !== "linearizable") {
    throw new InputError(
      `--follow supports only the linearizable checker, got --checker ${checker}`,
    );
  }
  if (others.length > 0 || name === "-") {
    const got = name === "-" ? "standard input" : `${names.length} files`;
    throw new InputError(`--follow takes one file that a run is writing, got ${got}`);
  }
  const initial = initialOf(flags);
  return await withHistory(name, ({ file }) =>
    followHistory({ ...flags, file, functions, initial }),
  );
}

/** Parses the flag as JSON, or otherwise takes it as a string: `42`, `[1,2]`, `abc`. */
function initialOf({ initial = "null" }: CheckFlags): unknown {
  try {
    return JSON.parse(initial);
  } catch {
    return initial === "nil" ? null : initial;
  }
}

/** Collects the values of a repeatable flag. */
function listed(value: string, before: readonly string[] = []): readonly string[] {
  return [...before, value];
}

/** Maps the file's function names to the model's. Functions that map to null are ignored. */
function functionsOf({ map = [], ignore = [] }: CheckFlags): Map<string, string | null> {
  const functions = new Map<string, string | null>(ignore.map((f) => [f, null]));
  for (const pair of map) {
    const [, f, known] = /^(.+)=(.+)$/.exec(pair) ?? [];
    if (f === undefined || known === undefined) {
      throw new InputError(`--map takes two operation names, such as write-set=add, got ${pair}`);
    }
    functions.set(f, known);
  }
  return functions;
}

function parseMemory(text: string): number {
  const [, digits, unit] = /^(\d+)(MB|GB)$/.exec(text) ?? [];
  if (digits === undefined) {
    throw new InputError(`--memory takes a size with a unit, such as 2GB or 512MB, got ${text}`);
  }
  return Number(digits) * (unit === "GB" ? 2 ** 30 : 2 ** 20);
}
