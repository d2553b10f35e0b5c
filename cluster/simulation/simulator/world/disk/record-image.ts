import type { FileContent, Json } from "../../../../interfaces/node-env.ts";
import type { FileImage } from "./file-image.ts";

/** Stores records without encoding them. A read reports what the real codec would report for their bytes. */
export class RecordImage implements FileImage {
  readonly #records: Json[] = [];
  /** The kind of damage to each unreadable record, by position. */
  readonly #damaged = new Map<number, "torn" | "rotten">();

  get count(): number {
    return this.#records.length;
  }

  append(record: Json): void {
    this.#records.push(record);
  }

  replace(records: readonly Json[]): void {
    this.#records.length = 0;
    this.#damaged.clear();
    for (const record of records) this.#records.push(record);
  }

  keep(count: number): void {
    this.#records.length = Math.min(count, this.#records.length);
    for (const at of this.#damaged.keys()) if (at >= count) this.#damaged.delete(at);
  }

  tear(): void {
    this.#damaged.set(this.#records.length - 1, "torn");
  }

  rot(at: number): void {
    if (!this.#damaged.has(at)) this.#damaged.set(at, "rotten");
  }

  /** Overwriting the last record replaces it. Anywhere else, a frame of a different length corrupts the file. */
  overwrite(at: number, record: Json): void {
    if (at === this.#records.length - 1) this.#records[at] = record;
    else this.rot(at);
  }

  content(): FileContent {
    const records = this.#records;
    if (this.#damaged.size === 0) return { kind: "records", records: [...records], tornBytes: 0 };
    const first = Math.min(...this.#damaged.keys());
    for (let at = first + 1; at < records.length; at++) {
      if (this.#damaged.has(at)) continue;
      const reason = `record ${first} is damaged, and a valid record follows at ${at}`;
      return { kind: "corrupt", reason };
    }
    if (this.#damaged.get(records.length - 1) !== "torn") {
      return { kind: "corrupt", reason: `the last record, ${first}, is complete but damaged` };
    }
    // The real codec reports the number of torn bytes. Here, it is only known that there are some.
    return { kind: "records", records: records.slice(0, first), tornBytes: records.length - first };
  }
}
