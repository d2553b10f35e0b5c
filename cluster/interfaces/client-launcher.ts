// Starts the user's client program, on this machine or in a container.

/** Receives what a client program does. No method is called before the launch has returned. */
type ProgramListener = {
  onStdout(text: string): void;
  onStderr(text: string): void;
  /** The program accepts no more input. Some of its output may still arrive. */
  onExit(): void;
  /** Called last. `how` describes the exit and completes a sentence whose subject is the program. */
  onEnd(how: string, exitCode?: number | null): void;
};

export type LaunchedProgram = {
  /** Writes to the program's standard input. */
  write(text: string): void;
  /** Kills the program and everything that it started, and stops reading its output. Idempotent. */
  kill(): void;
};

/** Starts `command` with `sh`. Never throws: a failure to start is reported to `onEnd`. */
export type LaunchProgram = (
  program: { readonly command: string; readonly env: Readonly<Record<string, string>> },
  listener: ProgramListener,
) => LaunchedProgram;
