// Sends single calls for trials, and records them in the history.
import {
  type Observation,
  type Obstacle,
  obstacle,
  type PlannedPair,
  type TrialCall,
} from "porcupine-ts/internal";
import { type Routine, resultOf, sleep } from "../../../../nemesis/actor/interpreter.ts";
import { newLine, type Recorder } from "../../../../workloads/src/clients/recorder.ts";
import type { Clock } from "../../../interfaces/node-env.ts";
import type { Client, Completion, Invocation } from "../../../interfaces/system.ts";
import { Deadline } from "../../../interfaces/utilities/deadline.ts";
import { observationOf, responseOf } from "./responses.ts";
import type { OwnCall, TrialContext } from "./trial-objects.ts";
import type { TrialRead } from "./trial-reads.ts";

export type SenderOptions = TrialContext & {
  readonly clock: Clock;
  readonly recoveryMs: number;
  readonly startMs: number;
  readonly recorder: Recorder;
  /** Opens a client of the entry's replica with this number, modulo their count. */
  readonly openClient: (replica: number, process: number) => Client;
  isOver(): boolean;
};

export type Sent = {
  readonly call: TrialCall;
  readonly tookMs: number;
  /** Why it was not acknowledged. */
  readonly problem: Obstacle | undefined;
  /** For a read. */
  readonly response?: Observation;
};

/** Each slot keeps its connection to each replica, because a new one would delay its call. */
export type Via = readonly [slot: number, replica: number];

/** A timeout would only leave its trial undecided, so a call gets at least this long. */
export const timeoutMinMs = 10_000;

/** Between two logins that meet a rate limit, which may count refused attempts too. */
const limitedMs = 5000;

const seededAdvice =
  ". It has worked before, so it may have used up seeded data. Add a step that makes its object, such as a command with `in` and `run`";

export class TrialCalls {
  /** Whether the application itself refused the latest write that failed. */
  wasRefused = false;
  /** The operations that have been acknowledged. */
  readonly #worked = new Set<string>();
  readonly #options: SenderOptions;
  readonly #clients = new Map<string, { readonly client: Client; readonly process: number }>();
  #processCount = 0;
  /** Runs while a rate limit refuses the logins. */
  #limit: Deadline | undefined;

  constructor(options: SenderOptions) {
    this.#options = options;
  }

  *write(own: Omit<OwnCall, "party">, { kind }: PlannedPair, via: Via): Routine<Sent> {
    const { clock, recorder, customOperations, explorable } = this.#options;
    const { f } = own.invocation;
    const [index, startNs] = [recorder.count(), clock.now()];
    const { type, value, error, exchange } = yield* this.invoke(own.invocation, via);
    // An application that retries a lost commit may conflict with itself.
    const isRejected = type === "fail" || (kind !== "sweep" && isRefusal(exchange?.status));
    const outcome = type === "ok" ? "ok" : isRejected ? "rejected" : "error";
    // The two copies of a retry are one call.
    if (own.outcome !== "ok") own.outcome = outcome;
    if (type === "ok") own.result ??= value;
    if (type === "ok") this.#worked.add(f);
    else this.wasRefused = (exchange?.status ?? 500) < 500;
    const tookMs = (clock.now() - startNs) / 1e6;
    const isUnanswered = outcome === "error" && tookMs > 0.9 * timeoutMinMs && !exchange?.status;
    const isAmbiguous = type === "ok" && customOperations.get(f)?.isOkAmbiguous;
    const isUsedUp = this.#worked.has(f) && !explorable.needs.get(f)?.[0];
    const advice = isUsedUp && isRejected && exchange?.status !== 429 ? seededAdvice : "";
    const marks = {
      ...(isUnanswered && { isUnanswered }),
      ...(isAmbiguous && { isAmbiguous }),
      ...(type === "fail" && { isDeclared: true as const }),
    };
    return {
      call: { slot: via[0], index, outcome, ...exchange, ...marks },
      tookMs,
      problem: type === "ok" ? undefined : obstacle(`${f} failed on its own`, `${error}${advice}`),
    };
  }

  /** Sends a read once. A status such as 404 is a response like any other, because a write may have deleted the object. */
  *read(f: string, { name, invocation, isPaged }: TrialRead, via: Via): Routine<Sent> {
    const page = isPaged && { page: { page: 1, offset: 0, cursor: null } };
    const sending = this.#send({ ...invocation, ...page }, via);
    const { index, tookMs, end } = yield* this.#recorded(f, "read", via, sending);
    const answer = responseOf(invocation, end);
    const seen = typeof answer === "string" ? undefined : observationOf(answer);
    const status = seen?.status;
    const isServed = seen && (status ?? 0) < 500 && status !== 429;
    const isUnanswered = !seen && tookMs > 0.9 * timeoutMinMs;
    const outcome = isServed ? "ok" : "error";
    return {
      call: {
        slot: via[0],
        index,
        outcome,
        request: name,
        status,
        ...(isUnanswered && { isUnanswered }),
      },
      tookMs,
      problem: isServed ? undefined : obstacle(`${f} failed on its own`, `${status ?? answer}`),
      ...(isServed && { response: { ...seen, responseTo: name } }),
    };
  }

  /** Background work has no response, so it counts as acknowledged once it has ended. */
  *work(f: string, working: Routine, via: Via): Routine<Sent> {
    function* ending(): Routine<Completion> {
      yield* working;
      return { type: "ok" };
    }
    const { index, tookMs } = yield* this.#recorded(f, "write", via, ending());
    const call = { slot: via[0], index, outcome: "ok", request: "a worker ran" } as const;
    return { call, tookMs, problem: undefined };
  }

  /** Returns the completion, whose value is the user's name. A rate limit is no outage, unless it outlasts `timeouts.start`. */
  *logIn(f: string, user: number): Routine<Completion> {
    const { clock, startMs, isOver } = this.#options;
    for (;;) {
      const end = yield* this.#send({ f, user, onlyLogsIn: true }, [0, 0]);
      this.#limit = end.isLimited && (this.#limit ?? new Deadline(clock, startMs));
      if (!this.#limit || isOver()) return end;
      if (this.#limit.isDue())
        return { ...end, error: `${end.error}. Turn off the limit on logins and sign-ups` };
      yield* sleep(limitedMs);
    }
  }

  *invoke(invocation: Invocation, via: Via): Routine<Completion> {
    const { recorder } = this.#options;
    const { f, key, custom = "write", user } = invocation;
    const { process } = this.#clientOf(via);
    recorder.record(newLine(process, "invoke", f, key, invocation));
    const end = yield* this.#send({ ...invocation, isQuoted: true }, via);
    recorder.record(newLine(process, end.type, f, key, { ...end, custom, user }));
    return end;
  }

  close(): void {
    for (const { client } of this.#clients.values()) client.close();
  }

  /** The history gets no values, because a response may have secrets until a snapshot masks them. */
  *#recorded(f: string, custom: "read" | "write", via: Via, routine: Routine<Completion>) {
    const { clock, recorder } = this.#options;
    const [{ process }, index, startNs] = [this.#clientOf(via), recorder.count(), clock.now()];
    recorder.record(newLine(process, "invoke", f, undefined, { custom }));
    const end = yield* routine;
    recorder.record(newLine(process, end.type, f, undefined, { custom }));
    return { index, end, tookMs: (clock.now() - startNs) / 1e6 };
  }

  *#send(invocation: Invocation, via: Via): Routine<Completion> {
    const { client } = this.#clientOf(via);
    const end = yield* resultOf<Completion>((done) => client.invoke(invocation, done));
    if (end.type === "info") {
      client.close();
      this.#clients.delete(`${via}`);
    }
    return end;
  }

  #clientOf(via: Via) {
    const known = this.#clients.get(`${via}`);
    const process = known?.process ?? this.#processCount++;
    const entry = known ?? { process, client: this.#options.openClient(via[1], process) };
    this.#clients.set(`${via}`, entry);
    return entry;
  }
}

/** These statuses promise that a write had no effect, even if the system file has no `rejected`. */
function isRefusal(status = 0): boolean {
  return status >= 400 && status < 500;
}
