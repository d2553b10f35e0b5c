// The client of the built-in key-value stores, called the clerk as in MIT 6.5840. A call's doubt is the error of its first
// attempt that may have taken effect. A call that runs out of time is `info` if it has a doubt, and otherwise `fail`.
import type { NodeName, Outcome, Request } from "../../../interfaces/node-env.ts";
import type { ClientContext } from "../../../interfaces/system.ts";
import { createRng, type Rng } from "../../../interfaces/utilities/rng.ts";
import {
  type Call,
  type CallCompletion,
  type ClerkRules,
  type CopyEffect,
  clerkRules,
  formatRequest,
} from "./clerk-rules.ts";

/** Receives the completion of a call, and the node that responded or was tried last. */
export type OnCompletion = (completion: CallCompletion, node: NodeName) => void;

/** The public interface of a clerk. */
export type Clerk = Pick<ResendingClerk, "get" | "put" | "append" | "close">;

/** An attempt that gets no response for this long is abandoned and retried, on another node if there is one. */
const attemptMsMax = 500;
const attemptsWithinTimeout = 3;
/** Back off after this many nodes in a row know no leader, because the others are unlikely to know one either. */
const leaderlessMax = 2;
/** The backoff when no node is left to try is random, between half of a bound and the bound. The bound doubles. */
const pauseMsFirst = 160;
const pauseMsMax = 320;

export function openClerk(context: ClientContext, rules: ClerkRules = clerkRules): Clerk {
  return new ResendingClerk(context, rules);
}

/**
 * A client of a versioned store. It makes one call at a time, and retries the call until a response decides it or its timeout
 * expires. No other code retries.
 *
 * The fields from `#call` onwards describe the call in progress, and are reused for the next call.
 */
class ResendingClerk {
  readonly #context: ClientContext;
  readonly #rules: ClerkRules;
  readonly #rng: Rng;
  readonly #home: NodeName;
  readonly #session: string;
  #appendCount = 0;
  #epoch = 0;
  #isClosed = false;
  /** The node for the current or next attempt. */
  #target: NodeName;
  /** Whether every attempt of the last call got a response, and the call did not time out. */
  #isServed = false;
  #call: Call = { f: "get", key: "" };
  #request: Request = formatRequest(this.#call);
  #done: OnCompletion = () => undefined;
  #timeoutMs = 0;
  #deadlineNs = 0;
  /** The first `#askedCount` items are the distinct nodes tried since the call started or since the last pause. */
  readonly #asked: NodeName[] = [];
  #askedCount = 0;
  /** How many of those nodes in a row knew no leader. */
  #leaderlessCount = 0;
  /** After the first pause, the clerk tries only one node per pause, plus any leader that the node names. */
  #hasPaused = false;
  #doubt: string | null = null;
  #lastError = "timeout";
  #pauseMs = pauseMsFirst;

  constructor(context: ClientContext, rules: ClerkRules) {
    this.#context = context;
    this.#rules = rules;
    this.#rng = createRng(`${context.seed}/clerk`);
    this.#home = homeOf(context);
    this.#session = rules.sessionOf(context);
    this.#target = this.#home;
  }

  get(key: string, timeoutMs: number, done: OnCompletion): void {
    this.#begin({ f: "get", key }, timeoutMs, done);
  }

  /** Stores `value` if the key has `version` (0: if it is absent). */
  put(
    key: string,
    { value, version }: { readonly value: string; readonly version: number },
    timeoutMs: number,
    done: OnCompletion,
  ): void {
    this.#begin({ f: "put", key, value, version }, timeoutMs, done);
  }

  /** Appends `text` exactly once, however often the request is retried. */
  append(key: string, text: string, timeoutMs: number, done: OnCompletion): void {
    this.#appendCount += 1;
    const session = { client: this.#session, sequence: this.#appendCount, epoch: this.#epoch };
    this.#begin({ f: "append", key, text, ...session }, timeoutMs, done);
  }

  /** No callback fires afterwards, and nothing more is sent. */
  close(): void {
    this.#isClosed = true;
  }

  #begin(call: Call, timeoutMs: number, done: OnCompletion): void {
    if (this.#isClosed) return;
    const { env, nodes, route } = this.#context;
    this.#call = call;
    this.#request = formatRequest(call);
    this.#done = done;
    this.#timeoutMs = timeoutMs;
    this.#deadlineNs = env.clock.now() + timeoutMs * 1e6;
    this.#askedCount = 0;
    this.#leaderlessCount = 0;
    this.#hasPaused = false;
    this.#doubt = null;
    this.#lastError = "timeout";
    this.#pauseMs = pauseMsFirst;
    if (route === "pinned" || (route === "follow" && !this.#isServed)) this.#target = this.#home;
    this.#isServed = true;
    if (route === "random") this.#target = this.#rng.pick(nodes);
    this.#send();
  }

  readonly #send = (): void => {
    if (this.#isClosed) return;
    const { clock, requester } = this.#context.env;
    const leftMs = (this.#deadlineNs - clock.now()) / 1e6;
    if (leftMs <= 0) {
      this.#giveUp(this.#target);
      return;
    }
    this.#asked[this.#askedCount++] = this.#target;
    const attemptMs = Math.min(attemptMsMax, this.#timeoutMs / attemptsWithinTimeout, leftMs);
    requester.request(this.#target, this.#request, attemptMs, this.#onOutcome);
  };

  readonly #onOutcome = (outcome: Outcome): void => {
    if (this.#isClosed) return;
    const { effectOf, complete, doubtAfter } = this.#rules;
    const node = this.#target;
    const effect = effectOf(this.#call, outcome);
    const next = complete(this.#call, effect, this.#doubt);
    if (next !== this.#call) {
      if ("type" in next) {
        this.#done(next, node);
        return;
      }
      this.#call = next;
      this.#request = formatRequest(next);
    }
    this.#doubt = doubtAfter(effect, this.#doubt);
    if (effect.kind === "unknown") this.#isServed = false;
    if (effect.kind === "expired") {
      this.#lastError = effect.error;
      this.#epoch = effect.epoch;
      this.#send();
      return;
    }
    if (effect.kind === "nothing") this.#lastError = effect.error;
    const hint = effect.kind === "nothing" ? effect.leader : null;
    this.#target = nextAfter(this.#context.nodes, node, hint);
    this.#leaderlessCount = isLeaderless(effect) ? this.#leaderlessCount + 1 : 0;
    const isHopeless = this.#leaderlessCount === leaderlessMax || this.#wasAsked(this.#target);
    if (isHopeless || (this.#hasPaused && this.#target !== hint)) this.#pauseThenSend(node);
    else this.#send();
  };

  #wasAsked(node: NodeName): boolean {
    const at = this.#asked.indexOf(node);
    return at >= 0 && at < this.#askedCount;
  }

  #pauseThenSend(last: NodeName): void {
    const { clock } = this.#context.env;
    this.#askedCount = 0;
    this.#leaderlessCount = 0;
    this.#hasPaused = true;
    const waitMs = this.#rng.int(this.#pauseMs * 500, this.#pauseMs * 1000) / 1000;
    this.#pauseMs = Math.min(this.#pauseMs * 2, pauseMsMax);
    if (clock.now() + waitMs * 1e6 >= this.#deadlineNs) this.#giveUp(last);
    else clock.setTimer(waitMs, this.#send);
  }

  #giveUp(node: NodeName): void {
    this.#isServed = false;
    this.#done(this.#rules.giveUp(this.#doubt, this.#lastError), node);
  }
}

/** Whether the node responded that it knows no leader. */
function isLeaderless(effect: CopyEffect): boolean {
  return effect.kind === "nothing" && effect.error === "not-leader" && effect.leader === null;
}

/** Returns the leader that the last node named, or otherwise the next node in the ring. */
function nextAfter(nodes: readonly NodeName[], last: NodeName, hint: NodeName | null): NodeName {
  if (hint !== null && hint !== last && nodes.includes(hint)) return hint;
  return nodes[(nodes.indexOf(last) + 1) % nodes.length] ?? last;
}

function homeOf(context: ClientContext): NodeName {
  const { nodes, thread, home = nodes[thread % nodes.length] } = context;
  if (home === undefined) throw new RangeError("a clerk needs at least one node");
  return home;
}
