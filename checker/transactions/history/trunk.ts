import { grown } from "../../base/grown.ts";

/**
 * The longest list read from a key, as long as all its reads are prefixes of that list. A read of `n` elements is then the
 * first `n` elements, so only the number needs to be stored. Contradicting reads are stored in `strays`.
 */
export class Trunk {
  length: number = 0;
  /** Versions, in their order. */
  elements: Int32Array = new Int32Array(8);
  /** The access that showed each of them first. */
  shownBy: Int32Array = new Int32Array(8);

  /** Appends a version that `reader` is the first to show. */
  push(version: number, reader: number): void {
    this.elements = grown(this.elements, this.length + 1);
    this.shownBy = grown(this.shownBy, this.length + 1);
    this.elements[this.length] = version;
    this.shownBy[this.length++] = reader;
  }
}
