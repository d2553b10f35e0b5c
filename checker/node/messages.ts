import type { CheckOptions, CheckResult } from "../contracts/checker.ts";
import type { Op } from "../history/history.ts";

/** One check of a run: a checker by name, and its options. */
export type Check = { readonly checker: string; readonly options: CheckOptions };

export type CheckedResult = CheckResult & {
  readonly checker: string;
  /** Milliseconds. */
  readonly tookMs: number;
};

/** The input of a worker. */
export type WorkerInput = {
  readonly ops: readonly Op[];
  readonly checks: readonly Check[];
  /** For each check. */
  readonly timeoutMs: number;
  readonly configurationsMax: number;
};

/** The worker's messages, in order: a check started, it is certainly `invalid`, and it is done. */
export type WorkerMessage =
  | { readonly kind: "start" }
  | { readonly kind: "invalid"; readonly result: CheckResult }
  | { readonly kind: "result"; readonly result: CheckedResult };
