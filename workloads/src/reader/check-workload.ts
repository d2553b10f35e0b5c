import type { NodeOptions } from "../../../cluster/interfaces/program.ts";
import { isPath } from "../custom-check.ts";
import { lengthMax, lengthOf } from "../transaction-length.ts";
import { customModel, hasFinalReads } from "../workload-model.ts";
import { type Diagnostic, unexpected } from "../yaml/diagnostic.ts";
import { withDefaults } from "../yaml/schema.ts";
import { durationIn, rateIn } from "../yaml/units.ts";
import { listIn, type Mapping, mappingIn } from "../yaml/yaml-source.ts";
import { writtenOption } from "./check-entries.ts";
import { checkLogPatterns } from "./check-log-patterns.ts";
import { checkRules } from "./check-rules.ts";
import { findModel, isCustom } from "./clients-model.ts";
import { checkClientsMax } from "./load/check.ts";
import { loadKeys } from "./load/schema.ts";
import { operationsIn, type WrittenOperation } from "./operation-lists.ts";
import { nodesMax, type RegisteredSystem, type Registries } from "./registries.ts";
import { checkEventKinds } from "./trigger.ts";

/**
 * Checks the workload rules that a schema cannot express: keys that must be consistent with each other.
 *
 * Takes the file's value whether or not it is well-formed, so that all mistakes are reported at once. Values that do not match
 * the schema are skipped here.
 */
export function* checkWorkload(written: unknown, registries: Registries): Generator<Diagnostic> {
  const load = withDefaults(mappingIn(written), loadKeys);
  const { system: name, duration, timeout } = load;
  const system = registries.systems.get(name as string);
  yield* checkModel(load, system, registries);
  yield* checkService(load, registries);
  yield* checkLogPatterns(load);
  yield* checkRules(load["check"], [...new Set(Object.values(system?.models ?? {}).flat())]);
  if (system !== undefined) yield* checkSystem(load, system);
  for (const [at, { until }] of listIn(load["phases"]).map(mappingIn).entries())
    yield* checkEventKinds(until, ["phases", at, "until"], system?.events);
  if (system?.openSuite) yield* checkSuiteLoad(mappingIn(written));
  yield* checkRate(load);
  yield* checkHeldLocks(load);
  yield* checkTransactions(load, registries, system?.transactionKeysMax);
  const durationMs = durationIn(duration);
  if (durationMs === 0 || Number(durationMs) > 24 * 3_600_000) {
    yield unexpected(["duration"], "more than 0s, at most 24h", duration);
  }
  if (durationIn(timeout) === 0) yield unexpected(["timeout"], "more than 0s", timeout);
  yield* checkClientsMax(load, []);
}

function* checkSuiteLoad(written: Mapping): Generator<Diagnostic> {
  for (const name of ["rate", "fitRate", "groups", "phases"].filter((key) => written[key])) {
    const message = `${name}: does not apply, because the command in the system's \`load\` sends all requests. Remove it`;
    yield { path: [name], message, at: "key" };
  }
  const at = listIn(written["check"]).findIndex((one) => mappingIn(one)["checker"] === "liveness");
  if (at >= 0) yield unexpected(["check", at], "a check that sends no requests", "liveness");
}

function checkHeldLocks({ heldLocks, operations }: Mapping): Diagnostic[] {
  if (!heldLocks || listIn(operations).some((one) => mappingIn(one)["f"] === "acquire")) return [];
  const message = "heldLocks: needs the operation `acquire` of the model mutex or fenced-lock";
  return [{ path: ["heldLocks"], message, at: "key" }];
}

/** A check cannot require a higher rate than the clients send. */
function* checkRate({ rate, check, groups, phases }: Mapping): Generator<Diagnostic> {
  if (groups !== undefined || phases !== undefined) return;
  for (const [at, { rateAtLeast }] of listIn(check).map(mappingIn).entries()) {
    if ((rateIn(rateAtLeast) ?? 0) <= (rateIn(rate) ?? Number.POSITIVE_INFINITY)) continue;
    const expected = `at most the workload's rate (${rate})`;
    yield unexpected(["check", at, "rateAtLeast"], expected, rateAtLeast);
  }
}

/** The system and the operations must match the clients' model: `model`, or the first built-in model of a check. */
function* checkModel(
  written: Mapping,
  system: RegisteredSystem | undefined,
  { models }: Registries,
): Generator<Diagnostic> {
  const checks = listIn(written["check"]).map(mappingIn);
  const at = findModel(checks);
  const isOwn = typeof written["model"] === "string";
  const supported = Object.keys(system?.models ?? {});
  const isCustomOnly = supported.includes(customModel);
  if (at < 0 && !isOwn && !isCustomOnly) {
    const message =
      "check: the workload has no model; set model, or add a check that has one, such as linearizable";
    if (Array.isArray(written["check"]) && !checks.some(isCustom))
      yield { path: ["check"], message };
    return;
  }
  const model = String((isOwn ? written["model"] : checks[at]?.["model"]) ?? customModel);
  const path = isOwn ? ["model"] : ["check", at, "model"];
  if (system !== undefined && !supported.includes(model) && models.has(model)) {
    const expected = isCustomOnly
      ? `the path of a custom model, because ${system.name} has no built-in model`
      : `a model that ${system.name} supports: ${supported.join(", ")}`;
    yield unexpected(path, expected, model, supported);
  }
  const functions = system?.models[model] ?? models.get(model)?.functions;
  if (functions === undefined) return;
  const owner = isCustomOnly ? `system ${system?.name}` : `model ${model}`;
  for (const { operation, path } of operationsIn(written)) {
    const { f } = operation;
    if (typeof f !== "string" || functions.includes(f)) continue;
    yield unexpected([...path, "f"], `one of ${functions.join(", ")} (${owner})`, f, functions);
  }
  const { readEveryKey } = mappingIn(written["after"]);
  if (readEveryKey === true && !hasFinalReads(model, functions, system?.customOperations)) {
    const why = isCustomOnly
      ? "no operation of the system has final: true"
      : `model ${model} has no read operation on this system`;
    yield unexpected(["after", "readEveryKey"], `false, because ${why}`, true);
  }
}

/** The `service` checker checks only its limits, and none of them has a default. */
function* checkService({ check }: Mapping, { checkers }: Registries): Generator<Diagnostic> {
  const bounds = Object.keys(checkers.get("service")?.options ?? {})
    .filter((option) => option !== "phase")
    .map(writtenOption);
  for (const [at, written] of listIn(check).map(mappingIn).entries()) {
    if (written["checker"] !== "service" || bounds.some((bound) => bound in written)) continue;
    const message = `check[${at}]: expected at least one of ${bounds.join(", ")}, got none`;
    yield { path: ["check", at], message };
  }
}

function* checkSystem(
  { options: given, nodes, groups }: Mapping,
  { name, nodeCounts, options: schemas, findOptionProblem, takesMode }: RegisteredSystem,
): Generator<Diagnostic> {
  for (const [at, { mode }] of listIn(groups).map(mappingIn).entries()) {
    const message = `mode: no request of the system ${name} uses the variable \`mode\``;
    if (mode !== undefined && !takesMode)
      yield { path: ["groups", at, "mode"], message, at: "key" };
  }
  const options = withDefaults(mappingIn(given) as NodeOptions, schemas);
  const isWellFormed = Object.entries(options).every(
    ([name, value]) => typeof value === typeof schemas[name]?.default,
  );
  // The schema reports malformed options.
  const problem = isWellFormed ? findOptionProblem(options) : null;
  if (problem !== null) {
    yield unexpected(["options", problem.option], problem.expected, options[problem.option]);
  }
  // If every size is allowed, the schema already reports the limit.
  if (typeof nodes === "number" && nodeCounts.length < nodesMax && !nodeCounts.includes(nodes)) {
    const [least = 1] = nodeCounts;
    const isRange = nodeCounts.length > 2 && nodeCounts.every((count, at) => count === at + least);
    const sizes = isRange ? `${least} to ${nodeCounts.at(-1)}` : nodeCounts.join(" or ");
    yield unexpected(["nodes"], `${sizes} for system ${name}`, nodes);
  }
}

/** Checks the keys that only transactions may use, and that the checks support the clients' operations. */
function* checkTransactions(
  workload: Mapping,
  { checkers }: Registries,
  keysMax: number = lengthMax,
): Generator<Diagnostic> {
  const { check, model } = workload;
  const written = operationsIn(workload);
  for (const operation of written) yield* checkOperation(operation, keysMax);
  const hasTransactions = written.some(({ operation }) => operation["f"] === "txn");
  const checks = listIn(check).map(mappingIn);
  for (const [at, { checker, total = 0, model: checked }] of checks.entries()) {
    const { linearizes, functions } = checkers.get(String(checker)) ?? {};
    const isOfSingle = (linearizes && !isPath(checked)) || functions?.includes("txn") === false;
    const path = ["check", at, "checker"];
    if (hasTransactions && isOfSingle) {
      yield unexpected(path, "transactions, the checker for txn operations", checker);
    } else if (!hasTransactions && functions?.every((f) => f === "txn")) {
      const fitting = checkers.has(String(model)) ? String(model) : "linearizable";
      yield unexpected(path, `${fitting}, because the workload has no txn operation`, checker);
    } else if (checker === "bank" && total !== 0) {
      yield unexpected(["check", at, "total"], "0, because all accounts start at 0", total);
    }
  }
}

function* checkOperation(
  { operation, path }: WrittenOperation,
  keysMax: number,
): Generator<Diagnostic> {
  const { f, length } = operation;
  if (f !== "txn") {
    for (const key of ["length", "shape"].filter((name) => name in operation)) {
      const message = `${path.at(-2)}[${path.at(-1)}]: ${key} applies only to txn, but the operation is ${f}`;
      yield { path: [...path, key], message, at: "key" };
    }
  } else if (typeof length === "number" || typeof length === "string") {
    const [least, most] = lengthOf({ length });
    if (least < 1 || most < least || most > keysMax) {
      const expected = `1 to ${keysMax} keys, with the smaller number first`;
      yield unexpected([...path, "length"], expected, length);
    }
  }
}
