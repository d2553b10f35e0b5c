import { trueClock } from "../../simulator/world/clocks.ts";
import { EventQueue } from "../../simulator/world/event-queue.ts";
import { DataDirectory } from "../data-directory.ts";
import type { Ending, Guest, Guests, Host } from "../guest.ts";

export type Observed = { stdout: string[]; stderr: string[]; ending: Ending | null };

type Options = Partial<Pick<Host, "seed" | "data" | "args">> & {
  readonly input?: readonly string[];
  /** Called after each line of standard output. `restart` kills the guest and starts another. */
  readonly onLine?: (line: string, guest: Guest, restart: () => void) => void;
};

/** Runs one guest until it ends, or for a minute. */
export function runGuest(guests: Guests, options: Options = {}): Promise<Observed> {
  const { seed = 1, data = new DataDirectory(), args = [], input = [], onLine } = options;
  const queue = new EventQueue();
  const clock = trueClock({ queue, running: null });
  const observed: Observed = { stdout: [], stderr: [], ending: null };
  let guest: Guest;
  const restart = (): void => {
    guest?.kill();
    guest = guests.start({
      args,
      clock,
      seed,
      data,
      stdout: (line) => {
        observed.stdout.push(line);
        if (onLine) clock.setTimer(0, () => onLine(line, guest, restart));
      },
      stderr: (line) => observed.stderr.push(line),
      ended: (ending) => {
        observed.ending = ending;
        queue.halt();
      },
    });
  };
  clock.setTimer(0, restart);
  for (const line of input) clock.setTimer(0, () => guest.input(line));
  return new Promise((resolve, reject) =>
    setImmediate(() => {
      try {
        guests.pace(queue.stepsUntil(60e9));
        resolve(observed);
      } catch (error) {
        reject(error);
      } finally {
        guests.close();
      }
    }),
  );
}
