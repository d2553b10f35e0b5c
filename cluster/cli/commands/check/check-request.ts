import type { CheckOptions } from "porcupine-ts";
import type { CheckedFile, CheckFileInput } from "porcupine-ts/node";
import type { ReadInto } from "../../../../reports/history/history-table.ts";
import type { CheckReports } from "./check-report.ts";
import type { ChosenChecker } from "./choose-checker.ts";

/** The check settings that apply to every history. */
export type CheckRequest = Omit<
  CheckFileInput,
  "file" | "checker" | "options" | "onReading" | "onRead"
> & {
  /** Null: detect the checker from the history. */
  readonly chosen: ChosenChecker | null;
  /** The options that `--option` gives to a checker. */
  readonly optionsFor: (checker: string) => Promise<CheckOptions>;
  readonly reports: CheckReports | null;
  readonly isExplained: boolean;
  /** Whether output lines name their history, because there are several. */
  readonly isNamed: boolean;
  /** Whether to execute the custom checks of any run folder. */
  readonly isTrusted: boolean;
};

export type NamedCheck = CheckedFile & {
  readonly checker: string;
  /** Set if the check numbered the operations differently than the file's reader does. */
  readonly read?: ReadInto;
};

/** A run whose checks are repeated. */
export type StoredRun = {
  readonly file: string;
  readonly folder: string;
  /** The checker that the history alone suggests. The run may never have promised what it checks. */
  readonly usual: string;
  /** The results of the run's custom checks. */
  readonly own: readonly NamedCheck[];
  /** `place` selects one of the run's entries with this checker. Default: the first. */
  readonly builtIn: (checker: string, place?: number) => Promise<NamedCheck>;
};
