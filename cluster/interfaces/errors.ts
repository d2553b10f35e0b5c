/** Identifies a failure. The CLI prints the code and scripts match it, so never rename a code. */
export type ClusterErrorCode =
  | "E_DOCKER_UNAVAILABLE"
  | "E_DOCKER"
  | "E_IMAGE_MISSING"
  | "E_IMAGE_BUILD"
  | "E_SUBNET"
  | "E_PORT_IN_USE"
  | "E_NODE_UNHEALTHY"
  | "E_NODE_EXITED"
  | "E_EFFECT_OUTLIVES_HEAL"
  | "E_DISK"
  | "E_MEMORY"
  | "E_GO"
  | "E_PROXY"
  | "E_AGENT"
  | "E_KUBERNETES"
  | "E_QUEUE"
  | "E_UNSUPPORTED"
  | "E_INTERRUPTED";

/** Details that help the user act on an error, for any code. */
export type ClusterErrorDetails = {
  readonly node?: string;
  readonly container?: string;
  /** How long we waited before giving up. */
  readonly waitedMs?: number;
};

/**
 * An environment failure: Docker, an image, or a node that never became healthy (exit code 69).
 *
 * Do not use it for findings about the system (those are verdicts), for bad input (`InputError`) or for internal errors
 * (those are `AssertionError`s, which nothing catches).
 */
export class ClusterError extends Error {
  override readonly name = "ClusterError";
  readonly code: ClusterErrorCode;
  readonly details: ClusterErrorDetails;

  constructor(
    code: ClusterErrorCode,
    message: string,
    details: ClusterErrorDetails = {},
    options?: ErrorOptions,
  ) {
    super(message, options);
    this.code = code;
    this.details = details;
  }
}

/** `withoutAdvice` is set if the message goes on with advice on the run's files. It is for a caller that removes them. */
export type AdvisedError = Error & { withoutAdvice?: string };

/** Invalid arguments or input. The message states what was expected and what was received. */
export class InputError extends Error {
  override readonly name = "InputError";
  readonly code = "E_INPUT";
}

/** An entry of `--only` names no write and no pair of the system. */
export class UnknownTrialError extends InputError {
  readonly entry: string;

  constructor(message: string, entry: string) {
    super(message);
    this.entry = entry;
  }
}

/** The preflight check got a wrong response, which a mistake in the system file can explain as well as a bug of the store. */
export class WrongResponseError extends InputError {
  /** Set if the requests are known to work elsewhere. A run then reports this as a finding. */
  finding?: { readonly problem: string; readonly requests: readonly string[] };
}

/**
 * Reports a failure after Ctrl-C as the interruption that caused it. `during` completes "interrupted ...". Without
 * this, an aborted signal's own error would look like an internal error.
 */
export async function interruptible<Result>(
  signal: AbortSignal,
  during: string,
  work: () => Promise<Result>,
): Promise<Result> {
  try {
    const result = await work();
    if (!signal.aborted) return result;
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  throw new ClusterError("E_INTERRUPTED", `interrupted ${during}`);
}
