import { closeSync, openSync, writeSync } from "node:fs";

const linesHeld = 10_000;

/** Writes a file line by line, in batches of a few thousand lines. */
export class LineFile {
  readonly #file: number;
  #lines: string[] = [];

  constructor(path: string) {
    this.#file = openSync(path, "w");
  }

  add(line: string): void {
    this.#lines.push(line);
    if (this.#lines.length === linesHeld) this.#write();
  }

  close(): void {
    this.#write();
    closeSync(this.#file);
  }

  #write(): void {
    if (this.#lines.length > 0) writeSync(this.#file, `${this.#lines.join("\n")}\n`);
    this.#lines = [];
  }
}
