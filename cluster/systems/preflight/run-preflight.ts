import { setTimeout as sleep } from "node:timers/promises";
import { isDeepStrictEqual } from "node:util";
import { isReadOnly, isServed } from "porcupine-ts/internal";
import { withCustomOperations } from "../../../workloads/src/clients/generators/custom.ts";
import type { PreflightStep } from "../../../workloads/src/models/model-entry.ts";
import { type ModelEntry, type ModelName, models } from "../../../workloads/src/models/models.ts";
import { customModel } from "../../../workloads/src/workload-model.ts";
import { ClusterError, InputError, WrongResponseError } from "../../interfaces/errors.ts";
import type { NodeName } from "../../interfaces/node-env.ts";
import { hideSecrets } from "../../interfaces/secrets/secrets.ts";
import type { Invocation } from "../../interfaces/system.ts";
import { durationText, raiseTimeout } from "../../interfaces/timeouts.ts";
import { clipped } from "../../interfaces/utilities/output-summary.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
import { scaled } from "../../interfaces/utilities/timeout-scale.ts";
import { operationsOf, type SystemFile } from "../system-file.ts";
import type { Answered, FirstCheck, Numbering, SendOperation } from "./first-check.ts";
import { Mistakes, Rejections } from "./rejections.ts";
import { tryConsumers } from "./try-consumers.ts";

/** How long a store may take to show a write on every node, unless `timeouts.operation` is longer. */
const showsWithinMs = scaled(5_000);
const pauseMs = 200;
const requestCharsMax = 300;
/** How often an unknown outcome may excuse a mismatch. Some followers answer every write like that, so a recurring one is real. */
const excusesMax = 2;
const excused = "a write had an unknown outcome";

/** The limit of one operation. It is longer than under load, because the system or a client may still be warming up. */
export function operationLimitMs({ client, timeouts }: SystemFile): number {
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
  const { system, modes = [], numbering = { rounds: 0, values: 0 } } = options;
  await runUntilServed({ ...options, numbering });
  for (const mode of modes) {
    const ask: SendOperation = (node, call) =>
      options.ask(node, isReadOnly(call) ? { ...call, mode } : call);
    // A mode may allow stale reads, so they get time to catch up, and never accuse the store.
    const lagging = { ...system, consistency: "eventual" } as const;
    await runUntilServed({ ...options, numbering, ask, system: lagging }).catch((error) => {
      if (!(error instanceof WrongResponseError)) throw error;
      throw new InputError(
        `${error.message}\n  The reads had the mode ${mode}. If they can lag for longer, raise timeouts.recovery`,
      );
    });
  }
}

async function runUntilServed(
  options: FirstCheck & { readonly numbering: Numbering },
): Promise<void> {
  const { system, nodes, signal, numbering } = options;
  const untilMs = performance.now() + system.timeouts.startMs;
  const unserved = new Map<string, number>();
  const rejections = options.sendsCustomWrites ? new Rejections(options) : undefined;
  const seen = { hasTimeouts: false, hasErrorStatus: false };
  const mistakes = new Mistakes();
  let isInDoubt = false;
  let excuses = 0;
  const ask: SendOperation = async (node, invocation) => {
    const answered = await options.ask(node, invocation);
    rejections?.note(invocation, answered);
    mistakes.note(answered);
    const { completion, outcome, isTimeout = false } = answered;
    seen.hasTimeouts ||= isTimeout;
    if (outcome?.kind === "answer" && !isServed(completion))
      seen.hasErrorStatus ||= Number(outcome.status) >= 400;
    isInDoubt ||= completion.type === "info" && !isReadOnly(invocation);
    return answered;
  };
  /** Whether the script gets a wrong response again, with new keys. */
  const failsAgain = async (): Promise<boolean> => {
    numbering.rounds += 1;
    const error = await runScript({ system, nodes, ask, signal }, numbering).catch((one) => one);
    return error instanceof WrongResponseError && !isInDoubt;
  };
  for (;;) {
    numbering.rounds += 1;
    signal.throwIfAborted();
    isInDoubt = false;
    const requests = new Map<string, string>();
    const onStep: FirstCheck["onStep"] = (question, node, call, answered) => {
      requests.set(`${question} ${node}`, describeRequest(node, call, answered));
      return options.onStep?.(question, node, call, answered);
    };
    const reason = await runScript({ ...options, ask, onStep }, numbering).catch(
      async (error: unknown) => {
        // A write with an unknown outcome goes to the next node too, so it may have run twice. The next round has new keys.
        if (error instanceof InputError && isInDoubt && ++excuses <= excusesMax) return excused;
        if (error instanceof WrongResponseError && !isInDoubt)
          await weigh(error, [...requests.values()], { ...options, numbering }, failsAgain);
        throw error;
      },
    );
    if (reason === null) return;
    if (reason === excused) continue;
    mistakes.endRound();
    rejections?.endRound(reason);
    for (const one of reason.split("\n")) unserved.set(one, (unserved.get(one) ?? 0) + 1);
    if (performance.now() > untilMs) throw notServed(system, unserved, seen);
    await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
  }
}

function describeRequest(node: NodeName, call: Invocation, { completion }: Answered): string {
  const { type, error, value } = completion;
  const words = [
    call.f,
    call.key,
    JSON.stringify(call.value),
    "->",
    type,
    error ?? JSON.stringify(value),
  ];
  return clipped(hideSecrets(`${node}: ${words.filter(Boolean).join(" ")}`), requestCharsMax);
}

/** A wrong client is wrong everywhere. The store is the suspect only if the script passes on one node, and then fails again on all. */
async function weigh(
  error: WrongResponseError,
  requests: readonly string[],
  { system, nodes, ask, signal, numbering }: FirstCheck & { readonly numbering: Numbering },
  failsAgain: () => Promise<boolean>,
): Promise<void> {
  let proof: string | undefined;
  for (const node of nodes) {
    numbering.rounds += 1;
    const alone = { system, nodes: [node], ask, signal, isImpatient: true };
    if ((await runScript(alone, numbering).catch(() => "wrong")) !== null) continue;
    if (await failsAgain())
      proof = `the same requests failed twice, but got the right responses through ${node} alone`;
    break;
  }
  signal.throwIfAborted();
  const verdict = proof
    ? `This is a possible bug of the store, because ${proof}. If the requests or the setup of the cluster are wrong instead, correct the system file`
    : "If the system file and the client are right, this is a bug of the store";
  if (proof)
    error.finding = {
      problem: hideSecrets(`${error.message}. ${verdict}. The report lists the requests`),
      requests,
    };
  error.message += [`\n  ${verdict}. The requests were:`, ...requests].join("\n    ");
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
    const step = generator.nextStep(caller)?.f;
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
  const isWeak = system.consistency !== "linearizable";
  const isUnordered = (system.checkOptions["order"] ?? (isWeak ? "any" : "fifo")) === "any";
  const scripts = ["a", "b"].map((name) => {
    const key = `first-${name}${round}`;
    const steps = preflight((number) => `${name}${round}-${number}`, key, system.amount);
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
  const matches = (got: unknown, expected: unknown) => isSameData(model, got, expected);
  // Each node has its own client.
  const nodes = model.hasHolders && last ? [last.node] : planned.nodes;
  const refusals = new Set(Object.keys(model.operations[f]?.refusals ?? {}));
  const invocation = { f, ...(f !== "txn" && { key }), ...(value !== undefined && { value }) };
  const call = `after \`${before}\`, \`${f} ${JSON.stringify(value) ?? ""}\``;
  const isWeak = system.consistency !== "linearizable";
  const { operationMs, recoveryMs } = system.timeouts;
  const lagMs = Math.max(showsWithinMs, operationMs ?? 0, isWeak ? (recoveryMs ?? 0) : 0);
  const untilMs = options.isImpatient ? 0 : performance.now() + lagMs;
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
      if (answered.completion.malformed)
        throw mismatch(system, f, `${call} got an impossible response`, answered);
      if (type === "ok") served.set(key, { node, result: got });
      if (step.onlyRulesOut !== undefined) {
        if (error !== step.onlyRulesOut) return null;
        const problem = `${call} was rejected with ${error}, but the key is absent. Let it succeed, or reject it with ErrNoKey`;
        throw mismatch(system, f, problem, answered);
      }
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
        const expected = `after \`${before}\`, it returned ${clipped(String(JSON.stringify(got)), requestCharsMax)}, expected ${JSON.stringify(step.gives)}`;
        throw mismatch(system, f, expected, answered);
      }
      await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
    }
  }
  return reason;
}

function mismatch(
  { placeOf, model }: SystemFile,
  f: string,
  what: string,
  { completion, said }: Answered,
): WrongResponseError {
  const { type, error } = completion;
  const answer = said === "" ? `${type} ${error ?? ""}`.trim() : said.slice(0, 500);
  const place = placeOf(["operations", f]);
  return new WrongResponseError(
    `${place}: ${f}: ${what} (model ${model}). The response was ${answer}`,
  );
}

function notServed(
  system: SystemFile,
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
function isSameData(
  { matches = isDeepStrictEqual }: ModelEntry,
  got: unknown,
  expected: unknown,
): boolean {
  return matches(structuredClone(got), expected);
}
