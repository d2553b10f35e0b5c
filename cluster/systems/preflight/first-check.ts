import type { NodeName } from "../../interfaces/node-env.ts";
import type { Completion, Invocation } from "../../interfaces/system.ts";
import type { TextOutcome } from "../clients/exchange-text.ts";
import type { SystemFile } from "../system-file.ts";

/** Runs one operation through one node, with no concurrency. */
export type SendOperation = (node: NodeName, invocation: Invocation) => Promise<Answered>;

export type Answered = {
  readonly completion: Completion;
  /** The store's last raw response; empty if there was none. */
  readonly said: string;
  /** The same response as data. Absent for a client program, and if no request could be built. */
  readonly outcome?: TextOutcome | undefined;
  /** A sentence with a location, if the system file is probably to blame for a failure. */
  readonly mistake?: string | undefined;
  /** No response came within the limit of one operation. */
  readonly isTimeout?: boolean;
};

/** How many rounds of keys and how many unique values have been used. */
export type Numbering = { rounds: number; values: number };

/** The options of the preflight check, which tests each operation before the load so that a mistake does not become a verdict. */
export type FirstCheck = {
  readonly system: SystemFile;
  readonly nodes: readonly NodeName[];
  readonly ask: SendOperation;
  readonly signal: AbortSignal;
  /** Not in a run: a custom write may change data that the load reads, and the history would not show that write. */
  readonly sendsCustomWrites?: boolean;
  /** The reads are also tried with each of these. */
  readonly modes?: readonly string[];
  /** Whether a wrong read counts at once, because no replica has to catch up. */
  readonly isImpatient?: boolean;
  /** Shared by the checks of one running system, so that none meets the data of another. */
  readonly numbering?: Numbering;
  /** Called when each operation ends. Repeats of an operation, also on other keys, have the same `question`. A custom operation awaits it. */
  readonly onStep?: (
    question: string,
    node: NodeName,
    invocation: Invocation,
    answered: Answered,
  ) => unknown;
};
