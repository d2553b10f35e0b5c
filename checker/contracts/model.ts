import type { Operation } from "../history/operation.ts";
import type { Operations } from "../history/operations.ts";
import type { Anomaly } from "./anomaly.ts";
import type { Diagnosis } from "./diagnosis.ts";
import type { FastPath } from "./fast-path.ts";
import type { RuleForm } from "./rule-form.ts";
import type { SumForm } from "./sum-form.ts";
import type { TextForm } from "./text-form.ts";

/**
 * A sequential specification: what one copy of the object, used by one client at a time, would do.
 *
 * States are immutable values; `step` never mutates one. The linearizability checker asks whether
 * the operations of a history can be put in an order that respects real time and that `step` allows.
 */
export type Model<State = unknown> = {
  /** Kebab-case; equals the file's name. */
  readonly name: string;
  readonly summary: string;
  /** The supported functions (`f`); any other causes a `HistoryError`. An empty list allows all functions. */
  readonly functions: readonly string[];
  /** Those of the functions that change nothing. A name must mean the same in all models and checkers. */
  readonly reads?: readonly string[];
  /** The functions that succeed in every state and return nothing. A history of only these cannot fail. */
  readonly blindWrites?: readonly string[];
  /** Sentences for the report of a violation, if users often choose this model for a system that promises less. */
  readonly caveat?: string;
  /** The functions whose call must have an argument. Null counts as one. */
  readonly needArgument?: readonly string[];
  /** True when the operations of different keys do not influence each other. */
  readonly partitionByKey: boolean;
  /** What is wrong with the argument or the result of an operation, if the model cannot read it. */
  malformed?(operation: Operation): string | undefined;
  /** Uses the columns to identify rows that are certainly not `malformed`. Other rows are checked as objects. */
  readable?(operations: Operations): (row: number) => boolean;
  init(): State;
  /**
   * The calls that take the object from `init()` to `value`, for histories with an initial value (see `beginWith`). Absent if
   * the object's initial state is fixed.
   */
  callsTo?(value: unknown): readonly Pick<Operation, "f" | "input">[];
  /**
   * Returns the state after `operation`, or `undefined` if it could not have had this outcome in `state`. For an unknown
   * outcome, returns the state after the operation takes effect (the same state if it does nothing).
   */
  step(state: State, operation: Operation): State | undefined;
  /** Identity of a state: two states that come from one `init()` are equal iff their keys are. */
  key(state: State): string | number;
  /** True if the operation cannot have changed the state, whatever its outcome was (reads, rejections). */
  isObserver(operation: Operation): boolean;
  describeState(state: State): string;
  describeOperation(operation: Operation): string;
  /**
   * True if a `maybe` operation was evaluated before its return even if it had no effect, so that `step` covers both cases at
   * one point in time. Otherwise such an operation may also never have run.
   */
  readonly maybeIsEvaluated?: boolean;
  /** `init` and `step` as rules over integers, for the search. Exactly equivalent, but much faster. */
  readonly rules?: RuleForm;
  /** Like `rules`, for a model whose state is a growing string. */
  readonly texts?: TextForm;
  /** Like `rules`, for a model whose state is a sum. */
  readonly sums?: SumForm;
  /** True if `isObserver` gives no information, so the search must detect observers itself. */
  readonly findsObservers?: boolean;
  /** Decides partitions exactly where it applies, before any search. */
  readonly fastPath?: FastPath;
  /** Derives pruning conditions from one partition's operations. Speeds up the search without changing verdicts. */
  lookAhead?(operations: readonly Operation[]): LookAhead<State>;
  /**
   * Explains in the model's terms why a core has no order. `operations` is a relaxed history, so every operation whose outcome
   * is not `open` belongs to the core. `culprit` is the core operation that returned last.
   */
  explain?(operations: readonly Operation[], culprit: Operation): Explanation | undefined;
  /**
   * Returns one sentence, without a period, on why `core` (sorted by return) has no order, or `undefined` if the model has no
   * reason. It is called only if `explain` gave none. The core is minimal unless the budget ran out. `relaxed` is the whole
   * relaxed history, core included.
   */
  reason?(core: readonly Operation[], relaxed: readonly Operation[]): string | undefined;
};

/** Necessary conditions on the states of any order of the operations. */
export type LookAhead<State> = {
  /** False when no order of all operations passes through `state`. */
  admits(state: State): boolean;
  /** How far the state has advanced. No step ever lowers this number. */
  progress(state: State): number;
  /** The highest progress at which `operation` is still possible; Infinity if there is no limit. */
  limit(operation: Operation): number;
  /** The latest call of an operation that is possible in `state` only; -Infinity when there is none. */
  neededUntil(state: State): number;
  /**
   * False if reaching `state` does not require using an optional operation (one that may never have happened), because all
   * remaining required operations would have the same outcome without it. Default: always true.
   */
  isWanted?(state: State): boolean;
  /** True if `state` cannot recur once it has been left. */
  isUnique(state: State): boolean;
  /**
   * True if `operation` is possible in every state, its result does not depend on that state, and no operation requires the
   * state to *differ* from a value. It can then be placed immediately between two states that nothing later needs.
   */
  isBlind(operation: Operation): boolean;
};

export type Explanation = {
  readonly kind: Anomaly["kind"];
  /** Describes the culprit, as does `observed`. */
  readonly expected: string;
  readonly observed: string;
  readonly related: readonly Operation[];
  readonly reason?: string | undefined;
  readonly diagnosis?: Diagnosis | undefined;
};
