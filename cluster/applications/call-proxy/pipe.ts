/** A parser yields when it needs more bytes, or while a fault holds its call. */
export type Reading<T = void> = Generator<void, T, void>;

export type Sink = { write(bytes: Buffer): void; end(): void };

/** A parser sees only this much of a message. The rest passes unread. */
export const keptBytesMax: number = 1024 * 1024;
const withheldBytesMax = 4 * keptBytesMax;
const lineBytesMax = 64 * 1024;
const noBytes: Buffer = Buffer.alloc(0);

/**
 * One direction of a connection. Bytes pass as soon as they arrive, even in the middle of a message, unless the parser asks
 * to withhold them. So unless a fault is armed, a parser that misreads a length cannot stall the application.
 */
export class Pipe {
  readonly #sink: Sink;
  readonly #onError: (error: unknown) => void;
  #parser: Reading | undefined;
  #mode: "pass" | "withhold" | "discard" = "pass";
  #input = noBytes;
  #readAt = 0;
  #routedAt = 0;
  #withheld: Buffer[] = [];
  #output: Buffer[] = [];
  #isClosed = false;
  withheldBytes = 0;
  hasEnded = false;
  isHeld = false;
  /** The sender may be waiting for a reply to the withheld bytes. */
  mayAwaitReply = false;

  constructor(sink: Sink, onError: (error: unknown) => void) {
    this.#sink = sink;
    this.#onError = onError;
  }

  get isWithholding(): boolean {
    return this.#mode === "withhold";
  }

  /** Without a parser, the pipe passes everything. */
  setParser(parser: Reading | undefined): void {
    this.#parser = parser;
    this.isHeld = false;
    this.release();
  }

  receive(bytes: Buffer): void {
    if (this.#isClosed) return;
    this.#input = this.#input.length === 0 ? bytes : Buffer.concat([this.#input, bytes]);
    this.advance();
  }

  end(): void {
    this.hasEnded = true;
    this.advance();
  }

  advance(): void {
    if (this.#isClosed) return;
    try {
      if (this.#parser?.next().done) this.setParser(undefined);
    } catch (error) {
      this.#onError(error);
    }
    if (this.#parser === undefined) this.#readAt = this.#input.length;
    this.#route();
    this.#input = this.#hasInput() ? this.#input.subarray(this.#readAt) : noBytes;
    this.#readAt = this.#routedAt = 0;
    if (!this.isHeld && (this.hasEnded || this.withheldBytes > withheldBytesMax)) this.release();
    this.flush();
    if (this.hasEnded && !this.isHeld && !this.#isClosed) {
      this.close();
      this.#sink.end();
    }
  }

  flush(): void {
    const output = this.#output.splice(0);
    if (output[0] === undefined || this.#isClosed) return;
    this.#sink.write(output.length === 1 ? output[0] : Buffer.concat(output));
  }

  /** Sends what has already passed, and nothing after it. */
  close(): void {
    this.flush();
    this.#isClosed = true;
    this.isHeld = false;
  }

  /** Keeps back the bytes that are read from now on. */
  withhold(): void {
    this.#route();
    this.#mode = "withhold";
  }

  /** Passes the bytes that were withheld so far, and keeps withholding. */
  pass(): void {
    if (this.#mode === "pass") return;
    const withheld = this.remove();
    if (withheld.length > 0) this.#output.push(withheld);
  }

  release(): void {
    this.pass();
    this.#mode = "pass";
    this.mayAwaitReply = false;
  }

  /** Drops the bytes that are read from now until `release`. */
  discard(): void {
    this.pass();
    this.#route();
    this.#mode = "discard";
  }

  /** Takes the withheld bytes out of the stream. */
  remove(): Buffer {
    this.#route();
    this.withheldBytes = 0;
    return Buffer.concat(this.#withheld.splice(0));
  }

  /** Takes the bytes that have arrived, but were not read, out of the stream. */
  removeUnread(): Buffer {
    const unread = this.#input.subarray(this.#readAt);
    this.#input = this.#input.subarray(0, this.#readAt);
    return unread;
  }

  /** Adds bytes of the proxy's own after those that were read. */
  insert(bytes: Buffer): void {
    this.release();
    this.#route();
    this.#output.push(bytes);
  }

  /** Waits for the next byte, and leaves it unread. */
  *peek(): Reading<number> {
    while (!this.#hasInput()) yield;
    return this.#input.readUInt8(this.#readAt);
  }

  /** Reads `count` bytes, and returns the first `keptMax`. An infinite count reads to the end of the stream. */
  *take(count: number, keptMax: number = keptBytesMax): Reading<Buffer> {
    if (!(count >= 0)) throw new RangeError("invalid length");
    const pieces: Buffer[] = [];
    for (let taken = 0; taken < count;) {
      while (!this.#hasInput()) {
        if (this.hasEnded && count === Infinity) return Buffer.concat(pieces);
        yield;
      }
      const size = Math.min(count - taken, this.#input.length - this.#readAt);
      const kept = Math.min(size, keptMax - taken);
      if (kept > 0) pieces.push(this.#input.subarray(this.#readAt, this.#readAt + kept));
      this.#readAt += size;
      taken += size;
    }
    return pieces.length > 1 ? Buffer.concat(pieces) : (pieces[0] ?? noBytes);
  }

  /** Reads a line, and returns it without its ending. */
  *line(): Reading<string> {
    let line = "";
    for (;;) {
      while (!this.#hasInput()) yield;
      const end = this.#input.indexOf(10, this.#readAt);
      line += this.#input.toString("latin1", this.#readAt, end < 0 ? undefined : end);
      this.#readAt = end < 0 ? this.#input.length : end + 1;
      if (line.length > lineBytesMax) throw new RangeError("line too long");
      if (end >= 0) return line.endsWith("\r") ? line.slice(0, -1) : line;
    }
  }

  #hasInput(): boolean {
    return this.#readAt < this.#input.length && !this.#isClosed;
  }

  #route(): void {
    if (this.#routedAt === this.#readAt) return;
    const bytes = this.#input.subarray(this.#routedAt, this.#readAt);
    this.#routedAt = this.#readAt;
    if (this.#mode === "pass") this.#output.push(bytes);
    if (this.#mode !== "withhold") return;
    this.#withheld.push(bytes);
    this.withheldBytes += bytes.length;
  }
}
