// Writes a run's history: a line for each invocation, each completion and each event of the nemesis.
import type { Op, OpType } from "porcupine-ts";
import type { Clock } from "../../../cluster/interfaces/node-env.ts";
import type { Attempt, Completion } from "../../../cluster/interfaces/system.ts";
import type { RunValues } from "./run-lines.ts";

/**
 * A line of the history. Lines have one of two fixed shapes, which speeds up code that reads millions of them.
 * Fields without a value are not written to the file.
 */
export type JournalLine = {
  /** The line's position and time in the history. Both are -1 until the recorder sets them. */
  index: number;
  time: number;
  readonly process: Op["process"];
  readonly type: OpType;
  readonly f: string;
  readonly key: string | undefined;
  readonly value: unknown;
  readonly error: string | undefined;
  readonly node: string | undefined;
  readonly shard?: string | undefined;
  /** When an open loop wanted the operation to start, nanoseconds since the run's origin. */
  readonly intended: number | undefined;
  /** For an invocation whose client waits beyond the usual timeout: that timeout, in nanoseconds. */
  readonly lateAfter?: number;
  /** The attempts of a request that was sent more than once. `Op` documents the fields below. */
  readonly wire: readonly Attempt[] | undefined;
  readonly events?: readonly unknown[] | undefined;
  readonly custom?: Op["custom"];
  readonly rejected?: Op["rejected"];
  readonly malformed?: Op["malformed"];
  readonly unparsed?: Op["unparsed"];
  readonly command?: Op["command"];
  readonly callId?: Op["callId"];
  readonly user?: Op["user"];
  readonly session?: Op["session"];
  readonly accessError?: Op["accessError"];
  readonly journey?: Op["journey"];
};

/** The fifth argument is a completion, or any other object with a value. */
export function newLine(
  process: Op["process"],
  type: OpType,
  f: string,
  key?: string,
  {
    value,
    error,
    node,
    shard,
    wire,
    events,
    custom,
    rejected,
    malformed,
    unparsed,
    command,
    callId,
    user,
    session,
    accessError,
    journey,
  }: Partial<Completion> = {},
  intended?: number,
): JournalLine {
  // The short shape needs a third less memory, and a long simulation keeps every line.
  const ofApplication = custom ?? rejected ?? callId ?? user ?? session ?? accessError ?? journey;
  if ((shard ?? events ?? malformed ?? unparsed ?? command ?? ofApplication) === undefined)
    return { index: -1, time: -1, process, type, f, key, value, error, node, intended, wire };
  return {
    index: -1,
    time: -1,
    process,
    type,
    f,
    key,
    value,
    error,
    node,
    shard,
    intended,
    wire,
    events,
    custom,
    rejected,
    malformed,
    unparsed,
    command,
    callId,
    user,
    session,
    accessError,
    journey,
  };
}

/** Creates a line that does not come from a client, but from the nemesis or a monitor of the run. */
export function nemesisLine<Name extends keyof RunValues>(
  f: Name,
  value: RunValues[Name],
): JournalLine {
  return newLine("nemesis", "info", f, undefined, { value });
}

/**
 * The destination of lines: a file, or memory in a simulation. For a file, the line has left this process (`write(2)`) when
 * `append` returns.
 */
export type Journal = { append(op: Op): void };

export type Recorder = {
  /** Writes the line with the next index and the current time. The recorder takes ownership of the object. */
  record(line: JournalLine): void;
  /** Lines written so far. */
  count(): number;
};

export type RecorderOptions = {
  readonly clock: Clock;
  /** Time 0 of the run on the same clock, nanoseconds. */
  readonly originNs: number;
  readonly journal: Journal;
  /** Called once, when a line could not be written. */
  readonly onFailure: (error: Error) => void;
};

/**
 * The only writer of a history, so that the clients and the nemesis share one order.
 *
 * After a failure it writes nothing more. The file therefore stays a prefix of what happened, and checking a prefix is as
 * sound as checking the whole history.
 */
export function createRecorder(options: RecorderOptions): Recorder {
  const { clock, originNs, journal, onFailure } = options;
  let index = 0;
  let hasFailed = false;

  return {
    record: (line) => {
      if (hasFailed) return;
      line.index = index;
      line.time = Math.max(0, Math.round(clock.now() - originNs));
      try {
        journal.append(line as Op);
        // A stall is a time in which the test machine did not run. The clock needs them, because they postpone every `Deadline`.
        if (line.f === "stall" || line.f === "unseen-stalls") clock.stalls?.add([line as Op]);
        index += 1;
      } catch (error) {
        hasFailed = true;
        onFailure(error instanceof Error ? error : new Error(String(error)));
      }
    },
    count: () => index,
  };
}
