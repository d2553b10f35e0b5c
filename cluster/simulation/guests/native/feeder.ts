import { closeSync, constants, openSync, readSync } from "node:fs";
import { Socket } from "node:net";

/** After this wait, lines go out together. They pile up in front of a busy program in Maelstrom too. */
const patienceMs = 20;
/** With more lines waiting, a write for each would slow a flood down. */
const waitingMax = 32;
/** Holds a full pipe, even with 64 KiB pages. */
const scratch = Buffer.alloc(2 ** 20);

/**
 * Writes a line to a named pipe when the program has read the one before. Maelstrom's lines rarely arrive together, and programs
 * rely on that: one that calls `select` before each buffered read never sees the second line of a batch.
 */
export class Feeder {
  readonly #stream: Socket;
  readonly #readEnd: number;
  readonly #waiting: { readonly line: string; readonly sinceMs: number }[] = [];

  constructor(path: string, fd: number) {
    // A write fails only when the program has ended, which is reported anyway.
    this.#stream = new Socket({ fd, readable: false }).on("error", () => undefined);
    this.#readEnd = openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  }

  add(lines: readonly string[], sinceMs: number): void {
    for (const line of lines) this.#waiting.push({ line, sinceMs });
  }

  /** Returns whether lines are still waiting. */
  feed(nowMs: number): boolean {
    const waiting = this.#waiting;
    if (waiting[0] === undefined) return false;
    const isBehind = waiting.length > waitingMax || nowMs - waiting[0].sinceMs >= patienceMs;
    if (!isBehind && this.#hasUnread()) return true;
    const due = waiting.splice(0, isBehind ? waiting.length : 1);
    this.#stream.write(due.map(({ line }) => `${line}\n`).join(""));
    return waiting.length > 0;
  }

  close(): void {
    this.#stream.destroy();
    closeSync(this.#readEnd);
  }

  /** Node cannot ask how full a pipe is. So this takes everything out in one read, and puts it back. */
  #hasUnread(): boolean {
    if (this.#stream.writableLength > 0) return true;
    try {
      const length = readSync(this.#readEnd, scratch);
      this.#stream.write(Buffer.from(scratch.subarray(0, length)));
      return length > 0;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EAGAIN") return false;
      throw error;
    }
  }
}
