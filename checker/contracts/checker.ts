import type { Op } from "../history/history.ts";
import type { Operations } from "../history/operations.ts";
import type { Accounting } from "./accounting.ts";
import type { Anomaly } from "./anomaly.ts";
import type { Verdict } from "./verdict.ts";

/**
 * How much a check may cost. The core of the package has no clock: limits in seconds and bytes are
 * turned into `shouldStop` by `porcupine-ts/node`.
 */
export type Budget = {
  /** The maximum number of search steps; `Infinity` for no limit. */
  readonly stepsMax: number;
  /** The maximum number of memoized configurations. This limits memory (about 64 bytes each). */
  readonly configurationsMax: number;
  /**
   * Called every few thousand steps. Returning true ends the check with `unknown`. If the verdict is already certain, it ends
   * only the explanation.
   */
  readonly shouldStop: () => boolean;
  /** Called without an explanation as soon as `invalid` is certain, so that the verdict survives a forced stop. */
  readonly onInvalid?: (result: CheckResult) => void;
  /** Returns the lines that match a user's pattern, and throws if that takes too long. Default: no time limit. */
  readonly matchLines?: (pattern: RegExp, lines: readonly string[]) => readonly string[];
};

/** How far a linearizability check got on its current key before a limit stopped it. */
export type Progress = {
  /** Absent if keys are not independent, or there are no keys. */
  readonly key?: string;
  /** Some valid order covers `ordered` of the key's `of` completed operations. */
  readonly ordered: number;
  readonly of: number;
  /** The state after those operations, as the model describes it. */
  readonly state: string;
  /** The unordered operation that returned first; null if all are ordered. */
  readonly due: OpenOperation | null;
  /**
   * Other unordered operations that were in flight when `due` returned. At most 16, in call order, with those that never
   * returned last.
   */
  readonly open: readonly OpenOperation[];
  /** The total number of such operations. */
  readonly openCount: number;
  /** Keys without a verdict, this one included; 1 where keys are not independent. */
  readonly undecidedKeys: number;
};

/** An operation as its model describes it. `index` is the index of its invocation. */
export type OpenOperation = { readonly index: number; readonly text: string };

/** A quantity over time, for the report. Value i belongs to the time `startNs + i * stepNs`, and is null if it is unknown. */
export type CheckPlot = {
  readonly title: string;
  readonly label: string;
  readonly startNs: number;
  readonly stepNs: number;
  readonly values: readonly (number | null)[];
};

export type CheckResult = {
  readonly verdict: Verdict;
  /** A one-sentence, human-readable summary with figures. */
  readonly summary: string;
  readonly anomalies: readonly Anomaly[];
  /** Absent if the check does not examine operations, or was ended before it could count them. */
  readonly accounting?: Accounting;
  /** For each of the checker's `parts`, the number of operations or keys that show it. A missing part was not tested. */
  readonly witnesses?: Readonly<Record<string, number>>;
  /** The parts that `witnesses` counts. Here, `lacking` may name the keys or nodes that this history did not cover. */
  readonly parts?: readonly CheckPart[];
  /** If `summary` ends with what the `parts` lack: the summary without that. */
  readonly bareSummary?: string;
  /** Set if `linearizable` returns `unknown` because a limit stopped a search. */
  readonly progress?: Progress;
  readonly plots?: readonly CheckPlot[];
  /** Figures that a report may show, JSON values only. */
  readonly stats?: Readonly<Record<string, unknown>>;
};

/** Settings of one check in a workload, e.g. `{ model: "versioned-kv" }`; each checker parses its own. */
export type CheckOptions = Readonly<Record<string, unknown>>;

/** The name of a class of anomalies in headlines, and its definition in one or two sentences. */
export type AnomalyClassText = { readonly title: string; readonly meaning: string };

/** Something that a `valid` result shows only if the history has witnesses for it. */
export type CheckPart = {
  /** Kebab-case, such as `replicas-agree`. */
  readonly name: string;
  /** A noun phrase, such as `agreement of the replicas`. */
  readonly text: string;
  /** What a history without witnesses lacks, and what to change, without a final period. */
  readonly lacking: string;
  /** When a run needs a witness to be `valid`. `several-nodes`: if clients use several nodes. `faults`: if it has faults. Default: never. */
  readonly required?: "always" | "several-nodes" | "faults";
};

/** What other code needs to know about a checker, so that it compares no names. */
type CheckerTraits = {
  /** Those of its `functions` that change nothing. A name must mean the same in all models and checkers. */
  readonly reads?: readonly string[];
  /** Its own classes of anomalies, by the name that an anomaly has in `class`. */
  readonly anomalyClasses?: Readonly<Record<string, AnomalyClassText>>;
  /** What to change if a run's check is `vacuous`, without a period. Default: a longer run or more clients. */
  readonly advice?: string;
  /** The parts of the check with these options. A result counts their `witnesses`. */
  readonly parts?: (options: CheckOptions) => readonly CheckPart[];
  /** Set if it does not apply once a cluster has lost too much data to make progress. */
  readonly needsLiveness?: true;
  /** Set if a run's `timeouts.recovery` is the default of its option `withinMs`. */
  readonly waitsForRecovery?: true;
  /** Set if it takes the nodes' logs in the option `logs`. */
  readonly needsLogs?: true;
  /** Set if the history must say which client sent each operation. */
  readonly needsClients?: true;
  /** Whether these options make it measure durations in a third-party history, so that no line may lack its time. */
  readonly measuresTime?: (options: CheckOptions) => boolean;
  /** Set if it proves nothing when most of the scheduled operations were never sent. */
  readonly needsWholeLoad?: true;
  /** Set if no later operation can undo a finding. Other checkers may mistake the missing end of a history for lost data. */
  readonly soundOnPrefix?: true;
  /** Set if it stays sound without the reads of some clients, so that a workload can limit it to `groups`. */
  readonly separatesReads?: true;
  /** Set if it only counts responses, so that it cannot be a run's only check of custom operations. */
  readonly onlyCounts?: true;
  /** Set if it reads only nemesis lines, so that a history without operations can have a verdict. */
  readonly ignoresOperations?: true;
  /** Set if it examines the effects of custom operations, whatever their names. */
  readonly examinesCustom?: true;
  /** Set if it decides linearizability for its option `model`. That model may be a custom one, and a stream can check it. */
  readonly linearizes?: true;
};

export type Checker = CheckerTraits & {
  /** Kebab-case; equals the file's name. */
  readonly name: string;
  /** A few words for `whitewater list checkers`. */
  readonly summary: string;
  /** The JSON Schema of each option, by name. The workload loader accepts these keys in addition to `checker`. */
  readonly options: Readonly<Record<string, object>>;
  /** Names of options that must be given. */
  readonly required: readonly string[];
  /**
   * The supported functions (`f`); any other causes a `HistoryError`. Absent if the checker's model defines them, or if the
   * checker accepts any function.
   */
  readonly functions?: readonly string[];
  /**
   * Checks a whole history, including nemesis lines. Deterministic, and never mutates its input. An empty history is never
   * `invalid`. Throws `HistoryError` (code `E_HISTORY`) if the history is not well-formed.
   */
  check(ops: readonly Op[], options: CheckOptions, budget: Budget): CheckResult;
  /** Set if `check` needs only what every file format records. A checker with `checkOperations` accepts any format anyway. */
  readonly acceptsAnyFormat?: true;
  /** Like `check`, but takes operations in columns. For checkers that need nothing else from a history. */
  checkOperations?(operations: Operations, options: CheckOptions, budget: Budget): CheckResult;
  /**
   * Returns a function if these options give a system time to catch up. A run then repeats the final reads of each key through
   * every node, for as long as that function says that the key's result may improve.
   */
  awaits?(options: CheckOptions): ((result: CheckResult) => boolean) | undefined;
};
