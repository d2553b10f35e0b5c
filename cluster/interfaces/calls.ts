/** One service opens TCP connections to another, and at least one of them sends data. */
export type Edge = { readonly caller: string; readonly callee: string };

export type ObservedEdge = Edge & {
  /** The requests and responses per second during the warm-up. 0 if the edge appeared later, so that it got no faults. */
  readonly perSecond: number;
  /** The id of the fault after which the traffic did not resume. */
  readonly silentAfter?: string;
};

/** The value of a `calls` line in the history. Each line replaces the previous one. */
export type CallsLine = { readonly edges: readonly ObservedEdge[] };
