import { countWhile } from "../../../base/numbers.ts";
import { Access, type Register, type Vertex } from "./register.ts";

// Decides which writes to a register are newer than which, for `staleness` and `session-guarantees`. A write has `knownBy` if it
// took effect, and did so by the position `doneBy`. `shown` has the writes that a read or a condition observed.

export const orderOption = {
  enum: ["real-time", "causal"],
  default: "real-time",
  description:
    "When write B counts as newer than write A. `causal`: B's client had written or read A. `real-time`: also if A was acknowledged or read before B started.",
} as const;

/**
 * Links the writes that took effect through `next`, so that a path leads from each write to every write that supersedes it.
 * A chain of moments, one for each call, represents real time with a linear number of edges.
 */
export function linkWrites({ initial, accesses }: Register, isCausal: boolean): void {
  const writes = accesses.filter(({ knownBy }) => knownBy !== null);
  const moments = writes.map((write): Vertex => ({ call: write.call, next: [write], visit: null }));
  for (const [at, moment] of moments.slice(1).entries()) moments[at]?.next.push(moment);
  initial.next = moments.slice(0, 1);
  for (const write of writes) {
    const at = isCausal
      ? moments.length
      : countWhile(moments.length, (one) => (moments[one]?.call ?? 0) < write.doneBy);
    write.next = moments.slice(at, at + 1);
  }
  const link = (older: Access | undefined, newer: Access): void => {
    if (older !== initial && older?.next.at(-1) !== newer) older?.next.push(newer);
  };
  for (const write of writes) link(write.shown?.[0], write);
  if (!isCausal) return;
  /** Each client's last write, and what the client has read since. */
  const pasts = new Map<number, Access[]>();
  for (const access of accesses) {
    const past = pasts.get(access.process) ?? [];
    if (access.kind === "read") for (const write of access.shown ?? []) past.push(write);
    else if (access.knownBy !== null) for (const write of past) link(write, access);
    pasts.set(access.process, access.kind !== "read" && access.isCertain ? [access] : past);
  }
}

/**
 * Visits the other writes that supersede one of `writes`, nearest first, until `onWrite` returns true. `via` is the previous
 * write on the path. The walk ignores what was called after `horizon`, so it is short for a recent write.
 */
export function someNewer(
  writes: readonly Access[],
  horizon: number,
  onWrite: (write: Access, via: Access) => boolean,
): boolean {
  const visit = {};
  const queue: Vertex[] = writes.slice();
  const vias = writes.slice();
  for (const write of writes) write.visit = visit;
  for (let at = 0; at < queue.length; at++) {
    const via = vias[at] as Access;
    for (const vertex of (queue[at] as Vertex).next) {
      if (vertex.visit === visit || vertex.call > horizon) continue;
      vertex.visit = visit;
      if (vertex instanceof Access && onWrite(vertex, via)) return true;
      queue.push(vertex);
      vias.push(vertex instanceof Access ? vertex : via);
    }
  }
  return false;
}
