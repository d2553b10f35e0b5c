// The checks of `whitewater try`, which sends each operation without faults. "Trial" here means that, and no trial of
// `explore`.
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import { checkers, type Op } from "porcupine-ts";
import { Interpreter } from "../../../nemesis/actor/interpreter.ts";
import type { CheckerResult } from "../../../reports/result.ts";
import { truncated } from "../../../reports/wording/describe.ts";
import { requestOf } from "../../../workloads/src/clients/application/called-objects.ts";
import { followEffects } from "../../../workloads/src/clients/application/effects.ts";
import { Lookups } from "../../../workloads/src/clients/application/lookups.ts";
import { createRecorder, newLine } from "../../../workloads/src/clients/recorder.ts";
import { runLines } from "../../../workloads/src/clients/run-lines.ts";
import type { Cluster } from "../../interfaces/control.ts";
import type { Call, LookupResponse } from "../../interfaces/custom-operations.ts";
import type { ClientEnv } from "../../interfaces/node-env.ts";
import { redactText } from "../../interfaces/secrets/guess-secrets.ts";
import { maskResult } from "../../interfaces/secrets/mask-data.ts";
import type { Client, Completion, Invocation, System } from "../../interfaces/system.ts";
import { createRng } from "../../interfaces/utilities/rng.ts";
import { checkCommands } from "../../run/verdict/checks/check-commands.ts";
import { checkEffects } from "../../run/verdict/checks/check-effects.ts";
import { type DrainOptions, drainAndCheck } from "./drain.ts";
import { untilProven } from "./prove-inferences.ts";
import { createLookupLog } from "./try-responses.ts";

type TryChecksOptions = {
  system: System;
  model: string;
  timeoutMs: number;
  cluster: Cluster;
  env: ClientEnv;
  output: Record<"say" | "progress", (line: string) => void>;
  signal: AbortSignal;
};

type TrialChecks = {
  /** Waits for the call's `eventually`, before a later call can change its object, and prints the lookup. */
  afterCall(invocation: Invocation, completion: Completion): Promise<void>;
  finish(): Promise<CheckerResult[]>;
};

const dropped = "does not hold. It is inferred, so a run drops it";
const responseCharsMax = 200;
const budget = { stepsMax: Infinity, configurationsMax: Infinity, shouldStop: () => false };

/** Most background work is done sooner. */
const pendingMs = 1000;
/** A search index may show an object this much later than its lookup does. */
const listLagMs = 3000;
const listPollMs = 300;

/** Applies `eventually`, `effects`, `drained` and the invariants to the requests of `try`, as a warm-up does. */
export function createTrialChecks(trial: TryChecksOptions): TrialChecks {
  const { system, cluster, env, output, signal } = trial;
  const { customOperations: operations } = system;
  const ops: Op[] = [];
  const responses = new Map<string | null, string | undefined>();
  const log = createLookupLog(output.say);
  let isSettled = true;
  const lookupOf = (call: Call): string | null => {
    const { eventually } = operations.get(call.f) ?? {};
    return eventually ? requestOf(eventually, call) : null;
  };

  const openClient = clientOpener(trial, (call, text) => responses.set(lookupOf(call), text));
  const effects = followEffects(system.explorable?.effectRoutes, cluster.control.calls);
  const append = (op: Op): void => {
    ops.push(op);
    lookups.push(op);
    effects?.push(op);
  };
  const journal = { append };
  const recorder = createRecorder({ ...env, originNs: 0, journal, onFailure: assert.ifError });
  const [{ clock }, { runCheck }, rng] = [env, cluster, createRng(0)];
  const lookups = new Lookups({ operations, rng, clock, openClient, runCheck, ...recorder });

  async function drain(
    part: Pick<System, "commandChecks">,
    followers: Pick<DrainOptions["actors"], "lookups" | "effects">,
    f?: string,
  ): Promise<void> {
    const options = {
      ...env,
      ...cluster,
      onProgress: output.progress,
      awaitsRepeats: followers.effects !== undefined,
      isOver: () => signal.aborted,
      actors: { ...followers, recorder, recoveryMs: 0 },
      system: { ...system, commandChecks: part.commandChecks },
    };
    function* run() {
      if (f !== undefined) yield* untilProven(options, f);
      isSettled = yield* drainAndCheck(options, "warm-up");
    }
    await new Promise((resolve) => new Interpreter(env.clock).spawn(run(), resolve));
    signal.throwIfAborted();
  }

  return {
    async afterCall(invocation, completion) {
      const { f, key } = invocation;
      const process = ops.length;
      recorder.record(newLine(process, "invoke", f, key, invocation));
      recorder.record(newLine(process, completion.type, f, key, completion));
      if (!isSettled || completion.type !== "ok" || !operations.get(f)?.eventually) return;
      const { value: result, session } = completion;
      const request = lookupOf({ ...invocation, result, session });
      const missing = (operations.get(f)?.eventually || undefined)?.lacks({ result });
      const print = (result: string): void => {
        const response = truncated(responses.get(request) ?? "no response", responseCharsMax);
        const seen = missing
          ? `not sent, because \`${missing}\` has no value`
          : `${request}: ${redactText(response)}`;
        log(f, `eventually ${seen}  ->  ${result}`);
      };
      const timer = setInterval(() => hasPending(ops) && print("does not hold yet"), pendingMs);
      await drain({}, { lookups }, f).finally(() => clearInterval(timer));
      const ifSettled = lookups.isUnproven(f) ? dropped : "holds";
      print(isSettled ? ifSettled : "does not hold");
      if (isSettled) await showFind(f, { ops, lookups, log, system, signal });
    },
    async finish() {
      const checker = "eventually";
      // The checker reports a valid result only for the end of a run.
      const found =
        responses.size === 0 && isSettled ? undefined : checkers[checker]?.check(ops, {}, budget);
      await drain(system, { effects });
      const failed = found?.stats === undefined ? [] : [{ ...found, checker, tookMs: 0 }];
      return maskResult([
        ...failed,
        ...(isSettled ? checkFinds(ops, system) : []),
        ...checkCommands(ops, "warm-up"),
        ...checkEffects(ops, "warm-up"),
      ]);
    },
  };
}

/** `onLookup` gets the response to each lookup of one object. */
export function clientOpener(
  { system, model, timeoutMs, cluster, env }: TryChecksOptions,
  onLookup: (call: Call, response: string) => void,
): (thread: number) => Client {
  const { entry: nodes = cluster.control.nodes } = system.topology(cluster.control.nodes, {});
  return (thread) => {
    const place = { env, nodes, thread, process: 0, timeoutMs, seed: "" };
    const client = system.openClient(model, { ...place, route: "pinned" });
    const invoke: Client["invoke"] = (sent, done) =>
      client.invoke(sent, (end) => {
        if (!sent.page)
          onLookup(sent.lookup ?? sent, end.error ?? (end.value as LookupResponse).summary);
        done(end);
      });
    return { ...client, invoke };
  };
}

/** Whether a lookup of the latest call has ended, and has not shown that call. A round of lookups may just be slow. */
function hasPending(ops: readonly Op[]): boolean {
  const call = ops.findLastIndex(({ type }) => type === "invoke");
  const lookups = runLines.named(ops, "lookups").flatMap(({ value }) => value.lookups);
  return lookups.findLast(({ calls }) => calls.includes(call))?.holds.includes(call) === false;
}

/** The latest outcome of an operation's `find`. Undefined if it has none. */
function searchOf(ops: readonly Op[], f: string) {
  return runLines.named(ops, "lookups").at(-1)?.value.rules[f]?.search;
}

type FindOptions = Pick<TryChecksOptions, "system" | "signal"> & {
  ops: readonly Op[];
  lookups: Lookups;
  log: ReturnType<typeof createLookupLog>;
};

/** Prints whether `find` lists the object of the latest call. */
async function showFind(
  f: string,
  { ops, lookups, log, system, signal }: FindOptions,
): Promise<void> {
  const untilMs = performance.now() + Math.min(listLagMs, system.timeouts?.drainMs ?? Infinity);
  for (let search = searchOf(ops, f); search !== undefined; search = searchOf(ops, f)) {
    log(f, `find ${search.problem ?? "lists the object"}`);
    if (search.problem === undefined || performance.now() > untilMs) return;
    await sleep(listPollMs, undefined, { signal });
    await new Promise((done) => lookups.poll({ all: true }, done));
  }
}

/** A result for each `find` that does not work. One that is inferred may be wrong, like the rest of its `eventually`. */
function checkFinds(ops: readonly Op[], { customOperations }: System): CheckerResult[] {
  return [...customOperations].flatMap(([f, { eventually }]) => {
    const problem = searchOf(ops, f)?.problem;
    if (problem === undefined || !eventually || eventually.isInferred) return [];
    const summary = `\`find\` ${problem}`;
    return { checker: `find of ${f}`, verdict: "unknown", summary, anomalies: [], tookMs: 0 };
  });
}
