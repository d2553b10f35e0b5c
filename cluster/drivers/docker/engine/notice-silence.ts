import { Readable } from "node:stream";
import { finished } from "node:stream/promises";
import { setTimeout as sleep } from "node:timers/promises";
import type Docker from "dockerode";
import { scaled } from "../../../interfaces/utilities/timeout-scale.ts";
import { statusOf } from "./engine-error.ts";

/** Timeouts for an engine. */
export type Patience = {
  /** The timeout for calls that a healthy engine completes immediately. */
  readonly answerWithinMs: number;
  /** Pings are sent during every long call. An engine that responds to none in time counts as unresponsive. */
  readonly ping: { readonly everyMs: number; readonly withinMs: number };
  /** Shorter limits for an engine that was already unresponsive, to avoid repeated long waits. */
  readonly pingOfMute: { readonly everyMs: number; readonly withinMs: number };
};

const patient: Patience = {
  answerWithinMs: scaled(25_000),
  ping: { everyMs: 5_000, withinMs: scaled(10_000) },
  pingOfMute: { everyMs: 0, withinMs: scaled(2_000) },
};

/** Calls without a time limit: building and pulling images, and waiting for a container to exit. */
const lasting = /^\/(?:build|images\/create|containers\/[^/]+\/wait)\b/;

/** Rejects with the reason if the engine becomes unresponsive before `work` settles. */
export type WhileAnswering = <Result>(work: Promise<Result>) => Promise<Result>;

/**
 * Guarantees that every call to this engine settles: with its response, or after its time limit with an error that says that
 * the engine is unresponsive. `where` names the engine in that error.
 */
export function noticeSilence(
  { modem }: Docker,
  where: string,
  { answerWithinMs, ping, pingOfMute }: Patience = patient,
): WhileAnswering {
  const dial = modem.dial.bind(modem);
  let isMute = false;

  function answersPing(withinMs: number): Promise<boolean> {
    const call = { path: "/_ping", method: "GET", statusCodes: { 200: true } };
    return new Promise((resolve) => {
      dial({ ...call, abortSignal: AbortSignal.timeout(withinMs) }, (error) =>
        resolve(error === null || statusOf(error) !== null),
      );
    });
  }

  /** Null once `over` is aborted. */
  async function untilMute(what: string, over: AbortSignal, limitMs: number) {
    const startMs = performance.now();
    const waitedMs = (): number => performance.now() - startMs;
    while (!over.aborted) {
      const { everyMs, withinMs } = isMute ? pingOfMute : ping;
      await sleep(everyMs, undefined, { signal: over }).catch(() => undefined);
      if (over.aborted) break;
      isMute = !(await answersPing(withinMs));
      if (over.aborted || !(isMute || waitedMs() > limitMs)) continue;
      const seconds = Math.round(waitedMs() / 1000);
      return new Error(`Docker at ${where} has not responded to ${what} for ${seconds} s`);
    }
    return null;
  }

  modem.dial = (options, callback) => {
    const [path = ""] = options.path.split("?");
    const isLasting = lasting.test(path);
    const over = new AbortController();
    const givenUp = new AbortController();
    const signals = [givenUp.signal, ...(options.abortSignal ? [options.abortSignal] : [])];
    let progress: Readable | null = null;

    dial({ ...options, abortSignal: AbortSignal.any(signals) }, (error, result) => {
      if (givenUp.signal.aborted) return;
      if (isLasting && result instanceof Readable) {
        progress = result;
        const end = (): void => over.abort();
        finished(result).then(end, end);
      } else over.abort();
      // Keep only the engine's message, without dockerode's prefix.
      if (error !== null) error.message = error.message.replace(/^\(HTTP.*?\) .*? - /, "").trim();
      callback?.(error, result);
    });
    const limitMs = isLasting ? Number.POSITIVE_INFINITY : answerWithinMs;
    const shortPath = path.replace(/(?<=[0-9a-f]{12})[0-9a-f]{52}/, "");
    void untilMute(`${options.method} ${shortPath}`, over.signal, limitMs).then((silence) => {
      if (silence === null) return;
      givenUp.abort(silence);
      if (progress === null) callback?.(silence, null);
      else progress.destroy(silence);
    });
  };

  return async (work) => {
    const over = new AbortController();
    const silence = untilMute("a ping", over.signal, Number.POSITIVE_INFINITY);
    try {
      return await Promise.race([
        work,
        silence.then((error) => (error === null ? work : Promise.reject(error))),
      ]);
    } finally {
      over.abort();
    }
  };
}
