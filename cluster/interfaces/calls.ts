/** One service opens TCP connections to another, and at least one of them sends data. */
export type Edge = { readonly caller: string; readonly callee: string };

export type ObservedEdge = Edge & {
  /** The requests and responses per second during the warm-up. 0 if the edge appeared later, so that it got no faults. */
  readonly perSecond: number;
  /** The id of the fault after which the traffic did not resume. */
  readonly silentAfter?: string;
  /** The name of the edge whose calls a failover moved to this one. */
  readonly replaces?: string;
};

/** The value of a `calls` line in the history. Each line replaces the previous one. */
export type CallsLine = { readonly edges: readonly ObservedEdge[] };

export function edgeName({ caller, callee }: Edge): string {
  return `${caller} → ${callee}`;
}

/** A trap is a fault on the TCP connections of an edge. It sits at the receiver, so it also catches connections that are open. */
export type Trap = {
  readonly side: "requests" | "responses";
  /** `reset` discards a message and resets its connection. For requests, it also refuses new connections. */
  readonly action: "reset" | "drop" | "hold";
  /** A random number of messages, up to this, first passes on each connection. */
  readonly passMax: number;
};

/** The error with which a stand-in (a fake outside service) responds to the requests of an edge. */
export type Failure = {
  readonly side: "requests";
  readonly status: number;
  readonly afterEffect: boolean;
};

/** What the latest trap on some links did. */
export type TrapState = {
  readonly isSet: boolean;
  /** The affected connections, or the requests of a `Failure`. */
  readonly caught: number;
  /** The connections that the receiver closed while their messages were held. Known once the trap is removed. */
  readonly abandoned: number;
};

export function sumOfTraps(states: readonly TrapState[]): TrapState {
  return {
    isSet: states.some(({ isSet }) => isSet),
    caught: states.reduce((sum, { caught }) => sum + caught, 0),
    abandoned: states.reduce((sum, { abandoned }) => sum + abandoned, 0),
  };
}
