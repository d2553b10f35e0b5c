import { createContext, Script } from "node:vm";
import { ClusterError } from "../../interfaces/errors.ts";
import type { Ending, Guest, Guests, Host, StartGuest } from "./guest.ts";

/** A timeout costs a thread, so one timeout covers all the events of a slice of this length. */
const sliceMs = 100;

let runner: { readonly context: { run?: () => void }; readonly script: Script } | undefined;

type WatchOptions = {
  /** How much real time one event may take. */
  readonly limitMs?: number;
  /** Cleans up after a timeout, which skips `finally` blocks. Returns an ending that preceded the endless loop. */
  readonly abandon?: () => Ending | null;
};

/** Runs guests (the simulated processes of a user's program) as fast as possible, and ends one that never becomes idle. */
export function watchGuests(start: StartGuest, options: WatchOptions = {}): Guests {
  const { limitMs = 10_000, abandon } = options;
  const alive = new Map<Host, Guest>();
  let running: Host | null = null;
  let hasLagged = false;
  const lagged = (): void => {
    hasLagged = true;
  };
  const enter = <T>(host: Host, run: () => T): T => {
    running = host;
    try {
      return run();
    } finally {
      running = null;
    }
  };
  const kill = (host: Host): void => {
    alive.get(host)?.kill();
    alive.delete(host);
  };
  const endRunning = (): void => {
    const host = running;
    running = null;
    if (host === null) {
      const message = `the simulator stood still for ${limitMs / 1000} s. The machine may be overloaded, or was suspended. Run the test again`;
      throw new ClusterError("E_NODE_UNHEALTHY", message);
    }
    const ending = abandon?.() ?? { kind: "watchdog", afterMs: limitMs };
    kill(host);
    host.ended(ending);
  };
  return {
    start: (host) => {
      const setTimer: Host["clock"]["setTimer"] = (delayMs, run) =>
        host.clock.setTimer(delayMs, () => enter(host, run));
      const clock = { ...host.clock, setTimer };
      const guest = enter(host, () => start({ ...host, clock, lagged }));
      alive.set(host, guest);
      return { input: (line) => enter(host, () => guest.input(line)), kill: () => kill(host) };
    },
    pace: (steps) => {
      let hasMore = true;
      const slice = (): void => {
        const endMs = performance.now() + sliceMs;
        do hasMore = steps.next();
        while (hasMore && performance.now() < endMs);
      };
      while (hasMore) if (!finishesWithin(limitMs + sliceMs, slice)) endRunning();
    },
    hasLagged: () => hasLagged,
    close: () => {
      for (const host of alive.keys()) kill(host);
    },
  };
}

export function finishesWithin(timeout: number, run: () => void): boolean {
  runner ??= { context: createContext({}), script: new Script("run()") };
  runner.context.run = run;
  try {
    runner.script.runInContext(runner.context, { timeout, displayErrors: false });
    return true;
  } catch (error) {
    if ((error as { code?: string } | null)?.code === "ERR_SCRIPT_EXECUTION_TIMEOUT") return false;
    throw error;
  } finally {
    delete runner.context.run;
  }
}
