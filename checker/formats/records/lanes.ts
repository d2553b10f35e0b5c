import { isCount } from "../../base/numbers.ts";

/** A process of the history, which runs one operation at a time. */
export type Lane = { readonly process: unknown; readonly owner: Client };

/** `count` is the number of its lanes so far, and `busy` the number of those in use. */
type Client = { count: number; busy: number; readonly free: Lane[] };

/**
 * Gives each record a process. Recorders keep a client's name after a timeout, or use one name for concurrent calls, but a
 * process may do neither. Such a client continues as `NAME#2`.
 */
export class Lanes {
  /** The number of operations that started while their client was still busy. */
  overlaps = 0;
  readonly #clients = new Map<unknown, Client>();

  /** `client` is null if the file names none. */
  take(client: unknown): Lane {
    const own = this.#clients.get(client) ?? { count: 0, busy: 0, free: [] };
    this.#clients.set(client, own);
    if (own.busy++ > 0 && client !== null) this.overlaps++;
    return own.free.pop() ?? { process: processOf(client, own.count++), owner: own };
  }

  release(lane: Lane, isReusable: boolean): void {
    lane.owner.busy--;
    if (isReusable) lane.owner.free.push(lane);
  }
}

function processOf(client: unknown, before: number): unknown {
  if (client === null) return before;
  if (before > 0) return `${client}#${before + 1}`;
  // Thread ids can be too large for a process number.
  return isCount(client) && client < 1e6 ? client : String(client);
}
