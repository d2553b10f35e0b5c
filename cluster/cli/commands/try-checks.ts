import assert from "node:assert/strict";
import { checkers, type Op } from "porcupine-ts";
import { Interpreter } from "../../../nemesis/actor/interpreter.ts";
import type { CheckerResult } from "../../../reports/result.ts";
import { requestOf } from "../../../workloads/clients/application/called-objects.ts";
import { followEffects } from "../../../workloads/clients/application/effects.ts";
import { Lookups } from "../../../workloads/clients/application/lookups.ts";
import { createRecorder, newLine } from "../../../workloads/clients/recorder.ts";
import type { Cluster } from "../../interfaces/control.ts";
import type { Call, LookupResponse } from "../../interfaces/custom-operations.ts";
import { maskResult } from "../../interfaces/mask-data.ts";
import type { ClientEnv } from "../../interfaces/node-env.ts";
import { createRng } from "../../interfaces/rng.ts";
import type { Client, Completion, Invocation, Subject } from "../../interfaces/subject.ts";
import { type DrainOptions, drainAndCheck } from "../../run/lifecycle/drain.ts";
import { untilProven } from "../../run/lifecycle/prove-inferences.ts";
import { checkCommands } from "../../run/verdict/checks/check-commands.ts";
import { checkEffects } from "../../run/verdict/checks/check-effects.ts";
import { operationLimitMs } from "../../system-files/preflight/run-preflight.ts";
import type { System } from "../../system-files/system.ts";
import type { Output } from "../terminal/output.ts";
import { createLookupLog } from "./try-responses.ts";

type Trial = {
  system: System;
  subject: Subject;
  cluster: Cluster;
  env: ClientEnv;
  output: Output;
  signal: AbortSignal;
};

type TrialChecks = {
  /** Waits for the call's `eventually`, before a later call can change its object, and prints the lookup. */
  afterCall(invocation: Invocation, completion: Completion): Promise<void>;
  finish(): Promise<CheckerResult[]>;
};

const dropped = "does not hold. It is inferred, so a run drops it";
const budget = { stepsMax: Infinity, configurationsMax: Infinity, shouldStop: () => false };

/** Most background work is done sooner. */
const pendingMs = 1000;

/** Applies `eventually`, `effects`, `drained` and the invariants to the requests of `try`, as a warm-up does. */
export function createTrialChecks({
  system,
  subject,
  cluster,
  env,
  output,
  signal,
}: Trial): TrialChecks {
  const { customOperations: operations, timeouts } = system;
  const { entry: nodes = cluster.control.nodes } = system.topology(cluster.control.nodes);
  const ops: Op[] = [];
  const responses = new Map<string | null, string | undefined>();
  const log = createLookupLog(output.say);
  let isSettled = true;
  const lookupOf = (call: Call): string | null => {
    const { eventually } = operations.get(call.f) ?? {};
    return eventually ? requestOf(eventually, call) : null;
  };

  function openClient(thread: number): Client {
    const place = { env, nodes, thread, process: 0, timeoutMs: operationLimitMs(system), seed: "" };
    const client = subject.openClient(system.model, { ...place, route: "pinned" });
    const invoke: Client["invoke"] = (sent, done) =>
      client.invoke(sent, (end) => {
        if (!sent.page)
          responses.set(
            lookupOf(sent.lookup ?? sent),
            end.error ?? (end.value as LookupResponse).summary,
          );
        done(end);
      });
    return { ...client, invoke };
  }

  const effects = followEffects(subject.effectRoutes, cluster.control.calls);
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
    part: Pick<Subject, "commandChecks">,
    followers: Pick<DrainOptions["actors"], "lookups" | "effects">,
    f?: string,
  ): Promise<void> {
    const options = {
      ...{ ...env, ...cluster, onProgress: output.progress, isOver: () => signal.aborted },
      actors: { ...followers, recorder, recoveryMs: 0 },
      subject: { timeouts, ...part },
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
      const print = (result: string): void => {
        const response = responses.get(request) ?? "no response";
        log({ f, request: `eventually ${request}`, response, result });
      };
      const timer = setInterval(() => print("does not hold yet"), pendingMs);
      await drain({}, { lookups }, f).finally(() => clearInterval(timer));
      const ifSettled = lookups.isUnproven(f) ? dropped : "holds";
      print(isSettled ? ifSettled : "does not hold");
    },
    async finish() {
      const checker = "eventually";
      // The checker reports a valid result only for the end of a run.
      const found = responses.size === 0 ? undefined : checkers[checker]?.check(ops, {}, budget);
      await drain(subject, { effects });
      const failed = found?.stats === undefined ? [] : [{ ...found, checker, tookMs: 0 }];
      return maskResult([
        ...failed,
        ...checkCommands(ops, "warm-up"),
        ...checkEffects(ops, "warm-up"),
      ]);
    },
  };
}
