import type { FileContent, Json } from "../../../../interfaces/node-env.ts";
import type { Rng } from "../../../../interfaces/utilities/rng.ts";
import { decodeRecords, encodeRecord } from "../../../built-in/node-runtime/disk/record-codec.ts";
import { below } from "../random-draws.ts";
import type { FileImage } from "./file-image.ts";

/** Stores the same bytes as the real disk, with one frame per record. `rng` chooses which bytes are damaged. */
export class ByteImage implements FileImage {
  readonly #rng: Rng;
  readonly #frames: Uint8Array[] = [];

  constructor(rng: Rng) {
    this.#rng = rng;
  }

  get count(): number {
    return this.#frames.length;
  }

  append(record: Json): void {
    this.#frames.push(encodeRecord(record));
  }

  replace(records: readonly Json[]): void {
    this.#frames.length = 0;
    for (const record of records) this.append(record);
  }

  keep(count: number): void {
    this.#frames.length = Math.min(count, this.#frames.length);
  }

  tear(): void {
    const last = this.#frames.pop();
    if (last !== undefined) this.#frames.push(last.slice(0, 1 + below(this.#rng, last.length - 1)));
  }

  rot(at: number): void {
    const frame = this.#frames[at];
    if (frame === undefined) return;
    // Exclude the end mark, which is the only byte that can change without harm.
    const byte = below(this.#rng, frame.length - 1);
    frame[byte] = (frame[byte] ?? 0) ^ (1 << below(this.#rng, 8));
  }

  /** A record that is longer than the frame that it hits spills into the next frames, or past the end. */
  overwrite(at: number, record: Json): void {
    const written = encodeRecord(record);
    let done = 0;
    for (let hit = at; hit < this.#frames.length && done < written.length; hit++) {
      const frame = this.#frames[hit] as Uint8Array;
      const part = written.subarray(done, done + frame.length);
      frame.set(part);
      done += part.length;
    }
    const rest = written.subarray(done);
    const last = this.#frames.pop();
    if (last !== undefined) this.#frames.push(Buffer.concat([last, rest]));
  }

  content(): FileContent {
    return decodeRecords(Buffer.concat(this.#frames));
  }
}
