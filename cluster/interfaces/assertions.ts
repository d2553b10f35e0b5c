// With `assertions: true`, a run collects and checks the assertions that the user's code makes with the Antithesis SDKs.

/** Names the file to which the Antithesis SDKs write when they run outside that platform. */
export const assertionVariable = "ANTITHESIS_SDK_LOCAL_OUTPUT";

/** The folder of a run that has one file of records for each node, supporting service, and the clients. */
export const assertionFolder = "assertions";

export type AssertionKind =
  "always" | "always-or-unreachable" | "sometimes" | "reachable" | "unreachable";

/** What a line of an SDK says about an assertion. `declared`: the line is from a catalog, and nothing was evaluated. */
export type AssertionEvent = {
  readonly kind: AssertionKind;
  readonly outcome: "declared" | "true" | "false" | "failed";
  readonly message: string;
  /** `file:line`. Empty if the SDK does not know it. */
  readonly location: string;
  /** JSON, only for a failure. */
  readonly details?: string;
};

/**
 * `sdk`: a line that is not about an assertion, which shows that an SDK is active. `lost`: output that may have held a failure.
 * `dropped`: assertions that did not fail exceeded the limit.
 */
export type OutputNote = { readonly kind: "sdk" | "lost" | "dropped"; readonly message: string };

/** `mono` is the time at which Whitewater read the line, in nanoseconds. The SDKs write no timestamps. */
export type AssertionRecord = { readonly mono: number } & (AssertionEvent | OutputNote);

/** Collects the assertions of one run. */
export type AssertionCollector = {
  /** The environment for one more process of the client program. */
  programEnv(): Readonly<Record<string, string>>;
  /** Writes the records to the run's folder. Never throws. */
  save(runDir: string): Promise<void>;
};
