/** The counters of a node that no fault has affected. */
export const noCounters = {
  /** Frames (messages to peers) that this node sent while a fault could drop or duplicate them, and what happened to them. */
  framesRisked: 0,
  framesLost: 0,
  framesDuplicated: 0,
  framesDelayed: 0,
  framesClogged: 0,
  framesRepeated: 0,
  framesWithheld: 0,
  /** Client requests to this node while they could be delayed, and those that were. */
  requestsRisked: 0,
  requestsDelayed: 0,
  /** Connections from this node that were broken, and frames that were lost with them. */
  linksReset: 0,
  framesReset: 0,
  /** Operations while the node's disk had a fault: records read, and appends and replacements requested. */
  recordsReadShaped: 0,
  writesShaped: 0,
  writesSlowed: 0,
  writesRefusedFull: 0,
  readErrors: 0,
  writeErrors: 0,
  flushesShaped: 0,
  flushErrors: 0,
  writesLost: 0,
  writesMisdirected: 0,
  recordsRotten: 0,
  powerLosses: 0,
  /** Writes that a power loss discarded or tore. */
  writesUnsynced: 0,
  /** Kills caused by `crashAt`. */
  crashes: 0,
  wipes: 0,
};

/**
 * The effects of a driver's faults on one node since boot. Only injected faults count, not background network or disk errors.
 * Counting both what a fault could affect (`met`) and what it did affect (`hit`) tells "no traffic" from "no effect".
 * Counters never decrease.
 */
export type Counters = Readonly<MutableCounters>;

export type MutableCounters = Record<Counter, number> & Partial<Record<OwnCounter, number>>;

/** The traffic that reached a fault's own setting of `LinkShape`, and the traffic that it affected. Absent until counted. */
type OwnCounter = `${string}.${"met" | "hit"}`;

export type Counter = keyof typeof noCounters;

export function addTo(counters: MutableCounters, name: keyof Counters, count = 0): void {
  counters[name] = (counters[name] ?? 0) + count;
}

export function sumOfCounters(all: Iterable<Counters>): Counters {
  const total: MutableCounters = { ...noCounters };
  for (const one of all)
    for (const name of Object.keys(one) as (keyof Counters)[]) addTo(total, name, one[name]);
  return total;
}
