// A journey is a named list of steps that one client runs in order. Each step becomes a custom operation of the system file.
import type { Diagnostic, Path } from "../../workloads/src/yaml/diagnostic.ts";
import type { YamlSource } from "../../workloads/src/yaml/yaml-source.ts";
import { variablesIn } from "./compile-template.ts";
import { modelFunctions, writtenOperations } from "./custom-operations.ts";
import type { OperationConfig, SystemConfig } from "./system-config.ts";
import { isBuiltInName, sessionNames } from "./template-names.ts";

function stepsIn({ journeys = {} }: SystemConfig) {
  return Object.entries(journeys).flatMap(([journey, steps]) => {
    // A journey is chosen as a whole, so its steps have one weight.
    const weight = steps.find((step) => step.weight !== undefined)?.weight ?? 1;
    return steps.map(({ name, ...keys }, at) => ({
      name,
      keys,
      weight,
      path: ["journeys", journey, at],
      later: steps.slice(at + 1).map((step) => step.name),
    }));
  });
}

/** The rules that must hold before the steps can join the operations. */
export function* checkJourneys(written: SystemConfig): Generator<Diagnostic> {
  const taken = new Set([
    ...writtenOperations(written).map(([f]) => f),
    ...modelFunctions(written),
  ]);
  for (const { name, keys, weight, path, later } of stepsIn(written)) {
    if (taken.has(name)) {
      const message = `name: ${name} is already the name of an operation or a step. Choose another name`;
      yield { path: [...path, "name"], message };
    } else if (isBuiltInName(name) || sessionNames(written).includes(name)) {
      const message = `name: a step called ${name} would hide the variable \`${name}\` of the templates. Choose another name`;
      yield { path: [...path, "name"], message };
    }
    taken.add(name);
    yield* checkCommand(keys, path);
    for (const [key, source] of Object.entries(keys)) {
      if (key === "run") continue;
      // The checks come after the call, so they can use the step's own result.
      const missing = key === "eventually" || key === "effects" ? later : [name, ...later];
      const used = variablesIn(source).find((one) => missing.includes(one) && !isBuiltInName(one));
      const message = `${name}: needs the result of ${used}, which is a cycle. A step can use only the steps before it`;
      if (used !== undefined) yield { path: [...path, key], message };
    }
    if ((keys.weight ?? weight) === weight) continue;
    const message = `weight: applies to the whole journey, and an earlier step sets it to ${weight}. Remove one of them`;
    yield { path: [...path, "weight"], message };
  }
}

/** A command only prepares objects, so no lookup checks it. */
const commandDefaults = { value: "${body}", readOnly: false, eventually: false };
const commandKeys = ["args", "in", "run", "env", "value", "key", "weight"];

function* checkCommand(step: OperationConfig, path: Path): Generator<Diagnostic> {
  if ((step.in ?? step.run ?? step.env) === undefined) return;
  if (step.in === undefined || step.run === undefined)
    yield { path, message: "a command step needs both `in` and `run`" };
  else
    for (const key of Object.keys(step).filter((one) => !commandKeys.includes(one))) {
      const message = `${key}: does not apply to a command step, which has name, ${commandKeys.join(", ")}`;
      yield { path: [...path, key], message, at: "key" };
    }
}

/** Adds each step to `operations`, so that all rules for operations apply to it. A mistake is still reported at the step. */
export function withSteps<Source extends YamlSource>(source: Source): Source {
  const written = source.value as SystemConfig;
  const steps = stepsIn(written);
  if (steps.length === 0) return source;
  const own = writtenOperations(written);
  const added = steps.map(({ name, keys, weight }) => [
    name,
    { ...(keys.run && commandDefaults), ...keys, weight },
  ]);

  function placeOf(path: Path): Path {
    const [key, f, ...rest] = path;
    if (key !== "operations") return path;
    const step = steps.find(({ name }) => name === f);
    if (step !== undefined) return [...step.path, ...rest];
    return own.length === 0 ? ["journeys"] : path;
  }
  const locate: YamlSource["locate"] = (finding) => {
    const path = placeOf(finding.path);
    const message = finding.message.replace(`${finding.path.join(".")}:`, `${path.join(".")}:`);
    return source.locate({ ...finding, path, message });
  };
  return {
    ...source,
    value: { ...written, operations: Object.fromEntries([...own, ...added]) },
    locate,
  };
}
