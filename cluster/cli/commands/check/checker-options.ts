import { type Checker, type CheckOptions, checkers, models } from "porcupine-ts";
import { parseJsonOr } from "porcupine-ts/internal";
import { isPath } from "../../../../workloads/src/custom-check.ts";
import { InputError } from "../../../interfaces/errors.ts";

/** Splits `NAME=VALUE`. `example` shows the flag's form in the error. */
export function splitPair(flag: string, pair: string, example: string): [string, string] {
  const [, name, value] = /^([^=]+)=(.+)$/s.exec(pair) ?? [];
  if (name !== undefined && value !== undefined) return [name.trim(), value];
  throw new InputError(`${flag} takes NAME=VALUE, such as ${example}, got ${pair}`);
}

/** Parses a flag's value as JSON, or otherwise takes it as a string: `42`, `[1,2]`, `abc`. */
export function parseValue(text: string): unknown {
  return text === "nil" ? null : parseJsonOr(text, text);
}

/** Returns a function that parses the `--option` flags for a checker, once for each checker. */
export function checkerOptions(
  flags: readonly string[],
): (checker: string) => Promise<CheckOptions> {
  const pairs = flags.map((pair) => splitPair("--option", pair, "settled=5s"));
  const parsed = new Map<string, Promise<CheckOptions>>();
  return async (name) => {
    // A custom checker takes any options.
    if (isPath(name))
      return Object.fromEntries(pairs.map(([key, text]) => [key, parseValue(text)]));
    const checker = checkers[name];
    if (pairs.length === 0 || checker === undefined) return {};
    if (!parsed.has(name)) parsed.set(name, parseOptions(checker, pairs));
    return (await parsed.get(name)) ?? {};
  };
}

/** Options have the names, units and schemas that they have in a workload's `check`. */
async function parseOptions(
  checker: Checker,
  pairs: readonly (readonly [string, string])[],
): Promise<CheckOptions> {
  // Loaded lazily, so that a check without options starts quickly.
  const { checkSchema, parseCheck, writtenOption } = await import(
    "../../../../workloads/src/reader/check-entries.ts"
  );
  const { findSchemaProblems } = await import("../../../../workloads/src/yaml/schema-problems.ts");
  const { didYouMean } = await import("../../../../workloads/src/yaml/diagnostic.ts");
  const namesOf = ({ options }: Checker): string[] => Object.keys(options).map(writtenOption);
  const known = namesOf(checker);
  const written: Record<string, unknown> = {};
  for (const [name, text] of pairs) {
    const schema = Object.values(checker.options)[known.indexOf(name)];
    if (schema === undefined) {
      if (name === "initial") throw new InputError(`pass the initial value as --initial ${text}`);
      const owners = Object.values(checkers).filter((one) => namesOf(one).includes(name));
      const has = known.length === 0 ? "it has no options" : `it has ${known.join(", ")}`;
      const hint =
        owners.length === 0
          ? didYouMean(name, known)
          : `. Pass --checker ${owners.map((one) => one.name).join(" or ")}.`;
      throw new InputError(`checker ${checker.name} has no option ${name}: ${has}${hint}`);
    }
    const value = parseValue(text);
    const isList = "type" in schema && schema.type === "array" && !Array.isArray(value);
    written[name] = isList ? text.split(",").map((part) => parseValue(part.trim())) : value;
  }
  const check = { ...written, checker: checker.name };
  const [problem] = findSchemaProblems(
    check,
    checkSchema({
      checkers: new Map([[checker.name, { ...checker, required: [] }]]),
      models: new Map(Object.entries(models)),
      systems: new Map(),
      faults: new Map(),
      schedules: new Map(),
    }),
  );
  if (problem !== undefined) throw new InputError(`--option ${problem.message}`);
  return parseCheck(check, { known: checker.options, durationMs: Number.NaN }).options;
}
