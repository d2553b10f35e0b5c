import { StringDecoder } from "node:string_decoder";

/** A longer line is passed on in pieces, so that a program that never ends its line cannot fill the memory. */
const lengthMax = 64 * 1024 * 1024;

/** Splits a program's output into lines. */
export class Lines {
  readonly #onLine: (line: string) => void;
  readonly #decoder = new StringDecoder();
  #rest = "";

  constructor(onLine: (line: string) => void) {
    this.#onLine = onLine;
  }

  write(chunk: string | Uint8Array): void {
    const text = typeof chunk === "string" ? chunk : this.#decoder.write(chunk as Buffer);
    let from = 0;
    for (let end = text.indexOf("\n"); end !== -1; end = text.indexOf("\n", from)) {
      const line = this.#rest + text.slice(from, end);
      this.#rest = "";
      from = end + 1;
      this.#onLine(line);
    }
    this.#rest += text.slice(from);
    if (this.#rest.length > lengthMax) this.flush();
  }

  /** Passes on an unfinished last line. */
  flush(): void {
    if (this.#rest !== "") this.write("\n");
  }
}
