// Tests operations that are declared idempotent, by retries and by simultaneous copies. All copies of a call share its `callId`.
import { isServed } from "porcupine-ts/internal";
import type { Clock } from "../../../cluster/interfaces/node-env.ts";
import type { Completion, Invocation } from "../../../cluster/interfaces/system.ts";
import type { Rng } from "../../../cluster/interfaces/utilities/rng.ts";
import type { Generator } from "./generator.ts";
import type { Caller } from "./generators/model-generator.ts";
import type { Worker, Workers } from "./workers.ts";

/** The first retry may overlap the original's work, and the last comes after a short fault has ended. */
const retryDelaysMs = [0, 500, 2000];
const twinsPercent = 10;
/** How often a client that waits for its retry looks for an operation outside the journeys. */
const drawsMax = 20;

/**
 * Repeats an idempotent call after an unknown outcome, until it is served. A retry takes the place of a new operation. Only its own
 * client repeats a step, and begins no other journey until then.
 */
export function withRetries(generator: Generator, clock: Clock): Generator {
  const retries = new WeakMap<Invocation, number>();
  const dueNs = new Map<Invocation, number>();
  const stepOf = ({ thread }: Caller) =>
    [...dueNs.keys()].find(({ journey }) => journey?.client === thread);

  function retry(invocation: Invocation): Invocation {
    dueNs.delete(invocation);
    retries.set(invocation, (retries.get(invocation) ?? 0) + 1);
    return invocation;
  }

  return {
    ...generator,
    next(caller, mix) {
      const step = stepOf(caller);
      for (const [invocation, atNs] of dueNs) {
        const isOwn = invocation.journey
          ? invocation === step
          : !mix?.every(({ f }) => f !== invocation.f);
        if (isOwn && atNs <= clock.now()) return retry(invocation);
      }
      if (step === undefined) return generator.next(caller, mix);
      for (let draws = 0; draws < drawsMax; draws++) {
        const other = generator.next(caller, mix);
        if (other.journey === undefined) return other;
      }
      return retry(step);
    },
    writeTo(target, caller, mix) {
      const write = generator.writeTo(target, caller, mix);
      return write?.journey && stepOf(caller) ? undefined : write;
    },
    observe(caller, invocation, completion) {
      generator.observe(caller, invocation, completion);
      if (invocation.callId === undefined) return;
      if (invocation.journey && (isServed(completion) || completion.session === "lost")) {
        // The journey has moved on or ended, whatever becomes of the other copy.
        dueNs.delete(invocation);
        retries.set(invocation, retryDelaysMs.length);
      }
      if (isServed(completion)) return;
      const count = retries.get(invocation) ?? 0;
      const delayMs = retryDelaysMs[count];
      if (delayMs === undefined || (count === 0 && completion.type === "fail")) return;
      dueNs.set(invocation, clock.now() + delayMs * 1e6);
    },
  };
}

/** Sends some idempotent calls twice at once. Each copy has its own process and its own outcome in the history. */
export function withTwins(workers: Workers, rng: Rng): Workers {
  const idle = new Set<Worker>();
  const perform: Workers["perform"] = (worker, invocation, onDone, intendedNs) => {
    if (invocation.callId === undefined || !rng.chance(twinsPercent, 100)) {
      workers.perform(worker, invocation, onDone, intendedNs);
      return;
    }
    const twin = [...idle].find(({ team }) => team === worker.team) ?? workers.add(worker.team);
    idle.delete(twin);
    let first: Completion | undefined;
    // The thread waits for both copies, so that nothing is in flight when the load has ended.
    const onCopy: typeof onDone = (_worker, _invocation, completion) => {
      if (first === undefined) first = completion;
      else {
        idle.add(twin);
        onDone(worker, invocation, first.type === "ok" ? first : completion);
      }
    };
    workers.perform(worker, invocation, onCopy, intendedNs);
    workers.perform(twin, invocation, onCopy);
  };
  return { ...workers, perform };
}
