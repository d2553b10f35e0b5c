import { appendFileSync, closeSync, fstatSync, openSync, renameSync } from "node:fs";

export type LineFile = {
  /** Adds a line, given without its newline. */
  add(line: string): void;
  /** Writes all buffered lines to the kernel. */
  flush(): void;
};

/** The limit for each of the two files. Together they hold on the order of 100,000 messages. */
const fileBytesMax = 8 * 2 ** 20;
const pendingCharsMax = 64 * 1024;
/** A killed node loses at most this many milliseconds of unflushed lines. */
const flushEveryMs = 50;

/**
 * A file of lines that is appended to across all starts of a node. If `older` is given, only the latest lines are kept: a full
 * file replaces the `older` file.
 */
export function openLineFile({
  file,
  older,
  bytesMax = fileBytesMax,
  onError = () => undefined,
}: {
  readonly file: string;
  readonly older?: string;
  readonly bytesMax?: number;
  /** Called when a line could not be written. No further lines are written. */
  readonly onError?: (error: Error) => void;
}): LineFile {
  let handle: number | null = null;
  let bytes = 0;
  let pending = "";
  let timer: NodeJS.Timeout | null = null;

  function attempt(step: () => void): void {
    try {
      step();
    } catch (error) {
      // A lack of disk space for its records must not change the node's behaviour.
      if (handle !== null) closeSync(handle);
      handle = null;
      onError(error as Error);
    }
  }

  function open(): void {
    handle = openSync(file, "a");
    bytes = fstatSync(handle).size;
  }

  function write(to: number, text: string): void {
    appendFileSync(to, text);
    bytes += Buffer.byteLength(text);
    if (older === undefined || bytes < bytesMax) return;
    handle = null;
    closeSync(to);
    renameSync(file, older);
    open();
  }

  function flush(): void {
    if (pending === "") return;
    const text = pending;
    pending = "";
    if (timer !== null) clearTimeout(timer);
    timer = null;
    const to = handle;
    if (to !== null) attempt(() => write(to, text));
  }

  attempt(open);
  return {
    flush,
    add(line) {
      if (handle === null) return;
      pending += `${line}\n`;
      if (pending.length >= pendingCharsMax) flush();
      else timer ??= setTimeout(flush, flushEveryMs).unref();
    },
  };
}
