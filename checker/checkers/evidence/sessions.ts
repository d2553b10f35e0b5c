import type { Operations } from "../../history/operations.ts";
import { describeRow, Findings } from "./findings.ts";

export type Guarantee =
  | "monotonic-reads"
  | "read-your-writes"
  | "monotonic-writes"
  | "writes-follow-reads";

/** For each guarantee, what it requires of an operation, and what the client had done before. */
const wording: Readonly<Record<Guarantee, readonly [required: string, done: string]>> = {
  "monotonic-reads": ["nothing older than", "read"],
  "read-your-writes": ["nothing older than", "written"],
  "monotonic-writes": ["a position after", "written"],
  "writes-follow-reads": ["a position after", "read"],
};

/** Counts the violations of each session guarantee, and keeps the first few in full. */
export class SessionFindings extends Findings {
  /** Operations that were compared with earlier ones of their process. */
  compared: number = 0;
  readonly broken: Record<Guarantee, number> = {
    "monotonic-reads": 0,
    "read-your-writes": 0,
    "monotonic-writes": 0,
    "writes-follow-reads": 0,
  };
  readonly #operations: Operations;

  constructor(operations: Operations) {
    super();
    this.#operations = operations;
  }

  /** Records that `row` is older than `before` of the same process. `missing` is an element that it lacks. */
  addViolation(guarantee: Guarantee, row: number, before: number, missing?: string): void {
    this.broken[guarantee]++;
    this.addAt(this.#operations, row, () => {
      const [required, done] = wording[guarantee];
      const what = missing === undefined ? `${required} what` : `${missing}, which`;
      const earlier = describeRow(this.#operations, before);
      const expected = `${what} this client had ${done} before (${guarantee.replaceAll("-", " ")}: ${earlier})`;
      return { kind: "broken-session", related: [before], expected };
    });
  }
}
