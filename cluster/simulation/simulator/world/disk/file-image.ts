import type { FileContent, Json } from "../../../../interfaces/node-env.ts";

/** The contents of one file on a simulated disk, and the ways to damage them. */
export type FileImage = {
  /** The number of records, including damaged records. */
  readonly count: number;
  append(record: Json): void;
  replace(records: readonly Json[]): void;
  /** Discards all records after the first `count`. */
  keep(count: number): void;
  /** Cuts the last record short. */
  tear(): void;
  /** Corrupts the record at this position. */
  rot(at: number): void;
  /** Writes a record over the record at this position. */
  overwrite(at: number, record: Json): void;
  content(): FileContent;
};
