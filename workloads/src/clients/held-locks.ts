import { isServed } from "porcupine-ts/internal";
import type { Clock, NodeName, Timer } from "../../../cluster/interfaces/node-env.ts";
import type { Invocation } from "../../../cluster/interfaces/system.ts";
import type { OperationSpec } from "../operation-spec.ts";
import type { Generator } from "./generator.ts";
import { abandon, pinnedGroup, type Worker, type Workers } from "./workers.ts";

type Options = {
  readonly workers: Workers;
  readonly generator: Generator;
  readonly clock: Clock;
  readonly nodes: readonly NodeName[];
  readonly workload: {
    readonly heldLocks?: number;
    readonly ratePerSecond?: number;
    readonly operations: readonly OperationSpec[];
  };
};

type Lock = {
  key: string;
  /** Whether the holder releases it after each fault. Otherwise it does so only after the waiter has had it. */
  readonly isHandedOver: boolean;
  /** Whether the waiter has had it since the holder acquired it. */
  wasTaken: boolean;
  /** After an unknown outcome or a failed release, the key may stay locked for ever. */
  isInDoubt: boolean;
};

type Contender = {
  readonly worker: Worker;
  readonly lock: Lock;
  readonly role: "holder" | "waiter";
};

/** The pause before an `acquire`. The holder's is shorter, so that it has its lock back before the next fault. */
const pauseMs = { holder: 100, waiter: 250 };
/** A waiter keeps the lock for this long, so that the holder asks for it meanwhile. */
const waiterHoldsMs = 300;

/**
 * Extra clients that keep locks across faults. The regular clients release a lock at once, so none of them outlasts a lease.
 *
 * Each lock has a holder at one node, and a waiter at the next that asks for it all the time. If a fault ends the holder's lease,
 * the waiter gets the lock too early. With fencing tokens, the holder then writes after the waiter. Every second lock is instead
 * handed over after each fault, which shows whether a waiter whose own lease has ended still gets it.
 */
export class HeldLocks {
  readonly #options: Options;
  readonly #contenders: Contender[] = [];
  /** The holders that have their lock, and do nothing. */
  readonly #holding = new Set<Contender>();
  readonly #timers = new Map<Contender, Timer>();
  #hasFault = false;
  #isStopped = false;

  constructor(options: Options) {
    this.#options = options;
  }

  start(): void {
    const { workers, nodes, workload } = this.#options;
    const { heldLocks = 0, operations } = workload;
    const group = pinnedGroup(1, operations);
    for (let at = 0; at < heldLocks; at++) {
      const lock = {
        key: this.#newKey(),
        isHandedOver: at % 2 === 1,
        wasTaken: false,
        isInDoubt: false,
      };
      for (const [offset, role] of (["holder", "waiter"] as const).entries()) {
        const home = nodes[(at + offset) % nodes.length];
        const worker = workers.add({ group, home, keepsClients: true });
        const contender = { worker, lock, role };
        this.#contenders.push(contender);
        this.#sendAfter(pauseMs[role], contender);
      }
    }
  }

  setFault(isActive: boolean): void {
    this.#hasFault = isActive;
    this.#wake(({ isHandedOver, wasTaken }) => isHandedOver || wasTaken);
  }

  /** The locks stay as they are, because no other client uses their keys. */
  stop(): void {
    this.#isStopped = true;
    for (const timer of this.#timers.values()) timer.cancel();
    for (const { worker } of this.#contenders) abandon(worker);
  }

  /** During a fault, a holder's node may be unable to take its write or its release. */
  #wake(isDue: (lock: Lock) => boolean): void {
    for (const holder of this.#hasFault ? [] : this.#holding)
      if (isDue(holder.lock) && this.#holding.delete(holder)) this.#sendAfter(0, holder);
  }

  #sendAfter(ms: number, contender: Contender, call?: Invocation): void {
    if (this.#isStopped) return;
    const send = () => (call ? this.#send(contender, call) : this.#sendNext(contender));
    this.#timers.set(contender, this.#options.clock.setTimer(ms, send));
  }

  /** Sends the next operation that the client owes for its lock, or otherwise an `acquire`. */
  #sendNext(contender: Contender): void {
    const { generator, workload } = this.#options;
    const { worker, lock, role } = contender;
    // Only the holder changes the key, because the waiter must stay with the lock that is held.
    if (role === "holder" && lock.isInDoubt)
      Object.assign(lock, { key: this.#newKey(), isInDoubt: false });
    const target = { object: lock.key, write: { f: "acquire", key: lock.key } };
    const acquires = workload.operations.filter(({ f }) => f === "acquire");
    const call = generator.writeTo(target, worker, acquires);
    if (role === "waiter" && call?.f === "release") {
      lock.wasTaken ||= call.key === lock.key;
      this.#wake(({ wasTaken }) => wasTaken);
      this.#sendAfter(waiterHoldsMs, contender, call);
    } else if (call !== undefined) this.#send(contender, call);
  }

  #send(contender: Contender, call: Invocation): void {
    const { worker, lock, role } = contender;
    worker.isPatient = call.f === "acquire";
    this.#options.workers.perform(worker, call, (_worker, { f, key }, completion) => {
      const isOk = completion.type === "ok";
      if (key === lock.key)
        lock.isInDoubt ||= completion.type === "info" || (f === "release" && !isOk);
      if (f === "acquire" && isOk && role === "holder") {
        lock.wasTaken = false;
        this.#holding.add(contender);
      } else if (f === "write" ? isServed(completion) : f === "acquire" && isOk)
        this.#sendAfter(0, contender);
      else this.#sendAfter(isOk ? pauseMs[role] : this.#retryMs(role), contender);
    });
  }

  /** The waiters together ask no more often than the load's rate, which may protect a slow system. */
  #retryMs(role: Contender["role"]): number {
    const { heldLocks = 0, ratePerSecond = Infinity } = this.#options.workload;
    return Math.max(pauseMs[role], Math.ceil((1000 * heldLocks) / ratePerSecond));
  }

  #newKey(): string {
    return this.#options.generator.reserveKey?.() ?? "";
  }
}
