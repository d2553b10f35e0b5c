import type { HistoryErrorDetails } from "../base/errors.ts";
import type { CoreOperation } from "../contracts/anomaly.ts";
import type { CheckOptions, CheckResult } from "../contracts/checker.ts";
import type { NilReading } from "../formats/op-lines.ts";
import type { ColumnNames } from "../formats/records/columns.ts";
import type { FunctionMap } from "../history/mapped-sink.ts";
import type { ReadSummary } from "../history/operation-sink.ts";
import type { WeakEvidence } from "../linearizability/weak-evidence.ts";

export type CheckFileInput = {
  readonly file: string;
  /** A name of `formats`, or `auto`. */
  readonly format: string;
  /** The meaning of a nil read if the file leaves that open. Default: `absent` for records, otherwise see `NilReading`. */
  readonly nil?: NilReading | undefined;
  /** For records of whole operations: the columns whose names are not recognized. */
  readonly columns?: ColumnNames | undefined;
  readonly checker: string;
  /** Without a `model`, the model that the file names is used. */
  readonly options: CheckOptions;
  /** Each object's value before the first operation (see `beginWith`). For `linearizable` and `transactions`. Default: null. */
  readonly initial?: unknown;
  /** Adds the order that explains a valid history to `stats.witness`. For `linearizable` and `transactions`. */
  readonly witness?: boolean;
  /** Renames or ignores the file's functions. */
  readonly functions?: FunctionMap;
  /** For the check alone, without reading. */
  readonly timeoutMs: number;
  /** The limit on the growth of the process's resident size, including reading. */
  readonly memoryBytes: number;
  /** Leaves the worker thread idle for the next call that sets this, which makes many small files much faster to check. */
  readonly reuseThread?: boolean;
  /** Called about once a second while the file is read. */
  readonly onReading?: (progress: ReadingProgress) => void;
  /** Called when the file was read. */
  readonly onRead?: (facts: FileFacts) => void;
};

/** The input of the `checkFile` worker. It has no callbacks, and `file` is only for messages. */
export type FileWorkerInput = Required<
  Omit<CheckFileInput, "reuseThread" | "onReading" | "onRead">
> & {
  /** The open file. Descriptors are shared by the whole process. */
  readonly fd: number;
  /** A shared flag: 1 makes the check stop and report its progress. */
  readonly stop: Int32Array;
};

/** What a reader learns about a file. */
export type ReadFacts = Omit<ReadSummary, "lines" | "integersMax"> & {
  readonly format: string;
  /** The model from the options, or otherwise the one that the file names; null if the checker needs none. */
  readonly model: string | null;
  /** Null when time ran out while a large file was read. */
  readonly lines: number | null;
  /** The operations that `functions` hid. */
  readonly ignoredCount?: number;
  /** Set if the history cannot violate linearizability, whatever the system did. */
  readonly weakEvidence?: WeakEvidence;
};

/** Facts about a file, known once it has been read. */
export type FileFacts = ReadFacts & { readonly operationCount: number; readonly parseMs: number };

/** How much of a file has been read so far, and how many operations were called in that part. */
export type ReadingProgress = {
  readonly bytes: number;
  readonly fileBytes: number;
  readonly operations: number;
};

/** An operation of a core, with its call and return times if they are known. */
export type TimedOperation = Omit<CoreOperation, "expected" | "observed"> & {
  /** What the other core operations allow at this point, if the checker reports it. */
  readonly expected?: string;
  readonly observed?: string;
};

export type FileWorkerMessage =
  /** The file is about to be read. `rssBytes` is the resident size of the process. */
  | { readonly kind: "begin"; readonly rssBytes: number }
  | { readonly kind: "reading"; readonly progress: ReadingProgress }
  | { readonly kind: "read"; readonly facts: FileFacts }
  /** The verdict is `invalid`, whether or not the explanation finishes. */
  | { readonly kind: "invalid"; readonly result: CheckResult }
  | {
      readonly kind: "checked";
      readonly result: CheckResult;
      readonly core: readonly TimedOperation[];
      readonly checkMs: number;
      readonly peakRssBytes: number;
    }
  /** The file or the options are bad. */
  | { readonly kind: "refused"; readonly message: string; readonly details: HistoryErrorDetails };
