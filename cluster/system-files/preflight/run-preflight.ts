import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { isReadOnly, isServed } from "porcupine-ts";
import { withCustomOperations } from "../../../workloads/clients/generators/custom.ts";
import type { PreflightStep } from "../../../workloads/model-entry.ts";
import { type ModelEntry, type ModelName, models } from "../../../workloads/models.ts";
import { customModel } from "../../../workloads/workload-model.ts";
import { ClusterError, InputError } from "../../interfaces/errors.ts";
import type { NodeName } from "../../interfaces/node-env.ts";
import { durationText, raiseTimeout } from "../../interfaces/timeouts.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";
import { operationsOf, type System } from "../system.ts";
import type { Answered, FirstCheck, Numbering, SendOperation } from "./first-check.ts";
import { Rejections } from "./rejections.ts";
import { tryConsumers } from "./try-consumers.ts";

/** How long a store may take to show a write on every node, unless `timeouts.operation` is longer. */
const showsWithinMs = scaled(5_000);
const pauseMs = 200;
/** Some followers answer every write with an unknown outcome, so a mismatch that keeps recurring is real. */
const excusesMax = 2;
const excused = "a write had an unknown outcome";

/** The limit of one operation. It is longer than under load, because the system or a client may still be warming up. */
export function operationLimitMs({ client, timeouts }: System): number {
  return Math.max(scaled(client.kind === "program" ? 10_000 : 2_000), timeouts.operationMs ?? 0);
}

/**
 * Runs each operation on its own, alternating between two keys, and compares each response with the model. Then reads back
 * through each node. This keeps a wrong mapping from becoming a verdict on the store.
 *
 * Throws an `InputError` with the location in the system file if a response does not match the mapping, and a `ClusterError`
 * if no write is served in time.
 */
export async function runPreflight(options: FirstCheck): Promise<void> {
  const { system, signal, numbering = { rounds: 0, values: 0 } } = options;
  const untilMs = performance.now() + system.timeouts.startMs;
  const unserved = new Map<string, number>();
  const rejections = options.sendsCustomWrites ? new Rejections(options) : undefined;
  const seen = { hasTimeouts: false, hasErrorStatus: false };
  let isInDoubt = false;
  let excuses = 0;
  const ask: SendOperation = async (node, invocation) => {
    const answered = await options.ask(node, invocation);
    rejections?.note(invocation, answered);
    const { completion, outcome, isTimeout = false } = answered;
    seen.hasTimeouts ||= isTimeout;
    if (outcome?.kind === "answer" && !isServed(completion))
      seen.hasErrorStatus ||= Number(outcome.status) >= 400;
    isInDoubt ||= completion.type === "info" && !isReadOnly(invocation);
    return answered;
  };
  for (;;) {
    numbering.rounds += 1;
    signal.throwIfAborted();
    isInDoubt = false;
    const reason = await runScript({ ...options, ask }, numbering).catch((error: unknown) => {
      // A write with an unknown outcome goes to the next node too, so it may have run twice. The next round has new keys.
      if (error instanceof InputError && isInDoubt && ++excuses <= excusesMax) return excused;
      throw error;
    });
    if (reason === null) return;
    if (reason === excused) continue;
    rejections?.endRound(reason);
    for (const one of reason.split("\n")) unserved.set(one, (unserved.get(one) ?? 0) + 1);
    if (performance.now() > untilMs) throw notServed(system, unserved, seen);
    await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
  }
}

/** A step of a script, with the write that precedes it on its key, and the nodes to try in order. */
type PlannedStep = {
  readonly question: string;
  readonly key: string;
  readonly step: PreflightStep;
  readonly before: string;
  readonly nodes: readonly NodeName[];
  /** The results that it may return. Null: any response will do, because the checks of the run compare the replicas. */
  readonly accepted: readonly unknown[] | null;
};

/** The last successful step of each key. */
type Served = Map<string, { readonly node: NodeName; readonly result: unknown }>;

/** Null if everything matched the model. Otherwise the reason why the store did not serve. */
async function runScript(options: FirstCheck, numbering: Numbering): Promise<string | null> {
  const round = numbering.rounds;
  const { ask, run } = customSteps(options, numbering);
  if (models[options.system.model as ModelName]?.hasConsumers)
    return (await tryConsumers({ ...options, ask }, round)) ?? run();
  const served: Served = new Map();
  for (const planned of options.system.model === customModel ? [] : planSteps(options, round)) {
    const reason = await doStep({ ...options, ask }, planned, served);
    if (reason !== null) return reason;
  }
  return run();
}

const caller = { process: 0, thread: 0 };

/**
 * Sends each custom operation once, after those that provide its arguments. Any result is accepted, because no model predicts
 * it. `ask` is for the steps of a built-in model, which may provide arguments too.
 */
function customSteps(options: FirstCheck, numbering: Numbering) {
  const { system, nodes, signal, onStep, sendsCustomWrites = false } = options;
  const round = numbering.rounds;
  const generator = withCustomOperations({ build: ({ f }) => ({ f }) }, system.customOperations, {
    rng: createRng(round),
    // The form is that of a run, because a template may take the value apart.
    uniqueValue: () => `v${9_000_100 + ++numbering.values}`,
  });
  const ask: SendOperation = async (node, invocation) => {
    const answered = await options.ask(node, invocation);
    generator.observe?.(caller, invocation, answered.completion);
    return answered;
  };
  const unsent = new Set(
    [...system.customOperations].flatMap(([f, one]) =>
      one.isReadOnly || sendsCustomWrites ? f : [],
    ),
  );

  /** Null if every operation that could be sent was served. Otherwise one line for each that was not. */
  async function run(): Promise<string | null> {
    // An operation that came between two steps could change or delete the journey's objects.
    const step = generator.nextStep(caller);
    const invocation = (step && unsent.has(step) ? [step] : [...unsent])
      .map((f) => [f, generator.build({ f, weight: 1 }, `first-c${round}`, caller)] as const)
      .find(([f, built]) => built.f === f)?.[1];
    if (invocation === undefined) return null;
    unsent.delete(invocation.f);
    let reason = "";
    for (const node of nodes) {
      const answered = await ask(node, invocation);
      signal.throwIfAborted();
      await onStep?.(invocation.f, node, invocation, answered);
      if (isServed(answered.completion)) return run();
      const { type, error } = answered.completion;
      reason = `${invocation.f}: ${type === "info" ? "unknown" : type} "${error}" from ${node}`;
    }
    return [reason, (await run()) ?? []].flat().join("\n");
  }

  return { ask, run };
}

function* planSteps({ system, nodes }: FirstCheck, round: number): Generator<PlannedStep> {
  const operations = operationsOf(system);
  const { preflight, drain, hasHolders } = models[system.model as ModelName];
  const isWeak = system.promise !== "linearizable";
  const isUnordered = (system.checkOptions["order"] ?? (isWeak ? "any" : "fifo")) === "any";
  const scripts = ["a", "b"].map((name) => {
    const key = `first-${name}${round}`;
    const steps = preflight((number) => `${name}${round}-${number}`, key);
    const supported = steps.filter(({ f }) => operations.includes(f));
    return { key, steps: supported, before: "nothing was written" };
  });
  const turns = [...scripts.entries()].flatMap(([index, script]) =>
    script.steps.map((step, at) => ({ index, script, step, at })),
  );
  // As under load, a client holds one lock at a time, and a short lease does not wait for another client to start.
  if (!hasHolders) turns.sort((a, b) => a.at - b.at);
  for (const { index, script, step, at } of turns) {
    // Under a weak guarantee, writes through different nodes are concurrent, and either may win.
    const start = isWeak ? 0 : (at + index) % nodes.length;
    const inTurn = [...nodes.slice(start), ...nodes.slice(0, start)];
    const alike = step.f === drain && isUnordered ? script.steps : [step];
    const accepted = alike.flatMap((one) => ("gives" in one ? [one.gives] : []));
    yield { ...script, question: `${index}:${at}`, step, nodes: inTurn, accepted };
    if (!isReadOnly(step)) script.before = `${step.f} ${JSON.stringify(step.value)}`;
  }
  for (const [index, script] of scripts.entries()) {
    const step = script.steps.at(-1);
    if (step === undefined || !("gives" in step)) continue;
    const accepted = isWeak ? null : [step.gives];
    for (const node of nodes)
      yield { ...script, question: `${index}:${node}`, step, nodes: [node], accepted };
  }
}

/** Tries the nodes in order until one executes the step. */
async function doStep(
  options: FirstCheck,
  planned: PlannedStep,
  served: Served,
): Promise<string | null> {
  const { question, key, step, before, accepted } = planned;
  const { ask, system, onStep, signal } = options;
  const last = served.get(key);
  const { f, value = step.valueFrom?.(last?.result), ends } = step;
  const model: ModelEntry = models[system.model as ModelName];
  const { matches = isSameData } = model;
  // Each node has its own client.
  const nodes = model.hasHolders && last ? [last.node] : planned.nodes;
  const refusals = new Set(Object.keys(model.operations[f]?.refusals ?? {}));
  const invocation = { f, ...(f !== "txn" && { key }), ...(value !== undefined && { value }) };
  const call = `after \`${before}\`, \`${f} ${JSON.stringify(value) ?? ""}\``;
  const isWeak = system.promise !== "linearizable";
  const { operationMs, recoveryMs } = system.timeouts;
  const lagMs = Math.max(showsWithinMs, operationMs ?? 0, isWeak ? (recoveryMs ?? 0) : 0);
  const untilMs = performance.now() + lagMs;
  // A replica may lag, so reads are retried. A write must not run twice.
  const mayRetry = (): boolean =>
    performance.now() <= untilMs && (value === undefined || isReadOnly(step));
  let reason = "";
  for (const node of nodes) {
    for (;;) {
      signal.throwIfAborted();
      const answered = await ask(node, invocation);
      // An interruption closes the clients, so this response says nothing about the system.
      signal.throwIfAborted();
      onStep?.(`${system.model} ${question}`, node, invocation, answered);
      const { type, value: got, error = "" } = answered.completion;
      reason = `${type === "info" ? "unknown" : type} "${error}" from ${node}`;
      if (answered.isTimeout === true) break;
      if (type === "ok") served.set(key, { node, result: got });
      if (ends === "fail") {
        // ErrMaybe: the client resent the request, and that copy was rejected.
        if (type === "fail" || error === "ErrMaybe") return null;
        throw mismatch(system, f, `${call} must be rejected`, answered);
      }
      // An absent key may be reported as a rejection, if the model defines a value for absence.
      const isAbsent = error === "ErrNoKey" && matches(model.absent, step.gives);
      const isRefused = type === "fail" && refusals.has(error);
      if (type !== "ok" && !isRefused) break;
      if (accepted === null) return null;
      if (isRefused ? isAbsent : !("gives" in step) || accepted.some((one) => matches(got, one)))
        return null;
      if (isRefused && !(isWeak && mayRetry())) {
        throw mismatch(system, f, `${call} was rejected with ${error}`, answered);
      }
      if (!isRefused && !mayRetry()) {
        const expected = `after \`${before}\`, it returned ${JSON.stringify(got)}, expected ${JSON.stringify(step.gives)}`;
        throw mismatch(system, f, expected, answered);
      }
      await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
    }
  }
  return reason;
}

function mismatch(
  { placeOf, model }: System,
  f: string,
  what: string,
  { completion, said }: Answered,
): InputError {
  const { type, error } = completion;
  const answer = said === "" ? `${type} ${error ?? ""}`.trim() : said.slice(0, 500);
  const place = placeOf(["operations", f]);
  return new InputError(`${place}: ${f}: ${what} (model ${model}). The response was ${answer}`);
}

function notServed(
  system: System,
  reasons: ReadonlyMap<string, number>,
  { hasTimeouts, hasErrorStatus }: Readonly<Record<"hasTimeouts" | "hasErrorStatus", boolean>>,
): ClusterError {
  const { placeOf, timeouts } = system;
  // The advice does not apply to timeouts and broken connections.
  const advice = hasErrorStatus
    ? ". If a response means that another node may accept the request, add it to `tryNextNode`"
    : "";
  const counted = [...reasons].map(([reason, count]) => `${count} x ${reason}`).join("; ");
  const lines = [
    `${placeOf(["operations"])}: the system did not serve every operation within ${durationText(timeouts.startMs)}: ${counted}${advice}`,
    `If the system needs longer to start, ${raiseTimeout("start", timeouts.startMs)}.`,
  ];
  if (system.client.kind === "program" && /leader|primary|master|read.?only/i.test(counted))
    lines.push(
      "Every node must serve reads. If only the leader does, let the client program move on to the other `ADDRESSES`.",
    );
  if (hasTimeouts) {
    const limit = durationText(operationLimitMs(system));
    lines.push(`If an operation needs more than ${limit}, raise timeouts.operation.`);
  }
  return new ClusterError("E_NODE_UNHEALTHY", lines.join("\n  "));
}

/** A list or an object from a template has the prototype of another context, which the copy drops. */
function isSameData(got: unknown, expected: unknown): boolean {
  return isDeepStrictEqual(structuredClone(got), expected);
}
