export type { CheckedFile } from "./check-file.ts";
export { checkFile } from "./check-file.ts";
export type {
  CheckFileInput,
  FileFacts,
  ReadingProgress,
  TimedOperation,
} from "./check-file-messages.ts";
export { exportEdn } from "./export-edn.ts";
export type { LinearizableWitness } from "./find-witness.ts";
export { matchLines } from "./match-lines.ts";
export type { ReadHistory, ReadHistoryOptions } from "./read-history.ts";
export { readHistory } from "./read-history.ts";
export type { Check, CheckedResult, CheckProgress, RunChecksInput } from "./run-checks.ts";
export { runChecks } from "./run-checks.ts";
export type { StreamedHistory, StreamHistoryInput, StreamProgress } from "./stream-history.ts";
export { streamHistory } from "./stream-history.ts";
