// What one operation does between services when it runs alone. `profiler.ts` observes that in two ways:
//
// - A short observation has the calls before the response. It watches a control that runs anyway, so it costs no trial.
// - A long observation waits until the background work has ended, and has its calls too. It needs a trial of its own.
//
// A worker or a timer may make calls at the same time. So a call belongs to the operation only if it recurs.

import type { Schedule } from "porcupine-ts/internal";
import { edgeName } from "../../../interfaces/calls.ts";
import type { SeenCall } from "../../../interfaces/named-calls.ts";
import { isWrite } from "../plan/conflicts.ts";
import { keyOf } from "./call-watch.ts";
import type { Work } from "./pause-workers.ts";

export type NumberedCall = SeenCall & { readonly occurrence: number };

/** A call in a long observation. */
export type LearnedCall = NumberedCall & {
  /** Whether its request has a value of the trial. */
  readonly isMarked: boolean;
  /** How long after the operation's response it was seen. 0 if it came first. */
  readonly lateMs: number;
  /** For a call that is also idle traffic: where it has the trial's values. Otherwise only its rows tell it from a poll. */
  readonly differsBy: "request" | "response" | "rows" | undefined;
};

/** What a long observation shows about the background. */
export type Background = {
  /** The calls before the response, without those of a worker. */
  readonly own: readonly SeenCall[];
  /** How many calls of the background were known that may follow from those. */
  readonly leads: number;
  readonly writesLate: boolean;
  /** Undefined if no gate can stop those late writes. */
  readonly work: Work | undefined;
};

export type Profile = {
  readonly short: Observations<NumberedCall>;
  /** How many short observations a write has followed closely. */
  lateWrites: number;
  /** The observations from which the faults of its sweeps are planned. */
  long?: Observations<LearnedCall> | undefined;
  background?: Background;
};

/** What this many observations show is no coincidence. */
export const recurrence = 2;
/** If two observations disagree, a third decides. */
export const observationsMax = 3;

/** `firstIn` is the number of the observation that first had the call. */
type Tally<Call> = {
  readonly call: Call;
  readonly firstIn: number;
  count: number;
  totalMs: number;
};

/** The calls of one operation in several observations of one kind. */
export class Observations<Call extends NumberedCall> {
  count = 0;
  #totalMs = 0;
  readonly #tallies = new Map<string, Tally<Call>>();

  add(calls: readonly Call[], tookMs: number): void {
    this.count += 1;
    this.#totalMs += tookMs;
    for (const call of calls) {
      const tally = this.#tallies.get(idOf(call)) ?? {
        call,
        firstIn: this.count,
        count: 0,
        totalMs: 0,
      };
      this.#tallies.set(idOf(call), tally);
      tally.count += 1;
      tally.totalMs += call.tookMs ?? 0;
    }
  }

  /** A call is usual if it has recurred, and at least half of the observations had it. */
  calls(frequency: "usual" | "rare"): Call[] {
    const least = Math.max(recurrence, this.count / 2);
    return [...this.#tallies.values()].flatMap(({ call, count }) =>
      frequency === (count >= least ? "usual" : "rare") ? [call] : [],
    );
  }

  /**
   * A write that has another name each time, as in `HSET doc:abc` and `HSET doc:xyz`, because its id looks like a word. It never
   * becomes usual, so no order can hold it.
   */
  renamedWrite(): Call | undefined {
    const once = [...this.#tallies.values()].filter(
      ({ call, count }) => count === 1 && isWrite(call),
    );
    return once.find((one) =>
      once.some(
        (other) => other.firstIn !== one.firstIn && differInOneSegment(one.call, other.call),
      ),
    )?.call;
  }

  /** The mean time of the operation, or of one of its calls. Undefined if no observation had it. */
  meanMs(call?: NumberedCall): number | undefined {
    if (call === undefined) return this.count > 0 ? this.#totalMs / this.count : undefined;
    const tally = this.#tallies.get(idOf(call));
    return tally && tally.totalMs / tally.count;
  }
}

/** Compares the segments of keys and paths. The first has the verb, and must be equal. */
function differInOneSegment(one: SeenCall, other: SeenCall): boolean {
  const [own = [], others = []] = [one, other].map(({ name }) => name.split(/[/:|]/));
  const isAlike =
    edgeName(one) === edgeName(other) && own.length === others.length && own[0] === others[0];
  return isAlike && own.filter((segment, at) => segment !== others[at]).length === 1;
}

export function numbered<Call extends SeenCall>(calls: readonly Call[]): (Call & NumberedCall)[] {
  const counts = new Map<string, number>();
  return calls.map((call) => {
    const occurrence = (counts.get(keyOf(call)) ?? 0) + 1;
    counts.set(keyOf(call), occurrence);
    return { ...call, occurrence };
  });
}

/** The position of the call at which a schedule holds its actor. */
export function indexOfHold(calls: readonly NumberedCall[], hold: Schedule["hold"]): number {
  return calls.findIndex((call) => hold && idOf(call) === idOf({ ...hold, name: hold.call }));
}

export function idOf(
  call: Pick<NumberedCall, "caller" | "callee" | "name" | "occurrence">,
): string {
  return `${keyOf(call)}:${call.occurrence}`;
}
