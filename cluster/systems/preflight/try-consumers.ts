import { setTimeout as sleep } from "node:timers/promises";
import { checkers, type Op } from "porcupine-ts";
import { messageOf } from "porcupine-ts/internal";
import { isGone } from "../../../workloads/src/clients/generators/feed-events.ts";
import { LogConsumers } from "../../../workloads/src/clients/generators/log-consumers.ts";
import { finalLogReads } from "../../../workloads/src/clients/generators/log-reads.ts";
import { checksFor, type ModelName, models } from "../../../workloads/src/models/models.ts";
import { InputError, WrongResponseError } from "../../interfaces/errors.ts";
import type { Invocation } from "../../interfaces/system.ts";
import { operationsOf, type SystemFile } from "../system-file.ts";
import { feedScript } from "./feed-script.ts";
import type { FirstCheck } from "./first-check.ts";

const budget = { stepsMax: Infinity, configurationsMax: Infinity, shouldStop: () => false };
const pauseMs = 50;

/**
 * The preflight check of a log or a feed. Positions and the sizes of polls are unpredictable, so it records a short history through one node,
 * and runs the checker on it. Null if that passes, and otherwise the reason why the system did not serve.
 */
export async function tryConsumers(options: FirstCheck, round: number): Promise<string | null> {
  const { system, nodes, ask, signal, onStep } = options;
  const node = nodes[(round - 1) % nodes.length] ?? "";
  const untilMs = performance.now() + system.timeouts.startMs;
  const consumers = new LogConsumers();
  const ops: Op[] = [];
  const { hasWatchers } = models[system.model as ModelName];
  const steps = hasWatchers ? feedScript(round, system) : script(round, consumers, system);
  for (let step = steps.next(); !step.done;) {
    const { awaits, ...invocation }: Invocation & { readonly awaits?: string } = step.value;
    const answered = await ask(node, invocation);
    signal.throwIfAborted();
    const { type, error, value } = answered.completion;
    const opening = ops.findLast(({ f }) => f === "assign" || f === "subscribe")?.f;
    const question = JSON.stringify([opening, invocation, value]).replaceAll(`first-${round}`, "");
    onStep?.(question, node, invocation, answered);
    if (isGone(answered.completion) && Object(invocation.value).after)
      throw new InputError(
        `${system.placeOf(["operations"])}: watch: the feed refused to resume from the position that it had just returned. The model ${system.model} needs a feed that can resume`,
      );
    if (type !== "ok") return `${invocation.f}: ${type} "${error}" from ${node}`;
    for (const line of [{ type: "invoke" } as const, { type, value }])
      ops.push({ ...invocation, ...line, process: 0, index: ops.length, time: ops.length });
    check(system, ops, invocation.f);
    consumers.observe(0, invocation, answered.completion);
    step = steps.next(value);
    if (step.value?.f !== "poll") continue;
    const goal = hasWatchers ? `deliver ${awaits ?? "the last write"}` : "reach the last offset";
    if (performance.now() > untilMs) return `polls through ${node} did not ${goal}`;
    await sleep(pauseMs);
  }
  check(system, ops);
  return null;
}

function* script(
  round: number,
  consumers: LogConsumers,
  system: SystemFile,
): Generator<Invocation, void, unknown> {
  const functions = operationsOf(system);
  // A compacted topic may reject a message without a key.
  const message = (name: string) => (system.checkOptions["compaction"] ? `${name}=${name}` : name);
  const group = `first-${round}`;
  const keys = [`${group}a`, `${group}b`];
  for (const key of keys) yield { f: "offsets", key };
  for (const [at, key] of [...keys, ...keys].entries())
    yield { f: "send", key, value: message(`m${at}`) };
  yield { f: "assign", value: { keys, seek: "end" } };
  if (functions.includes("txn"))
    yield {
      f: "txn",
      value: [["poll"], ...keys.map((key, at) => ["send", key, message(`t${at}`)])],
    };
  if (functions.includes("subscribe")) yield { f: "subscribe", value: { keys, group } };
  for (const read of finalLogReads(keys, consumers, functions).flat()) yield* read.steps(0);
  if (functions.includes("crash")) yield { f: "crash" };
}

/** Throws if the history has an anomaly or a malformed response. `f` is its last operation. Without `f`, it must be complete. */
function check(system: SystemFile, ops: readonly Op[], f?: string): void {
  const { placeOf, model, consistency, checkOptions } = system;
  const [promised] = checksFor(model as ModelName, consistency);
  const options = { ...Object(promised).options, ...checkOptions };
  let problem: string | undefined;
  try {
    // A copy, because checkers cache what they derive from an array.
    const result = checkers[model]?.check([...ops], options, budget);
    // The group polls only in the final reads, so a correct system is `vacuous` here.
    const isComplete = result?.verdict !== "unknown" && Number(result?.stats?.["polled"]) > 0;
    if (result?.verdict !== "invalid" && (f !== undefined || isComplete)) return;
    problem = result?.summary;
  } catch (error) {
    problem = messageOf(error);
  }
  const last = `The last response, to ${ops.at(-1)?.f}, was ${JSON.stringify(ops.at(-1)?.value)?.slice(0, 500)}`;
  throw new WrongResponseError(
    `${placeOf(["operations"])}: with one client and no faults: ${problem} (model ${model}). ${last}`,
  );
}
