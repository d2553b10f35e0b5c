import type { Memory } from "./memory.ts";
import type { OpenFiles } from "./open-files.ts";
import type { ProcessClock } from "./process-clock.ts";
import type { Waiting } from "./stop.ts";

/** One call of `poll_oneoff`, with which a program waits for timers and input. */
export type Poll = {
  readonly waiting: Waiting;
  /** Writes the events that are ready into the program's memory, and returns whether there are any. */
  report(): boolean;
};

type Process = { readonly memory: Memory; readonly clock: ProcessClock; readonly files: OpenFiles };
type Subscription = { readonly at: number; readonly dueNs: number; readonly isInput: boolean };

const subscriptionBytes = 48;
const eventBytes = 32;
const types = { clock: 0, read: 1 };

/**
 * `list`, `events` and `out` are addresses in the program's memory: of `count` subscriptions, of the room for their events, and of
 * the number of events. The layouts are `subscription` and `event` of WASI preview 1.
 */
export function readPoll(
  process: Process,
  list: number,
  events: number,
  count: number,
  out: number,
): Poll {
  const { memory, clock, files } = process;
  const subscriptions: Subscription[] = [];
  for (let index = 0; index < count; index++) {
    subscriptions.push(readSubscription(process, list + index * subscriptionBytes));
  }
  return {
    waiting: {
      kind: "waiting",
      dueNs: Math.min(...subscriptions.map(({ dueNs }) => dueNs)),
      wantsInput: subscriptions.some(({ isInput }) => isInput),
    },
    report() {
      let ready = 0;
      for (const { at, dueNs, isInput } of subscriptions) {
        if (isInput ? !files.hasInput() : dueNs > clock.nowNs) continue;
        // Four fields of 64 bits: the program's tag, the type above 16 bits without an error, the available bytes, and no flags.
        const fields = [memory.get64(at), memory.get8(at + 8) << 16, 1, 0];
        memory.setFields(events + ready++ * eventBytes, fields);
      }
      memory.set32(out, ready);
      return ready > 0;
    },
  };
}

/** A subscription has its type at byte 8, and its clock or file at 16. A clock has its timeout at 24, and its flags at 40. */
function readSubscription({ memory, clock }: Process, at: number): Subscription {
  const type = memory.get8(at + 8);
  const clockOrFd = memory.get32(at + 16);
  if (type !== types.clock) {
    // Output and files are always ready.
    const isInput = type === types.read && clockOrFd === 0;
    return { at, dueNs: isInput ? Number.POSITIVE_INFINITY : 0, isInput };
  }
  const isAbsolute = memory.get8(at + 40) === 1;
  const delayNs = memory.get64(at + 24) - (isAbsolute ? clock.read(clockOrFd) : 0n);
  return { at, dueNs: clock.nowNs + Number(delayNs), isInput: false };
}
