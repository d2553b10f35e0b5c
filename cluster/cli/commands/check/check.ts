import { type Command, Option } from "commander";
import { type ColumnNames, checkers, formats, type NilReading } from "porcupine-ts";
import { isolationLevels, keyAssumptions, recordFields } from "porcupine-ts/internal";
import { runsFolder } from "../../../../reports/store/runs-folder.ts";
import { isPath } from "../../../../workloads/src/custom-check.ts";
import { InputError } from "../../../interfaces/errors.ts";
import { checkName } from "../../../run/planning/find-by-name.ts";
import { exitCodes, exitsWith } from "../../terminal/exit-code.ts";
import { parseTime } from "../../terminal/inputs.ts";
import { createOutput, type Output, type OutputFlags, quietFlag } from "../../terminal/output.ts";
import { followHistory } from "./check-follow.ts";
import { CheckReports, reportFlag } from "./check-report.ts";
import type { CheckRequest } from "./check-request.ts";
import { checkerOptions, parseValue, splitPair } from "./checker-options.ts";
import { type CheckerFlags, chooseChecker, namesOfOption } from "./choose-checker.ts";
import { judgeHistory } from "./judge-history.ts";
import { judgeMany } from "./judge-many.ts";
import { withHistory } from "./open-history.ts";

type CheckFlags = OutputFlags &
  CheckerFlags & {
    readonly format: string;
    readonly nil?: NilReading;
    readonly columns?: readonly string[];
    readonly option?: readonly string[];
    readonly report?: string;
    readonly initial?: string;
    readonly map?: readonly string[];
    readonly ignore?: readonly string[];
    readonly timeout: string;
    readonly memory: string;
    readonly trust?: boolean;
    readonly follow?: boolean;
    readonly explain?: boolean;
  };

const formatHelp = Object.values(formats)
  .map(({ name, summary }) => `  ${name.padEnd(11)} ${summary}`)
  .join("\n");

const assumptionHelp = Object.entries(keyAssumptions)
  .map(([name, { summary }]) => `  ${name.padEnd(18)} ${summary}`)
  .join("\n");

function wrapped(names: readonly string[], perLine = 3): string {
  const lines = names.flatMap((_, at) =>
    at % perLine === 0 ? [names.slice(at, at + perLine)] : [],
  );
  return lines.map((line) => `  ${line.join(", ")}`).join(",\n");
}

/** The flags that say how to read a file. */
function declareReading(command: Command): void {
  command
    .option("--format <name>", "one of the formats below, or auto to detect the format", "auto")
    .addOption(
      new Option(
        "--nil <meaning>",
        "the meaning of a read that returns nil, in histories from other tools (default: unknown for a register, otherwise absent)",
      ).choices(["unknown", "absent"]),
    )
    .option(
      "--columns <field=name>",
      "the columns of a file with one record per operation, such as call=sent,return=acked; see below",
      listed,
    )
    .option(
      "--map <f=known>",
      "treat an operation as one that the model defines, such as write-set=add; can be repeated",
      listed,
    )
    .option("--ignore <f>", "ignore the operations with this name; can be repeated", listed);
}

export function declareCheck(command: Command): void {
  declareReading(command);
  command
    .option(
      "--program <command>",
      'a program that checks the history, such as "python3 invariant.py"',
      onlyOne("--program", () => true),
    )
    .option("--trust", "execute the custom checks of a run folder from another machine");
  command
    .argument("<history...>", "history files, run folders, or - for standard input")
    .option(
      "--model <name>",
      "the model to check against: a name from `whitewater list models`, or a file such as ./model.mjs (default: set by the history)",
      onlyOne("--model", isPath),
    )
    .option(
      "--initial <value>",
      "the initial value of every key, such as 42, [1,2] or abc; in versioned-kv it has version 1, and a lock cannot have one",
    )
    .option(
      "--checker <name>",
      "the checker to run: a name from `whitewater list checkers`, or a file such as ./checker.mjs (default: linearizable, or transactions for a history of transactions)",
      onlyOne("--checker", isPath),
    )
    .option(
      "--consistency <level>",
      "the isolation level to check transactions against (default: strict-serializable, if the history records real time)",
    )
    .option(
      "--assume <names>",
      "per-key guarantees for transactions on registers, separated by commas; see below",
    )
    .option(
      "--allow <anomaly>",
      "a transaction anomaly that does not make the history invalid, such as G2-item; can be repeated",
      listed,
    )
    .option(
      "--option <name=value>",
      "an option of the checker, as in a workload, such as settled=5s; can be repeated",
      listed,
    )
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
      "explain an anomaly with all operations involved; for valid, show 200 steps of the witness order; for unknown, show where the search stopped",
    )
    .option(...reportFlag)
    .option(...quietFlag)
    .option(
      "--json",
      "print the result as JSON, with verdict, operationCount, core, reason and other fields",
    )
    .addHelpText("after", helpText)
    .action(exitsWith(checkCommand));
}

function helpText(): string {
  return `
Formats:
${formatHelp}

Fields for \`--columns\`:
${wrapped(recordFields, 8)}

In a Jepsen history, a register's read of nil carries no information, so Whitewater ignores it.
With \`--nil absent\`, it means that the key did not exist. That is the default after an add or an
append to the key, and in records of whole operations. It always has that meaning in Whitewater's
own histories and exports.

With several histories, the command prints one line for each and exits with the worst code.
\`--json\` then prints \`{"verdict":...,"histories":[...]}\`. Each entry is the result for one history,
or \`{"history":...,"error":...}\`.

Isolation levels for \`--consistency\`:
${wrapped(isolationLevels)}

Anomalies for \`--allow\`:
${wrapped(namesOfOption("allow"), 4)}

Guarantees for \`--assume\`:
${assumptionHelp}

For a run folder, the command also repeats the run's custom checks, unless you choose a checker or
model. See cluster/docs/workloads/custom-checks.md.

\`--follow\` always uses the linearizable checker. \`--timeout\` and \`--memory\` do not apply to it.

Exit codes: 0 valid, 1 invalid, 2 unknown, 3 vacuous, 64 bad input, 130 interrupted.

Example:
  whitewater check ${runsFolder()}/RUN
  whitewater check store/latest/history.edn --model cas-register --explain
  whitewater check transactions.edn --consistency snapshot-isolation
  whitewater check calls.csv --model register --columns call=sent,return=acked --report report.html
  whitewater check counter.edn --checker counter --option settled=5s`;
}

async function checkCommand(names: readonly string[], flags: CheckFlags): Promise<number> {
  if (flags.follow === true) return await follow(names, flags);
  const output = createOutput(flags);
  const settings = requestOf(flags, names.length > 1);
  const reports = flags.report === undefined ? null : new CheckReports(flags.report, names, output);
  const code = await (names.length > 1 ? judgeMany : judgeOne)(
    names,
    { ...settings, reports },
    output,
  );
  return reports === null ? code : await reports.finish(code);
}

async function judgeOne(
  [only = ""]: readonly string[],
  request: CheckRequest,
  output: Output,
): Promise<number> {
  const { verdict, json } = await judgeHistory(only, request, output);
  output.json(json);
  return exitCodes[verdict];
}

function requestOf(flags: CheckFlags, isNamed: boolean): Omit<CheckRequest, "reports"> {
  const chosen = chooseChecker(flags);
  return {
    format: checkName("format", flags.format, ["auto", ...Object.keys(formats)]),
    nil: flags.nil,
    columns: columnsOf(flags),
    chosen,
    optionsFor: checkerOptions(flags.option ?? []),
    initial: parseValue(flags.initial ?? "null"),
    witness: flags.explain === true,
    functions: functionsOf(flags),
    timeoutMs: parseTime("--timeout", flags.timeout, "60s"),
    memoryBytes: parseMemory(flags.memory),
    isExplained: flags.explain === true,
    isNamed,
    isTrusted: flags.trust === true,
    reuseThread: true,
  };
}

async function follow(names: readonly string[], flags: CheckFlags): Promise<number> {
  const { checker = "linearizable" } = flags;
  if (flags.program !== undefined || isPath(flags.model)) {
    throw new InputError("--follow does not support custom checks. Run check without --follow.");
  }
  const [name = "", ...others] = names;
  const functions = functionsOf(flags);
  if (!checkers[checker]?.linearizes) {
    throw new InputError(
      `--follow supports only the linearizable checker, got --checker ${checker}`,
    );
  }
  if (others.length > 0 || name === "-") {
    const got = name === "-" ? "standard input" : `${names.length} files`;
    throw new InputError(`--follow takes one file that a run is writing, got ${got}`);
  }
  const late = (["report", "columns", "option", "allow"] as const).find((flag) => flag in flags);
  if (late !== undefined) {
    const advice = "Run check without --follow when the history is complete.";
    throw new InputError(`--${late} does not work with --follow. ${advice}`);
  }
  const initial = parseValue(flags.initial ?? "null");
  return await withHistory(name, ({ file }) =>
    followHistory({ ...flags, file, functions, initial }),
  );
}

/** Other words for the fields of a record. */
const fieldAliases = new Map([
  ["client", "process"],
  ["op", "f"],
  ["start", "call"],
  ["end", "return"],
]);

function columnsOf({ columns = [] }: CheckFlags): ColumnNames {
  const pairs = columns.flatMap((list) => list.split(","));
  return Object.fromEntries(
    pairs.map((pair) => {
      const [field, name] = splitPair("--columns", pair, "call=sent");
      return [checkName("field", fieldAliases.get(field) ?? field, recordFields), name.trim()];
    }),
  );
}

/** A later flag overrides an earlier one, but a custom check must not be dropped silently. */
function onlyOne(flag: string, isCustom: (value: string) => boolean) {
  return (value: string, before?: string): string => {
    if (before === undefined || !(isCustom(before) || isCustom(value))) return value;
    throw new InputError(`${flag} can be given only once. Run \`check\` for each of them`);
  };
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
