import type { Operation } from "../history/operation.ts";
import type { IsolationAnomaly } from "../transactions/explanation/isolation-anomaly.ts";
import type { Diagnosis } from "./diagnosis.ts";
import type { Story } from "./story.ts";

/** A violation that a checker found, such as an operation that cannot be ordered, with the evidence for reports. */
export type Anomaly = {
  readonly kind:
    | "stale-read"
    | "lost-write"
    | "duplicate"
    /** One version had two values: conditional puts that should have excluded each other all took effect. */
    | "duplicate-version"
    | "phantom"
    | "broken-lock"
    | "wrong-answer"
    | "wrong-count"
    /** The accounts of a bank do not add up. */
    | "wrong-total"
    | "negative-balance"
    /** Two transactions each did what the other one's effect forbids. */
    | "write-skew"
    | "broken-session"
    /** Replicas that must be equal differ. */
    | "split-brain"
    /** Replicas still differ after they had time to converge. `nodes` are those that deviate. */
    | "diverged"
    | "torn-record"
    | "corrupt-data"
    | "broken-watch"
    /** An ephemeral znode disappeared before its session ended, or outlived it. */
    | "wrong-ephemeral"
    /** A sequential name is not greater than all earlier names. */
    | "reused-name"
    | "unordered"
    | "stuck"
    | "too-little"
    | "broken-invariant"
    /** A custom checker or model found it, so only `reason` says what it means. */
    | "custom"
    /** A node logged a line that the `logs` checker forbids. */
    | "logged-error"
    /** An assertion inside the system failed. */
    | "failed-assertion"
    /** A process of the system exited unexpectedly. */
    | "gave-up";
  /** A built-in class, or one of the checker's `anomalyClasses`. Reports then use it instead of `kind`, with `reason` as the explanation. */
  readonly class?: string;
  /** How many anomalies of its class the check found, listed or not. Set on one example of each class, if the check found several anomalies. */
  readonly count?: number;
  readonly key?: string;
  /** For an anomaly observed inside the system: when it occurred, in nanoseconds, and on which nodes. */
  readonly time?: number;
  readonly nodes?: readonly string[];
  /** For an expected event that did not happen: the time from which it was due, in nanoseconds. */
  readonly since?: number;
  /** `index` of the invocation that cannot be ordered. */
  readonly operation?: number;
  /** `index`es of invocations around it that force the contradiction, in time order. */
  readonly related: readonly number[];
  /** One sentence: what was expected at `operation`. */
  readonly expected?: string;
  /** One sentence: what was seen there. */
  readonly observed?: string;
  /** One sentence: why no order of the core works. */
  readonly reason?: string;
  /** For a known pattern of a built-in model: the class, and the role of each operation. */
  readonly diagnosis?: Diagnosis;
  /** A machine-readable form of `expected` and `observed`. */
  readonly detail?: AnomalyDetail;
  /**
   * Operations that cannot be ordered even if every other observer is dropped and every other mutation may take effect at any
   * time after its call, or never. Sorted in call order.
   */
  readonly core?: readonly CoreOperation[];
  /** True if no operation of the core can also be relaxed; false if a limit was reached before that was proven. */
  readonly isMinimal?: boolean;
  /** If true, the core assumes that every other mutation took effect before its return, or never. Default: false. */
  readonly areOthersTimely?: boolean;
  /** For transactions: the type of isolation anomaly and its cycle. */
  readonly isolation?: IsolationAnomaly;
  readonly story?: Story;
  /** Where each order of the core fails. Set only for a core of at most six operations, if it could be determined. */
  readonly orders?: CoreOrders;
};

/** The orders of a core that respect real time. All of them are dead ends. */
export type CoreOrders = {
  /** The number of such orders. */
  readonly orders: number;
  /** At most twelve dead ends, starting with those that rule out the most orders. */
  readonly deadEnds: readonly DeadEnd[];
  readonly more: number;
};

export type DeadEnd = {
  /**
   * `impossible`: the last operation of `order` cannot follow the earlier ones, whatever operations outside the core happen in
   * between. `twice`: the whole order would need an operation outside the core to take effect twice.
   */
  readonly kind: "impossible" | "twice";
  /** `index`es of the core's operations in this order. */
  readonly order: readonly number[];
  /** At most three of the states that are possible before the last operation, or at the end for `twice`. */
  readonly states: readonly string[];
  readonly moreStates: number;
  /** How many orders end here or at the same place. */
  readonly orders: number;
};

/** An operation of a core. */
export type CoreOperation = Omit<Operation, "return"> & {
  /** Null for an operation that never returned. */
  readonly return: number | null;
  /** Nanoseconds; null where they are not known. */
  readonly callTime: number | null;
  readonly returnTime: number | null;
  /** What the other operations allow at this point. */
  readonly expected: string;
  readonly observed: string;
};

/** A machine-readable form of an anomaly's description. */
export type AnomalyDetail =
  /** For `stuck`: nothing was acknowledged. `away` describes the absence of nodes that were not waited for. */
  | { readonly kind: "silence"; readonly away?: string }
  /** For `stuck`: some operations were acknowledged, but something else did not happen in time. */
  | { readonly kind: "late"; readonly away?: string }
  /** For `stuck`: `leader` led `term` and reached all nodes in `core`, but then lost its leadership. */
  | {
      readonly kind: "deposed";
      readonly core: readonly string[];
      readonly leader: string;
      readonly term: number;
    }
  /** For `wrong-answer`. */
  | {
      readonly kind: "answer";
      /** The outcome that the client had to report, or must not report. */
      readonly due: "ok" | "no ok" | "fail" | "info" | "no ErrMaybe";
      /** The reason, as one clause about the copies of the request. */
      readonly why: string;
      /** The response to each copy, in order. */
      readonly copies: readonly AnsweredCopy[];
    }
  /** For `broken-invariant`: the invariant's `name` in kebab-case, and what it guarantees. */
  | { readonly kind: "promise"; readonly name: string; readonly promise: string }
  /** For `logged-error`. `lines` starts with the matching line, whose number in the log is `line`. */
  | {
      readonly kind: "log";
      readonly line: number;
      readonly lines: readonly string[];
      /** If false, the anomaly's `time` is that of an earlier line. */
      readonly isTimed: boolean;
      /** The error without its numbers, and how many lines of all nodes have it. */
      readonly signature: string;
      readonly count: number;
    }
  /** For the classes of `eventually`. `headline` and each of the `notes` is one sentence. */
  | {
      readonly kind: "lookup";
      readonly headline: string;
      readonly call: string;
      readonly request: string;
      readonly mismatch?: Mismatch;
      /** The status and the body, which may be cut. */
      readonly response?: string;
      readonly notes: readonly string[];
    }
  /** For the classes of `trials`. */
  | {
      readonly kind: "trial";
      readonly headline: string;
      /** How often it occurred, such as "4 of 5 trials". */
      readonly share?: string;
      /** With `share`: the headline without it. Absent in the results of earlier releases. */
      readonly event?: string;
      /** For `starts`: how the boot failed. */
      readonly failure?: string;
      readonly trial: number;
      /** The field that a regression test must be able to read. The controls have it too. */
      readonly shownBy?: string;
      /** The pairs or faults that do this damage to `field`. The trial belongs to the first. */
      readonly pairs: readonly string[];
      readonly field: string;
      /** For a forced order: the name with which `--only` replays it. */
      readonly only?: string;
      /** The call that does the damage in all those pairs, such as "UPDATE posts in edit". */
      readonly lateCall?: string;
      /** For a partial write: the entry of `explore.accept` that allows it. */
      readonly accept?: string;
      /** The calls that leave the nearest legal state, such as "edit, then rename". An outage has no state. */
      readonly nearest?: string;
      /** The known mistake that the calls of a race show. `name` is its anchor in the manual's page of remedies. */
      readonly pattern?: { readonly name: string; readonly title: string; readonly remedy: string };
      /** What to change in the application. Absent in the runs of earlier versions. */
      readonly remedy?: string;
      /** The calls between services around a fault or a hold. `note` marks the call that it hit. */
      readonly calls?: readonly {
        readonly who: string;
        readonly text: string;
        readonly note?: string;
        /** Its part in a race, such as "stale read". */
        readonly part?: string;
        /** The one call to change. Without a `pattern`, it is only the likeliest. */
        readonly isCulprit?: boolean;
        /** The place in the code that the statement's comment names. */
        readonly location?: string;
        /** The application's own frames in the stack trace that it logged when this call failed, the innermost first. */
        readonly frames?: readonly string[];
      }[];
      /** The parameters with which a schedule repeats the fault. */
      readonly fault?: Readonly<Record<string, string | number | boolean>>;
      /** The worst differences from that state, and the number of the others. */
      readonly differences: readonly {
        readonly read: string;
        readonly field: string;
        readonly expected: string;
        readonly observed: string;
      }[];
      readonly more: number;
    }
  /** For a response that a client marked as impossible. `signature` is the client's text without its numbers. */
  | { readonly kind: "impossible"; readonly signature: string }
  /** For `failed-assertion`. `details` is the JSON that the assertion reported. */
  | { readonly kind: "assertion"; readonly message: string; readonly details?: string }
  /** For `gave-up`. `gap` is the first and last index of the entries that are missing from the node's disk. */
  | {
      readonly kind: "exit";
      readonly reason: string;
      /** Names the crash independently of its run. */
      readonly signature?: string;
      /** How often the node crashed in this way. */
      readonly count?: number;
      /** The lines of the node's log that show the crash. */
      readonly lines?: readonly string[];
      /** The node could not read its own files. */
      readonly isCorrupt: boolean;
      readonly gap?: { readonly from: number; readonly to: number };
    };

/** The HTTP response to one copy of a request. `status` is absent if there was no response. */
export type AnsweredCopy = {
  readonly status?: number;
  readonly error?: string;
  /** Why the copy was never sent. */
  readonly notSent?: string;
};

/** The part of an expression that was false, and the values that it read as JSON. Those of the response come first. */
export type Mismatch = {
  readonly condition: string;
  readonly values: readonly { readonly source: string; readonly value: string }[];
};
