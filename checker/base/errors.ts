/** Identifies a failure. Callers match on codes, so a code is never renamed. */
export type HistoryErrorCode = "E_HISTORY";

/** Where the history is wrong. */
export type HistoryErrorDetails = {
  /** `index` of the op. */
  readonly index?: number;
  /** Line of the file, from 1. */
  readonly line?: number;
};

/** The input is not a valid history: it has a malformed line, or ops that no client could have recorded. */
export class HistoryError extends Error {
  override readonly name = "HistoryError";
  readonly code: HistoryErrorCode = "E_HISTORY";
  readonly details: HistoryErrorDetails;

  constructor(message: string, details: HistoryErrorDetails = {}, options?: ErrorOptions) {
    super(message, options);
    this.details = details;
  }
}

/** The message of a caught value, which does not have to be an `Error`. */
export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}

/** Throws the `HistoryError` of a line. */
export function refuse(line: number, message: string, cause?: unknown): never {
  const options = cause === undefined ? undefined : { cause };
  throw new HistoryError(`line ${line}: ${message}`, { line }, options);
}

/** Throws the `HistoryError` of the op with this `index`. */
export function refuseOp(index: number, message: string): never {
  throw new HistoryError(`op ${index}: ${message}`, { index });
}
