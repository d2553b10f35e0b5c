import type { Json, NodeEnv } from "../../../interfaces/node-env.ts";
import type { Operation } from "./view.ts";

const logFile = "operations";
/** After this many operations, the file is rewritten as a single state. */
const operationsMax = 2000;

/** The complete state after `index` operations. `since` identifies the primary that it came from (`View.since`). */
export type State = { readonly since: number; readonly index: number; readonly text: string };

export type Recovered = { readonly state: State | null; readonly operations: readonly Operation[] };

/** Reads the log from before a restart. A torn last write is dropped, because it was never acknowledged. */
export function readLog(env: NodeEnv, done: (recovered: Recovered) => void): void {
  env.disk.read(logFile, (content) => {
    if (content.kind === "error") env.fatal(`cannot read operations: ${content.error.message}`);
    if (content.kind === "corrupt") env.fatal(`the operations are corrupt: ${content.reason}`);
    const [state = null, ...groups] = content.kind === "records" ? content.records : [];
    done({ state: state as State | null, operations: (groups as Operation[][]).flat() });
  });
}

/**
 * Stores operations on disk. One write is in flight at a time, and operations that arrive meanwhile go into the next write.
 * `durable` is the last operation that survives a restart. `onDurable` is called when it increases.
 */
export class OperationLog {
  durable = -1;
  readonly #env: NodeEnv;
  readonly #onDurable: () => void;
  #last: number;
  #waiting: Operation[] = [];
  #state: State | null = null;
  #isWriting = false;
  #countSinceState = 0;

  /** Starts by rewriting the file from this state. */
  constructor(env: NodeEnv, state: State, onDurable: () => void) {
    this.#env = env;
    this.#onDurable = onDurable;
    this.#last = state.index;
    this.replace(state);
  }

  append(operation: Operation, index: number): void {
    this.#waiting.push(operation);
    this.#last = index;
    this.#countSinceState += 1;
    this.#write();
  }

  isLong(): boolean {
    return this.#countSinceState >= operationsMax;
  }

  /** Replaces the whole log with this state. */
  replace(state: State): void {
    this.durable = -1;
    this.#state = state;
    this.#waiting = [];
    this.#last = state.index;
    this.#countSinceState = 0;
    this.#write();
  }

  #write(): void {
    if (this.#isWriting || (this.#state === null && this.#waiting.length === 0)) return;
    const [state, waiting, last] = [this.#state, this.#waiting, this.#last];
    this.#isWriting = true;
    const onWritten = (error: Error | null): void => {
      if (error !== null) this.#env.fatal(`cannot write operations: ${error.message}`);
      this.#isWriting = false;
      // If a new state is pending, it is about to replace the data that was just written.
      if (this.#state === null) {
        this.durable = state === null ? last : state.index;
        this.#onDurable();
      }
      this.#write();
    };
    if (state !== null) {
      this.#state = null;
      this.#env.disk.replace(logFile, [state], onWritten);
    } else {
      this.#waiting = [];
      this.#env.disk.append(logFile, waiting as readonly Json[], onWritten);
    }
  }
}
