import type { PlannedPair, TrialCall, TrialLine } from "porcupine-ts";
import type { Scenario, Schedule } from "porcupine-ts/internal";
import { inParallel, type Routine, resultOf, sleep } from "../../../nemesis/actor/interpreter.ts";
import { newLine, type Recorder } from "../../../workloads/clients/recorder.ts";
import type { Clock } from "../../interfaces/node-env.ts";
import type { Client, Completion, Invocation } from "../../interfaces/subject.ts";
import { type OwnCall, type TrialContext, TrialObjects } from "./trial-objects.ts";

export type SenderOptions = TrialContext & {
  readonly clock: Clock;
  readonly recoveryMs: number;
  readonly recorder: Recorder;
  /** Opens a client of the entry's replica with this number, modulo their count. */
  readonly openClient: (replica: number, process: number) => Client;
};

export type Action = Schedule & { readonly isControl: boolean };

/** Carries out a schedule. `marks` are the numbers in the trial's values. */
export type Conduct = (
  send: (slot: number) => Routine<Sent>,
  marks: readonly string[],
) => Routine<Conducted>;

/** `hold` is that of the schedule, with the calls that were blocked. */
export type Conducted = Pick<TrialLine, "trace" | "miss" | "lateCall"> &
  Pick<Schedule, "hold"> & { readonly sent: readonly Sent[] };

export type SentTrial = {
  readonly objects: TrialObjects;
  readonly action: Action;
  readonly line: TrialLine;
  /** How long its first call took, and why that was not acknowledged. */
  readonly first: Pick<Sent, "tookMs" | "problem"> | undefined;
};

export type Sent = {
  readonly call: TrialCall;
  readonly tookMs: number;
  readonly problem: string | undefined;
};

/** These statuses promise that a write had no effect, even if the system file has no `rejected`. */
const conflicts = [409, 412];
/** A timeout would only leave its trial undecided, so a call gets at least this long. */
export const timeoutMinMs = 10_000;

/** Sends the calls of trials. Each slot keeps its connection, because a new one would delay its call. */
export class TrialSender {
  /** The number of the latest trial. */
  count = 0;
  /** By operation: the shortest time that it took as the first call of a control. */
  readonly fastestMs: Map<string, number> = new Map();
  readonly #options: SenderOptions;
  readonly #clients = new Map<string, { readonly client: Client; readonly process: number }>();
  #processCount = 0;

  constructor(options: SenderOptions) {
    this.#options = options;
  }

  /** Returns a clause if the objects could not be prepared. */
  *send(
    pair: PlannedPair,
    scenario: Scenario,
    action: Action,
    conduct: Conduct = plainly(action),
  ): Routine<SentTrial | string> {
    const objects = new TrialObjects(++this.count, pair, this.#options);
    const refusal = yield* this.#logIn(objects);
    if (refusal !== undefined) return refusal;
    const setup: TrialCall[] = [];
    for (const f of scenario.setup) {
      const { call, problem } = yield* this.#call(objects.add(f), pair, 0);
      if (problem !== undefined) return problem;
      setup.push(call);
    }
    const own: OwnCall[] = [];
    for (const { f, argumentsOf } of scenario.actors) own.push(own[argumentsOf] ?? objects.add(f));
    const { isControl, ...schedule } = action;
    const { sent, hold, ...seen } = yield* conduct(
      (slot) => this.#call(own[slot] as OwnCall, pair, slot, action.isOnOneReplica ? 0 : slot),
      this.#options.values.marksOf(objects.id),
    );
    if (isControl && sent[0]?.call.outcome === "ok") {
      const { f = "" } = scenario.actors[sent[0].call.slot] ?? {};
      this.fastestMs.set(f, Math.min(sent[0].tookMs, this.fastestMs.get(f) ?? Infinity));
    }
    objects.endNs = this.#options.clock.now();
    const line = {
      id: objects.id,
      pair: pair.name,
      isControl,
      scenario,
      schedule: { ...schedule, ...(hold && { hold }) },
      setup,
      calls: sent.map(({ call }) => call),
      ids: objects.ids(),
      ...(schedule.fault !== undefined && { fault: schedule.fault }),
      ...seen,
    };
    return { objects, action, line, first: sent[0] };
  }

  close(): void {
    for (const { client } of this.#clients.values()) client.close();
  }

  /** The calls of a sign-up must not count as those of the first operation. */
  *#logIn({ id, user, pair }: TrialObjects): Routine<string | undefined> {
    const { explorable, values } = this.#options;
    if (!explorable.hasSessions) return undefined;
    const { type, value, error } = yield* resultOf<Completion>((done) =>
      this.#clientOf(0, 0).client.invoke({ f: pair.operations[0], user, onlyLogsIn: true }, done),
    );
    if (type !== "ok") return `the login failed: ${error}`;
    if (explorable.hasFreshUsers) values.addUser(String(value), id);
    return undefined;
  }

  *#call(own: OwnCall, { kind }: PlannedPair, slot: number, replica?: number): Routine<Sent> {
    const { clock, recorder, customOperations } = this.#options;
    const [index, startNs] = [recorder.count(), clock.now()];
    const { type, value, error, exchange } = yield* this.invoke(own.invocation, slot, replica);
    // An application that retries a lost commit may conflict with itself.
    const isRejected =
      type === "fail" || (kind !== "sweep" && conflicts.includes(exchange?.status ?? 0));
    const outcome = type === "ok" ? "ok" : isRejected ? "rejected" : "error";
    // The two copies of a retry are one call.
    if (own.outcome !== "ok") own.outcome = outcome;
    if (type === "ok") own.result ??= value;
    const tookMs = (clock.now() - startNs) / 1e6;
    const isUnanswered = outcome === "error" && tookMs > 0.9 * timeoutMinMs && !exchange?.status;
    const isAmbiguous = type === "ok" && customOperations.get(own.invocation.f)?.isOkAmbiguous;
    const marks = { ...(isUnanswered && { isUnanswered }), ...(isAmbiguous && { isAmbiguous }) };
    return {
      call: { slot, index, outcome, ...exchange, ...marks },
      tookMs,
      problem: type === "ok" ? undefined : `${own.invocation.f} failed on its own: ${error}`,
    };
  }

  #clientOf(slot: number, replica: number) {
    const known = this.#clients.get(`${slot} ${replica}`);
    const process = known?.process ?? this.#processCount++;
    const entry = known ?? { process, client: this.#options.openClient(replica, process) };
    this.#clients.set(`${slot} ${replica}`, entry);
    return entry;
  }

  *invoke(invocation: Invocation, slot: number, replica: number = slot): Routine<Completion> {
    const { recorder } = this.#options;
    const { f, key, custom = "write", user } = invocation;
    const { client, process } = this.#clientOf(slot, replica);
    recorder.record(newLine(process, "invoke", f, key, invocation));
    const end = yield* resultOf<Completion>((done) =>
      client.invoke({ ...invocation, isQuoted: true }, done),
    );
    recorder.record(newLine(process, end.type, f, key, { ...end, custom, user }));
    if (end.type === "info") {
      client.close();
      this.#clients.delete(`${slot} ${replica}`);
    }
    return end;
  }
}

function plainly({ order, offsetMs }: Schedule): Conduct {
  return function* (send) {
    const calls = [...order].map(function* (slot, at) {
      if (at > 0 && offsetMs) yield* sleep(offsetMs);
      return yield* send(Number(slot));
    });
    if (offsetMs !== undefined) return { sent: yield* inParallel(calls) };
    const sent: Sent[] = [];
    for (const call of calls) sent.push(yield* call);
    return { sent };
  };
}
