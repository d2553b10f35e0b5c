/** A guest is one process of a user's program inside a simulation. It knows lines, time and files, but no protocol. */

import type { Clock } from "../../interfaces/node-env.ts";
import type { Pace } from "../../interfaces/pace.ts";
import type { DataDirectory } from "./data-directory.ts";

/** A program that is ready to run. It is plain JSON, so that it can be sent to a thread or stored. */
export type Prepared = {
  readonly kind: "javascript" | "wasi" | "native";
  /** The absolute path of a self-contained bundle, a WebAssembly module or an executable. */
  readonly file: string;
  /** The SHA-256 of the file, in hexadecimal. */
  readonly hash: string;
  /** Why a program that could have been deterministic runs as real processes. */
  readonly whyNative?: string;
};

/** Why a guest ended without being killed. Only `exit` and `crash` are evidence against the program. */
export type Ending =
  | { readonly kind: "exit"; readonly code: number }
  /** An uncaught error with its stack, a trap or a signal. */
  | { readonly kind: "crash"; readonly reason: string; readonly signal?: string | null }
  /** `isDiskFull`: the program's files reached their limit. As a real process, it might fill the real disk. */
  | { readonly kind: "unsupported"; readonly call: string; readonly isDiskFull?: true }
  /** The program did not become idle within this much real time. */
  | { readonly kind: "watchdog"; readonly afterMs: number };

/** Everything that a guest may use. */
export type Host = {
  /** The arguments after the program's name. */
  readonly args: readonly string[];
  readonly clock: Clock;
  /** Seeds all randomness of this process. */
  readonly seed: number;
  /** The same object for every incarnation of a node. */
  readonly data: DataDirectory;
  /** Lines have no line break. Both functions may run on the program's stack, so they must neither throw nor call `input`. */
  stdout(line: string): void;
  stderr(line: string): void;
  /** Called if the program waited in a busy loop. A real process could have exchanged messages meanwhile. */
  lagged?(): void;
  /** Called at most once, as the last step of a start, an input or a timer. It may throw. */
  ended(ending: Ending): void;
};

export type Guest = {
  /** Writes a line to standard input. A deterministic guest runs until it is idle. Does nothing after the end. */
  input(line: string): void;
  /** The host gets no further calls. It is safe to call this at any time, and more than once. */
  kill(): void;
  /** Only real processes need this. Other guests stand still while they get neither input nor timers. */
  setPaused?(isPaused: boolean): void;
};

export type StartGuest = (host: Host) => Guest;

/** The guests of one run. */
export type Guests = {
  readonly start: StartGuest;
  /** The world must fire its events through this: it is the watchdog, or the real clock. */
  readonly pace: Pace;
  /** Whether Whitewater itself delayed the messages of a guest. */
  hasLagged?(): boolean;
  /** Kills the remaining guests and removes their files. */
  close(): void;
};
