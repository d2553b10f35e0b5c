import type { PlannedPair, TrialCall, TrialLine } from "porcupine-ts";
import type { Clock } from "../../../../cluster/interfaces/node-env.ts";
import type { Client, Completion, Invocation } from "../../../../cluster/interfaces/subject.ts";
import {
  inParallel,
  type Routine,
  resultOf,
  sleep,
} from "../../../../nemesis/actor/interpreter.ts";
import { newLine, type Recorder } from "../../recorder.ts";
import { type OwnCall, type TrialContext, TrialObjects } from "./trial-objects.ts";

export type SenderOptions = TrialContext & {
  readonly clock: Clock;
  readonly recoveryMs: number;
  readonly recorder: Recorder;
  /** Opens a client of the entry's replica with this number, modulo their count. */
  readonly openClient: (replica: number, process: number) => Client;
};

/** The slots to send, such as `10`. With `offsetMs`, the second starts that long after the first, and otherwise after its end. */
export type Action = {
  readonly order: string;
  readonly isControl: boolean;
  readonly offsetMs?: number;
};

export type SentTrial = {
  readonly objects: TrialObjects;
  readonly action: Action;
  readonly line: TrialLine;
  /** How long its first call took, and why that was not acknowledged. */
  readonly first: Pick<Sent, "tookMs" | "problem"> | undefined;
};

type Sent = {
  readonly call: TrialCall;
  readonly tookMs: number;
  readonly problem: string | undefined;
};

/** These statuses promise that a write had no effect, even if the system file has no `rejected`. */
const conflicts = [409, 412];
/** Just below the shortest timeout of a trial's call. */
const hangsAfterMs = 9000;

/** Sends the calls of trials. Each slot keeps its connection, because a new one would delay its call. */
export class TrialSender {
  readonly #options: SenderOptions;
  readonly #clients = new Map<number, { readonly client: Client; readonly process: number }>();
  #trialCount = 0;
  #processCount = 0;

  constructor(options: SenderOptions) {
    this.#options = options;
  }

  /** Returns a clause if the objects could not be prepared. */
  *send(pair: PlannedPair, steps: readonly string[], action: Action): Routine<SentTrial | string> {
    const objects = new TrialObjects(++this.#trialCount, pair, this.#options);
    const setup: TrialCall[] = [];
    for (const f of steps) {
      const { call, problem } = yield* this.#call(objects.add(f), 0);
      if (problem !== undefined) return problem;
      setup.push(call);
    }
    const one = objects.add(pair.operations[0]);
    const other = pair.kind === "retry" ? one : objects.add(pair.operations[1]);
    const { order, offsetMs, isControl } = action;
    const calls = [...order].map((slot, at) =>
      this.#call(slot === "0" ? one : other, Number(slot), at * (offsetMs ?? 0)),
    );
    const sent: Sent[] = [];
    if (offsetMs === undefined) for (const call of calls) sent.push(yield* call);
    else sent.push(...(yield* inParallel(calls)));
    objects.endNs = this.#options.clock.now();
    const line = {
      id: objects.id,
      pair: pair.name,
      isControl,
      setup,
      calls: sent.map(({ call }) => call),
      ids: objects.ids(),
    };
    return { objects, action, line, first: sent[0] };
  }

  close(): void {
    for (const { client } of this.#clients.values()) client.close();
  }

  *#call(own: OwnCall, slot: number, delayMs = 0): Routine<Sent> {
    const { clock, recorder } = this.#options;
    if (delayMs > 0) yield* sleep(delayMs);
    const [index, startNs] = [recorder.count(), clock.now()];
    const { type, value, error, exchange } = yield* this.#invoke(own.invocation, slot);
    const isRejected = type === "fail" || conflicts.includes(exchange?.status ?? 0);
    const outcome = type === "ok" ? "ok" : isRejected ? "rejected" : "error";
    // The two copies of a retry are one call.
    if (own.outcome !== "ok") own.outcome = outcome;
    if (type === "ok") own.result ??= value;
    const tookMs = (clock.now() - startNs) / 1e6;
    const isUnanswered = outcome === "error" && tookMs > hangsAfterMs && !exchange?.status;
    return {
      call: { slot, index, outcome, ...exchange, ...(isUnanswered && { isUnanswered }) },
      tookMs,
      problem: type === "ok" ? undefined : `${own.invocation.f} failed without a race: ${error}`,
    };
  }

  *#invoke(invocation: Invocation, slot: number): Routine<Completion> {
    const { recorder, openClient } = this.#options;
    const { f, key, custom = "write", user } = invocation;
    const process = this.#clients.get(slot)?.process ?? this.#processCount++;
    const client = this.#clients.get(slot)?.client ?? openClient(slot, process);
    this.#clients.set(slot, { client, process });
    recorder.record(newLine(process, "invoke", f, key, invocation));
    const end = yield* resultOf<Completion>((done) =>
      client.invoke({ ...invocation, isQuoted: true }, done),
    );
    recorder.record(newLine(process, end.type, f, key, { ...end, custom, user }));
    if (end.type === "info") {
      client.close();
      this.#clients.delete(slot);
    }
    return end;
  }
}
