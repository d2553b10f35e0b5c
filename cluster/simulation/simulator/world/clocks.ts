// The simulator's clocks and timers. An incarnation is a node's process, from one start to the next exit or kill.
import type { Clock, Timer } from "../../../interfaces/node-env.ts";
import type { Engine } from "./engine.ts";
import type { SimEvent } from "./event-queue.ts";
import type { Incarnation } from "./sim-node.ts";
import { wallMsAt } from "./sim-node.ts";

/**
 * A scheduled callback. It belongs either to an incarnation (its start, a timer or its disk) or to no node. One class covers
 * all of them, so that the event queue sees few event types and the JavaScript engine calls each directly.
 */
export class Call implements SimEvent, Timer {
  readonly #engine: Engine;
  readonly #incarnation: Incarnation | null;
  readonly #run: () => void;

  constructor(engine: Engine, incarnation: Incarnation | null, run: () => void) {
    this.#engine = engine;
    this.#incarnation = incarnation;
    this.#run = run;
  }

  /** An incarnation's code never runs after it has ended or while it is paused. */
  fire(): void {
    const incarnation = this.#incarnation;
    if (incarnation === null) {
      this.#run();
      return;
    }
    if (!incarnation.isAlive) return;
    if (incarnation.isPaused) {
      incarnation.deferred.push(this);
      return;
    }
    const engine = this.#engine;
    engine.running = incarnation;
    this.#run();
    engine.running = null;
  }

  cancel(): void {
    this.#engine.queue.cancel(this);
  }
}

/** The clock of one incarnation. It may drift, and so may its timers. */
export function nodeClock(engine: Engine, incarnation: Incarnation): Clock {
  const { node } = incarnation;
  const { queue } = engine;
  return {
    now: () => node.nowNs(),
    wallMs: () => node.wallMs(),
    setTimer: (delayMs, onTimer) => {
      const timer = new Call(engine, incarnation, onTimer);
      if (incarnation.isAlive) queue.add((delayMs * 1e6) / node.rate, timer);
      return timer;
    },
  };
}

/** The clock of clients, the nemesis and the recorder. */
export function trueClock(engine: Engine): Clock {
  const { queue } = engine;
  return {
    now: () => queue.nowNs,
    wallMs: () => wallMsAt(queue.nowNs),
    setTimer: (delayMs, onTimer) => addCall(engine, delayMs * 1e6, onTimer),
  };
}

export function addCall(engine: Engine, delayNs: number, run: () => void): Timer {
  const call = new Call(engine, null, run);
  engine.queue.add(delayNs, call);
  return call;
}
