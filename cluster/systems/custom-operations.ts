import { models as sequentialModels } from "porcupine-ts";
import { isReadOnly } from "porcupine-ts/internal";
import { isPath } from "../../workloads/src/custom-check.ts";
import { type ModelName, models } from "../../workloads/src/models/models.ts";
import {
  type Diagnostic,
  didYouMean,
  problemAt,
  unexpected,
} from "../../workloads/src/yaml/diagnostic.ts";
import type { CustomArgument, CustomOperations } from "../interfaces/custom-operations.ts";
import { whyNotReplayable } from "../interfaces/exploration.ts";
import { mapValues } from "../interfaces/utilities/callbacks.ts";
import { customKeys } from "./schema/custom-keys.ts";
import type { ArgumentConfig, OperationConfig, ReadConfig, SystemConfig } from "./system-config.ts";

/** The built-in models of a system file. */
export function builtInModels({ model = [] }: SystemConfig): ModelName[] {
  return [model].flat().filter((name) => !isPath(name)) as ModelName[];
}

/** The operations of a system file by name, whichever form `operations` has. */
export function writtenOperations({ operations }: SystemConfig): [string, OperationConfig][] {
  if (Array.isArray(operations)) return operations.map((f) => [f, {}]);
  return Object.entries(operations).map(([f, written]) => [
    f,
    Array.isArray(written) ? { requests: written, isList: true } : (written ?? {}),
  ]);
}

export function writtenReads({ explore }: SystemConfig): ReadConfig[] {
  return (explore?.reads ?? []).map((one) => (typeof one === "string" ? { http: one } : one));
}

export function modelFunctions(written: SystemConfig): string[] {
  const all = builtInModels(written).flatMap((name) => Object.keys(models[name].operations));
  return [...new Set(all)];
}

export function parseCustomOperations(written: SystemConfig): CustomOperations {
  const builtIn = modelFunctions(written);
  const custom = writtenOperations(written).filter(([f]) => !builtIn.includes(f));
  const journeys = new Map(
    Object.entries(written.journeys ?? {}).flatMap(([name, all]) => {
      const journey = { name, steps: all.map((step) => step.name) };
      return journey.steps.map((f) => [f, { journey }]);
    }),
  );
  return new Map(
    custom.map(([f, { args = {}, readOnly, final = false, key = true, weight = 1, ...rest }]) => [
      f,
      {
        args: mapValues(args, parseArgument),
        hasKey: key,
        isReadOnly: readOnly ?? (final || isNamedLikeRead(f)),
        isFinal: final,
        weight,
        ...(rest.idempotent && { isIdempotent: true }),
        ...(rest.ambiguousOk && { isOkAmbiguous: true }),
        ...(written.users && { hasUser: true }),
        ...(rest.as && { as: rest.as }),
        ...(rest.run && { isCommand: true }),
        ...journeys.get(f),
      },
    ]),
  );
}

function parseArgument(written: ArgumentConfig): CustomArgument {
  if (written === "unique" || written === "process") return { kind: written };
  if (typeof written === "string") {
    const [least = 0, most = 0] = written.split("..").map(Number);
    return { kind: "range", least, most };
  }
  if (typeof written !== "object" || !("from" in written))
    return { kind: "choice", choices: [written].flat() };
  const [f = "", ...path] = written.from.split(".");
  return { kind: "earlier", f, path, ...(written.anyUser && { isOfAnyUser: true }) };
}

/** Outside a log or a feed, names such as `assign`, `subscribe` and `compact` usually mean a write. */
function isNamedLikeRead(f: string): boolean {
  return isReadOnly({ f }) && f !== "compact" && !(f in models["partitioned-log"].operations);
}

/** Each operation belongs to the model, or is clearly meant as a custom operation. A misspelled name is neither. */
export function* checkOperationNames(written: SystemConfig): Generator<Diagnostic> {
  const { model, operations, client, check } = written;
  const functions = modelFunctions(written);
  const all = writtenOperations(written);
  const customKeysOf = (one: OperationConfig) =>
    [...Object.keys(customKeys), "eventually"].filter((name) => name in one);
  if (
    model === undefined &&
    (check ?? written.explore) === undefined &&
    !all.some(([, one]) => customKeysOf(one)[0])
  ) {
    const message = `missing key model: expected one of ${Object.keys(models).join(", ")}, or the path of a custom model. A system with only custom operations needs \`check\` instead`;
    yield { path: [], message };
  }
  // A built-in checker would take an operation with such a name for that of a model.
  const taken = Object.values(sequentialModels).flatMap((one) => one.functions);
  for (const [at, [f, operation]] of all.entries()) {
    const path = ["operations", Array.isArray(operations) ? at : f];
    const [first] = customKeysOf(operation);
    if (functions.includes(f)) {
      const message = `${first}: applies only to custom operations, but ${f} is an operation of the model ${model}`;
      if (first !== undefined) yield { path: [...path, first], message, at: "key" };
    } else if (functions.length > 0 && (first === undefined || taken.includes(f))) {
      const advice = taken.includes(f)
        ? "To declare a custom operation, choose a name that no built-in model uses"
        : `To declare a custom operation, write ${f}: { readOnly: true } or ${f}: { readOnly: false } in a mapping`;
      const message = `operations: the model ${model} has ${functions.join(", ")}, got ${f}${didYouMean(f, functions) || `. ${advice}`}`;
      yield { path, message, at: "key" };
    } else if (f === "txn" || (client !== undefined && (f === "status" || f === "close"))) {
      const message = `operations: Whitewater uses the name ${f} itself. Choose another name`;
      yield { path, message, at: "key" };
    }
    const problem = written.explore && whyNotReplayable(f);
    if (problem) yield { path, message: `operations: ${problem}`, at: "key" };
  }
}

export function* checkCustomOperations(written: SystemConfig): Generator<Diagnostic> {
  const custom = parseCustomOperations(written);
  const names = writtenOperations(written).map(([f]) => f);
  for (const [f, { args, isFinal, isReadOnly }] of custom) {
    if (isFinal && !isReadOnly) {
      yield unexpected(["operations", f, "readOnly"], "true for a final read", false);
    }
    for (const [name, argument] of Object.entries(args)) {
      const path = ["operations", f, "args", name];
      const problem = findProblem(f, argument, custom, names);
      if (problem !== null) yield { path, message: `${name}: ${problem}` };
      if (name !== "result") continue;
      const message = "args: `result` is the name of the operation's result. Choose another name";
      yield { path, message, at: "key" };
    }
  }
  if (names.every((f) => custom.get(f)?.weight === 0))
    yield problemAt(["operations"], "expected at least one operation with a weight above 0");
}

function findProblem(
  user: string,
  argument: CustomArgument,
  custom: CustomOperations,
  names: readonly string[],
): string | null {
  if (argument.kind === "range" && argument.least > argument.most) {
    return "expected a range with the smaller number first";
  }
  if (argument.kind !== "earlier") return null;
  const { f, path } = argument;
  if (!names.includes(f)) {
    return `expected one of the operations ${names.join(", ")}, got ${f}${didYouMean(f, names)}`;
  }
  const fields = [...Object.keys(custom.get(f)?.args ?? {}), "result"];
  if (custom.has(f) && !fields.includes(path[0] ?? "")) {
    return `${f} has ${fields.join(", ")}, got ${path[0]}${didYouMean(path[0], fields)}`;
  }
  // A set also visits the entries that are added during the loop.
  const needed = new Set([f]);
  for (const one of needed) {
    const { steps = [] } = custom.get(one)?.journey ?? {};
    // Another journey starts only when all its steps have their values.
    const end = steps.includes(user) && steps.includes(f) ? steps.indexOf(one) : steps.length;
    for (const step of steps.slice(0, end)) needed.add(step);
    for (const other of Object.values(custom.get(one)?.args ?? {})) {
      if (other.kind === "earlier") needed.add(other.f);
    }
  }
  return needed.has(user) ? `${user} could never run, because it needs an earlier ${user}` : null;
}
