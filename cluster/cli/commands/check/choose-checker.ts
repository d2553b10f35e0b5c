import { type CheckOptions, checkers, isolationLevels, keyAssumptions, models } from "porcupine-ts";
import { InputError } from "../../../interfaces/errors.ts";
import { checkName, findByName } from "../../../run/planning/find-by-name.ts";
import { readStart } from "./open-history.ts";

export type CheckerFlags = {
  readonly checker?: string;
  readonly model?: string;
  readonly consistency?: string;
  /** Comma-separated names. */
  readonly assume?: string;
};

export type ChosenChecker = { readonly checker: string; readonly options: CheckOptions };

const linearizable = "linearizable";
const transactions = "transactions";
/** Elle's names for the transaction checker, by value type. Whitewater detects the type itself. */
const alsoTransactions: ReadonlySet<unknown> = new Set(["list-append", "rw-register"]);

/**
 * The checker that the flags select; null if the history should decide. Throws an `InputError` for unknown names and
 * incompatible flags.
 */
export function chooseChecker(flags: CheckerFlags): ChosenChecker | null {
  const { model, consistency, assume } = flags;
  const isElle = alsoTransactions.has(flags.checker) || alsoTransactions.has(model);
  const isolation = consistency !== undefined || assume !== undefined;
  const known = Object.keys(checkers);
  const named =
    isElle || flags.checker === undefined ? undefined : checkName("checker", flags.checker, known);
  if (isolation && named !== undefined && named !== transactions) {
    throw new InputError(`--consistency and --assume need --checker transactions, got ${named}`);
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

/** Whether a model is checked only by the checker of the same name, as `bank` and `znodes` are. */
function isOwnChecker(model: string): boolean {
  return Object.hasOwn(checkers, model) && !Object.hasOwn(models, model);
}

function isolationOptions({ consistency, assume }: CheckerFlags): CheckOptions {
  const assumptions = Object.keys(keyAssumptions);
  return {
    ...(consistency !== undefined && {
      consistency: checkName("isolation level", consistency, isolationLevels),
    }),
    ...(assume !== undefined && {
      assume: assume.split(",").map((name) => checkName("assumption", name.trim(), assumptions)),
    }),
  };
}

/** Matches a transaction's function in every format that has transactions. */
const transaction = /"f"\s*:\s*"txn"|:f\s+:txn\b/;

/** Detects the checker for a history if the user chose none. */
export function checkerOf(file: string): ChosenChecker {
  const text = readStart(file, 65_536).toString("latin1");
  const [, model = ""] = /^\{"whitewater".*"model":"([\w-]+)"/.exec(text) ?? [];
  if (isOwnChecker(model)) return { checker: model, options: {} };
  return { checker: transaction.test(text) ? transactions : linearizable, options: {} };
}
