// Learns from the controls which calls an operation makes before its response. Unlike `CallWatch.learn`, it costs no trials.
import type { Schedule } from "porcupine-ts/internal";
import type { Routine } from "../../../../nemesis/actor/interpreter.ts";
import type { SeenCall } from "../../../interfaces/named-calls.ts";
import { isWrite } from "../plan/conflicts.ts";
import type { Conduct } from "../trials/send-trials.ts";
import type { Sent } from "../trials/trial-calls.ts";
import { type CallWatch, keyOf } from "./call-watch.ts";

export type NumberedCall = SeenCall & { readonly occurrence: number };

type Tally = { count: number; totalMs: number };
type Known = Tally & { readonly calls: Map<string, Tally & { readonly call: NumberedCall }> };

/** Background work that starts right after the setup would otherwise pass for a part of the operation. */
export const stillMs = 10;
/** The first run of an operation waits this long for writes after its response. If there are any, the second confirms them. */
const lateMs = 100;

export class OwnCalls {
  readonly watch: CallWatch;
  /** By operation. */
  readonly #known = new Map<string, Known>();
  readonly #lateCounts = new Map<string, number>();

  readonly #writes: readonly string[];

  constructor(watch: CallWatch, writes: readonly string[]) {
    this.watch = watch;
    this.#writes = writes;
  }

  /** Sends a control, and reports the calls of its first actor, `f`. */
  tracing(f: string, order: string, onCalls: (calls: NumberedCall[]) => void): Conduct {
    const [first = 0, ...others] = [...order].map(Number);
    const trace = this.#trace.bind(this);
    return function* (send) {
      const sent = [yield* trace(f, send(first), onCalls)];
      for (const slot of others) sent.push(yield* send(slot));
      return { sent };
    };
  }

  /** The calls that at least two runs of the operation had, and at least half of all. Undefined before its second run. */
  usualCalls(f: string): NumberedCall[] | undefined {
    const known = this.#known.get(f);
    if (known === undefined || known.count < 2) return undefined;
    const least = Math.max(2, known.count / 2);
    return [...known.calls.values()].flatMap(({ call, count }) =>
      count >= least && !this.watch.isPoll(call) ? call : [],
    );
  }

  /** The operations that were seen to write soon after their response. No order holds those writes. */
  lateWriters(): string[] {
    return [...this.#lateCounts].flatMap(([f, count]) => (count > 1 ? f : []));
  }

  /** Whether any run was followed by a write, or none has been watched yet. */
  mayWriteLate(f: string): boolean {
    return this.#lateCounts.has(f) || !this.#known.has(f);
  }

  /** The mean time of the operation, or of one of its calls. Undefined if no control had that call. */
  usualMs(f: string, call?: NumberedCall): number | undefined {
    const known = this.#known.get(f);
    const tally = call ? known?.calls.get(idOf(call)) : known;
    return tally && tally.totalMs / tally.count;
  }

  *#trace(
    f: string,
    sending: Routine<Sent>,
    onCalls: (calls: NumberedCall[]) => void,
  ): Routine<Sent> {
    yield* this.watch.untilStill(stillMs);
    const sent = yield* sending;
    // A worker's long poll may end during the operation, but it began earlier.
    const seen = (yield* this.watch.take()).filter(({ tookMs = 0 }) => tookMs <= sent.tookMs);
    if (sent.problem !== undefined) return sent;
    // The log arrives a little after the response. The proxy's clock may differ from ours, so only its own times are compared.
    const endMs = (seen.find(({ isEmpty }) => !isEmpty)?.atMs ?? Infinity) + sent.tookMs;
    const calls = numbered(seen.filter(({ atMs }) => atMs <= endMs));
    const known = this.#known.get(f) ?? { count: 0, totalMs: 0, calls: new Map() };
    this.#known.set(f, counted(known, sent.tookMs));
    for (const call of calls) {
      const tally = known.calls.get(idOf(call)) ?? { call, count: 0, totalMs: 0 };
      known.calls.set(idOf(call), counted(tally, call.tookMs ?? 0));
    }
    onCalls(calls);
    if (!this.#writes.includes(f)) return sent;
    const waits = known.count === 0 || (known.count < 3 && this.#lateCounts.has(f));
    const later = waits ? yield* this.watch.untilStill(lateMs) : [];
    if ([...seen.slice(calls.length), ...later].some((call) => isWrite(call) && !call.isEmpty))
      this.#lateCounts.set(f, (this.#lateCounts.get(f) ?? 0) + 1);
    return sent;
  }
}

function counted<Some extends Tally>(tally: Some, tookMs: number): Some {
  return { ...tally, count: tally.count + 1, totalMs: tally.totalMs + tookMs };
}

export function numbered(calls: readonly SeenCall[]): NumberedCall[] {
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
