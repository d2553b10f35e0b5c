import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { type CheckOptions, checkers, models } from "porcupine-ts";
import { keyAssumptions } from "porcupine-ts/internal";
import {
  customCheckOf,
  isPath,
  mapPath,
  requiredFiles,
} from "../../../../workloads/src/custom-check.ts";
import { InputError } from "../../../interfaces/errors.ts";
import { checkName, findByName } from "../../../run/planning/find-by-name.ts";
import { readStart } from "./open-history.ts";

export type CheckerFlags = {
  readonly checker?: string;
  readonly model?: string;
  readonly program?: string;
  readonly consistency?: string;
  /** Comma-separated names. */
  readonly assume?: string;
  /** Each entry is a list of comma-separated names. */
  readonly allow?: readonly string[];
};

export type ChosenChecker = {
  readonly checker: string;
  readonly options: CheckOptions;
  /** The error for a history without transactions, if the flags also name a model of single operations. */
  readonly conflict?: string;
};

const linearizable = "linearizable";
const transactions = "transactions";
/** Elle's names for the transaction checker, by value type. Whitewater detects the type itself. */
const alsoTransactions: ReadonlySet<unknown> = new Set(["list-append", "rw-register"]);

/**
 * The checker that the flags select; null if the history should decide. Throws an `InputError` for unknown names and
 * incompatible flags.
 */
export function chooseChecker(flags: CheckerFlags): ChosenChecker | null {
  return chooseCustom(flags) ?? chooseBuiltIn(flags);
}

function chooseCustom(flags: CheckerFlags): ChosenChecker | null {
  const { checker = linearizable, model, program } = flags;
  const own = program !== undefined ? "program" : isPath(checker) ? "checker" : "model";
  if (own === "model" && !isPath(model)) return null;
  const other = (["checker", "model", "consistency", "assume", "allow"] as const).find(
    (flag) =>
      flag !== own &&
      flags[flag] !== undefined &&
      (own !== "model" || flags[flag] !== linearizable),
  );
  if (other !== undefined) {
    throw new InputError(
      `--${own} ${flags[own]} is a custom check, so --${other} does not apply. Remove one of the two flags.`,
    );
  }
  if (program?.trim() === "") throw new InputError("--program takes a command, got nothing");
  const chosen = mapPath({ checker, options: { model, program } }, (path) => resolve(path));
  const custom = customCheckOf(chosen);
  const missing = custom && requiredFiles(custom).find((file) => !existsSync(file));
  if (missing) throw new InputError(`--${own}: cannot find the file ${missing}`);
  return chosen;
}

function chooseBuiltIn(flags: CheckerFlags): ChosenChecker | null {
  const { model, consistency, assume, allow } = flags;
  const isElle = alsoTransactions.has(flags.checker) || alsoTransactions.has(model);
  const isolation = consistency !== undefined || assume !== undefined || allow !== undefined;
  const known = Object.keys(checkers);
  const named =
    isElle || flags.checker === undefined ? undefined : checkName("checker", flags.checker, known);
  if (isolation && named !== undefined && named !== transactions) {
    throw new InputError(
      `--consistency, --assume and --allow need --checker transactions, got ${named}`,
    );
  }
  if (isolation && !isElle && named === undefined && model !== undefined) {
    return { checker: transactions, options: isolationOptions(flags), conflict: conflictOf(flags) };
  }
  if (isElle || isolation || named === transactions) {
    return { checker: transactions, options: isolationOptions(flags) };
  }
  if (named === undefined && model === undefined) return null;
  if (model !== undefined && isOwnChecker(model)) return { checker: named ?? model, options: {} };
  const options =
    model === undefined
      ? {}
      : { model: findByName("model", model, new Map(Object.entries(models))).name };
  return { checker: named ?? linearizable, options };
}

function conflictOf(flags: CheckerFlags): string {
  const flag = (["allow", "consistency", "assume"] as const).find(
    (one) => flags[one] !== undefined,
  );
  return `--${flag} is for histories of transactions, but --model ${flags.model} checks single operations. Remove one of the two flags.`;
}

/** The checker for a file. Throws an `InputError` if the flags are for transactions and the file has none. */
export function checkerFor(file: string, chosen: ChosenChecker | null): ChosenChecker {
  if (chosen?.conflict !== undefined && checkerOf(file).checker !== transactions) {
    throw new InputError(chosen.conflict);
  }
  return chosen ?? checkerOf(file);
}

/** Whether a model is checked only by the checker of the same name, as `bank` and `znodes` are. */
function isOwnChecker(model: string): boolean {
  return Object.hasOwn(checkers, model) && !Object.hasOwn(models, model);
}

type NamesSchema = { readonly enum?: readonly string[]; readonly items?: NamesSchema };

/** The names that an option of the transactions checker accepts. */
export function namesOfOption(option: string): readonly string[] {
  const schema: NamesSchema = checkers[transactions]?.options[option] ?? {};
  return (schema.items ?? schema).enum ?? [];
}

function isolationOptions({ consistency, assume, allow }: CheckerFlags): CheckOptions {
  const assumptions = Object.keys(keyAssumptions);
  return {
    ...(consistency !== undefined && {
      consistency: checkName("isolation level", consistency, namesOfOption("consistency")),
    }),
    ...(assume !== undefined && {
      assume: assume.split(",").map((name) => checkName("assumption", name.trim(), assumptions)),
    }),
    ...(allow !== undefined && {
      allow: allow
        .flatMap((names) => names.split(","))
        .map((name) => checkName("anomaly", name.trim(), namesOfOption("allow"))),
    }),
  };
}

/** Signs of transactions: the function in JSON, EDN or a log, a list of micro-operations, or a line of the `plume` format. */
const transaction =
  /"f"\s*:\s*":?txn"|\s:txn\s|:f\s+:txn\b|\[\s*\[\s*"*:?(?:r|w|append)"*[\s,]|^\W{0,9}[rw] ?\([^(),]+,/m;

/** Whether a history has Jepsen's steps of a partitioned log, its functions, or polls and a result with offsets. Fields come in any order. */
function isLog(text: string): boolean {
  if (/\[\s*\[\s*[":]+(?:send|poll)["\s\]]/.test(text)) return true;
  const calls = (f: string) =>
    new RegExp(`("(f|op)"\\s*:\\s*":?|:(f|invoke)\\s+:)(${f})["\\s,}]`).test(text);
  if (calls("poll") && calls("send|assign|subscribe")) return true;
  return /[":]poll\b/.test(text) && /\{[^{}[\]]{1,200}\[\s*\[\s*"?\d/.test(text);
}

/** Detects the checker for a history if the user chose none. */
function checkerOf(file: string): ChosenChecker {
  // Without its zero bytes, ASCII text in UTF-16 looks the same.
  const text = readStart(file, 262_144).toString("latin1").replaceAll("\0", "");
  const [, model = ""] = /^\{"whitewater".*"model":"([\w-]+)"/.exec(text) ?? [];
  if (isOwnChecker(model)) return { checker: model, options: {} };
  if (model === "" && isLog(text)) return { checker: "partitioned-log", options: {} };
  // In Whitewater's own files, only the function counts, because a value may look like anything.
  const sign = model === "" ? transaction : /"f"\s*:\s*"txn"/;
  return { checker: sign.test(text) ? transactions : linearizable, options: {} };
}
